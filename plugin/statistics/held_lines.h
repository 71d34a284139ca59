/* held_lines.h
 * Keeps lines of output in their order while an earlier one is not yet complete
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_HELD_LINES_H
#define KAFKA_STATISTICS_HELD_LINES_H

#include <glib.h>

/** Initially zero, except for `limit`. */
typedef struct {
    GQueue places; /* kafka_line_place; the first one has no text yet */
    size_t size;   /* in bytes */
    size_t limit;  /* Beyond this size, the first line loses its place, and is printed whenever it is complete. */
} kafka_held_lines;

typedef struct kafka_line_place kafka_line_place;

/** Prints a line of three parts to standard output, after all that have a place. */
void kafka_print_in_order(kafka_held_lines *lines, const char *begin, const char *middle, const char *end);

/** Reserves the next place for a line. The caller must pass it to kafka_fill_place(). */
kafka_line_place *kafka_reserve_place(kafka_held_lines *lines);

/** Gives a place its line, and prints what no longer has to wait. `place` is invalid afterwards. */
void kafka_fill_place(kafka_held_lines *lines, kafka_line_place *place, const char *begin, const char *middle,
                      const char *end);

#endif
