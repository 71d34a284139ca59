/* terminal.h
 * Fits text to the terminal. Text for a pipe, a file or a window keeps its fixed widths
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_TERMINAL_H
#define KAFKA_DIAGNOSIS_OUTPUT_TERMINAL_H

#include <glib.h>

/* Lines that begin with these are meant to be copied, and are never broken. */
#define KAFKA_FILTER_LINE  "   Filter:    "
#define KAFKA_COMMAND_LINE "  kafkashark story FILE"

/** The columns of the terminal, or 0. kafkashark reads tshark through a pipe, and sets KAFKASHARK_COLUMNS. */
int kafka_terminal_width(void);

/** The columns that UTF-8 takes. Without a terminal, each character counts as one. */
int kafka_columns_of(const char *text);

/** Returns the end of the longest beginning of `text` that fits the columns. */
const char *kafka_skip_columns(const char *text, int columns);

/** Appends lines of up to `width` columns, or the terminal's. The first has `label` in its margin. NULL has no line. */
void kafka_append_wrapped(GString *page, const char *label, int margin, int width, const char *text);

/** Prints whole lines, and frees them. Those that are wider than the terminal continue with an indentation. */
void kafka_print_fitted(char *lines);

#endif
