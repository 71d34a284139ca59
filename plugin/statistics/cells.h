/* cells.h
 * Formats the cells of a tab-separated table, independently of the locale
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_CELLS_H
#define KAFKA_STATISTICS_CELLS_H

#include <glib.h>
#include <stdint.h>
#include <wsutil/nstime.h>

/* Each function appends to `line`, and appends nothing for a value that is not known. */

/**
 * A name from the wire, in UTF-8; NULL is unknown, and the empty name is \e. These bytes become \xNN: those of control
 * characters and line separators, backslashes, `separator`, and a first character that CSV readers take for a quote or
 * spreadsheets for a formula.
 */
void kafka_put_name(GString *line, const char *name, char separator);

void kafka_put_number(GString *line, int64_t number, bool is_known);

/** A number that is unknown if it is negative. */
void kafka_put_count(GString *line, int64_t count);

/** Nanoseconds as milliseconds, with six decimals. */
void kafka_put_milliseconds(GString *line, int64_t duration, bool is_known);

/** ISO 8601, in UTC. */
void kafka_put_time(GString *line, const nstime_t *moment, bool is_known);

#endif
