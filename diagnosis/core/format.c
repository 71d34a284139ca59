/* format.c
 * Formats lists of names, times and sizes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "format.h"

int
kafka_compare_texts(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

char *
kafka_join_names(const char *before, const kafka_names *names)
{
    unsigned shown = names->count <= array_length(names->first) ? names->count : array_length(names->first) - 1;
    GString *text = g_string_new(before);

    for (unsigned i = 0; i < shown; i++)
        g_string_append_printf(text, i > 0 ? ", %s" : "%s", names->first[i]);
    if (names->count > shown)
        g_string_append_printf(text, " and %u more", names->count - shown);
    return g_string_free(text, shown == 0);
}

kafka_label
kafka_format_position(int64_t ns)
{
    int64_t length = kafka_now.ns - kafka_clock_start;
    int decimals = 0;
    kafka_label label;

    for (int64_t scaled = length; length < 2 * KAFKA_SECOND && scaled < 10 * KAFKA_SECOND && decimals < 6; scaled *= 10)
        decimals++;
    snprintf(label.text, sizeof label.text, "%.*f of %.*f s", decimals, kafka_seconds(MAX(ns - kafka_clock_start, 0)),
             decimals, kafka_seconds(length));
    return label;
}

kafka_label
kafka_format_size(uint64_t bytes)
{
    static const char *const units[] = { "B", "kB", "MB", "GB", "TB" };
    unsigned unit = 0;
    kafka_label label;

    for (; bytes >= 10000 && unit + 1 < array_length(units); unit++)
        bytes = (bytes + 500) / 1000;
    snprintf(label.text, sizeof label.text, "%" PRIu64 " %s", bytes, units[unit]);
    return label;
}
