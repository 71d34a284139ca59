/* format.h
 * Formats lists of names, times and sizes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_FORMAT_H
#define KAFKA_DIAGNOSIS_CORE_FORMAT_H

#include "cluster/brokers.h"

/** Orders the elements of a GPtrArray of texts. */
int kafka_compare_texts(const void *a, const void *b);

/** A list of which only the first few names are shown. Initially zero. */
typedef struct {
    const char *first[4];
    unsigned count;
} kafka_names;

/** The name must outlast the list. */
static inline void
kafka_add_name(kafka_names *names, const char *name)
{
    if (names->count < array_length(names->first))
        names->first[names->count] = name;
    names->count++;
}

/** `before`, and then a text such as "a, b, c and 2 more"; NULL if the list is empty. To be freed with g_free(). */
char *kafka_join_names(const char *before, const kafka_names *names);

/** A time on the capture's clock, such as "9 of 41 s". A short capture gets decimals. */
kafka_label kafka_format_position(int64_t ns);

/** A number of bytes, such as "9700 kB". Wireshark's and GLib's formats depend on the locale. */
kafka_label kafka_format_size(uint64_t bytes);

#endif
