/* formats.h
 * The diagnosis as a table of clients, as JSON lines and as a page
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_FORMATS_H
#define KAFKA_DIAGNOSIS_OUTPUT_FORMATS_H

#include "client_rows.h"
#include "diagnosis/judge/entries.h"

/* client_table.c */

#define KAFKA_NUMBERED_ROWS 5 /* in the window, which also has fewer columns */

/** Rows with their details, for kafka_print_fitted() or a window. `heading` may be NULL. To be freed with g_free(). */
char *kafka_format_clients(const GPtrArray *rows, const char *heading);

/** The first rows and how to see the rest, with fewer columns. Nothing if there is no row. */
void kafka_append_first_clients(GString *page);

/* json_lines.c */

/** Prints a finding. `event` is for kafka,follow; NULL: none. */
void kafka_print_finding(const kafka_finding *finding, const char *event);

/** Prints the sentences of the verdict, and all episodes. */
void kafka_print_outcomes(const GPtrArray *entries);

/** A line for each row of the table of clients. All lines have the same keys. The short form is for --versions. */
void kafka_print_clients(bool only_libraries);

/** For the clients whose fetches can be divided among their groups: the frames with the records of each group. */
void kafka_print_group_fetches(void);

/* page.c */

/** What the page says about the capture, besides its connections. */
typedef struct {
    uint32_t frames;
    int64_t duration;
} kafka_capture_size;

/** The verdict and the entries, in lines of up to 100 columns, or 160 for notes and clients. Free with g_free(). */
char *kafka_format_page(kafka_capture_size size, const GPtrArray *entries);

/** Visits the entries that the page numbers, in that order, then its notes, and last those that it leaves out. */
void kafka_visit_in_page_order(const GPtrArray *entries, void (*visit)(const kafka_entry *entry));

/** One entry in full, even a note, after an empty line. To be freed with g_free(). */
char *kafka_format_entry(const kafka_entry *entry, unsigned number);

/* stories.c */

/** Up to three kafka_subject: a client of each problem, those that have stopped, then others. To be unreferenced. */
GArray *kafka_choose_stories(const GPtrArray *entries, const GPtrArray *stopped);

/** The command `kafkashark story` for each of those, below a heading. If there are none, it may list all clients. */
void kafka_append_story_commands(GString *page, const GPtrArray *entries, const GPtrArray *stopped, bool lists_clients);

#endif
