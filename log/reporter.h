/* reporter.h
 * What the user is told: messages, and on a terminal how far the program is
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_REPORTER_H
#define KAFKA_LOG_REPORTER_H

#include "wishes.h"

/*
 * All that the program has to say goes through reporter_say(), so that it does not get into the line of the progress.
 * That is shown if standard error is a terminal.
 */

/** From now on, reporter_add() tells how much of the wanted files has been done. */
void reporter_begin(const GPtrArray *files, const wishes *w);
void reporter_add(int64_t bytes);
void reporter_end(void);

/** The program's name as the user has typed it: kafkashark-log, or kafkashark log. */
const char *reporter_program(void);

/** Prints a line. Names may have any characters: those that a terminal would obey are escaped. */
void reporter_say(const char *format, ...) G_GNUC_PRINTF(1, 2);

#endif
