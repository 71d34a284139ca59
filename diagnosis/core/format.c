/* format.c
 * Formats sentences, times and sizes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "format.h"

#include "types/line.h"

/* False if the format has another conversion, or if the text does not fit. */
static bool
write_simple(kafka_line *line, const char *format, va_list arguments)
{
    const char *conversion;

    for (; (conversion = strchr(format, '%')); format = conversion + 2) {
        if (conversion > format)
            kafka_append_bytes(line, format, (size_t)(conversion - format));
        if (conversion[1] == 'd') {
            kafka_append_digits(line, va_arg(arguments, int));
        } else if (conversion[1] == 'u') {
            kafka_append_digits(line, va_arg(arguments, unsigned));
        } else {
            const char *text = conversion[1] == 's' ? va_arg(arguments, const char *) : NULL;
            if (!text)
                return false;
            if (*text)
                kafka_append(line, text);
        }
    }
    kafka_append(line, format);
    return line->length < KAFKA_LONGEST_LINE;
}

char *
kafka_format(wmem_allocator_t *scope, const char *format, va_list arguments)
{
    kafka_line line;
    va_list copy;

    line.length = 0;
    va_copy(copy, arguments);
    bool is_written = write_simple(&line, format, copy);
    va_end(copy);
    return is_written ? wmem_memdup(scope, kafka_line_text(&line), line.length + 1)
                      : wmem_strdup_vprintf(scope, format, arguments);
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
