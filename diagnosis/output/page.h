/* page.h
 * The diagnosis as a page of text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_PAGE_H
#define KAFKA_DIAGNOSIS_OUTPUT_PAGE_H

#include "diagnosis/judge/entries.h"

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

#endif
