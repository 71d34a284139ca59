/* format.c
 * Formats text faster than the C library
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
        kafka_append_bytes(line, format, (size_t)(conversion - format));
        if (conversion[1] == 'd') {
            kafka_append_digits(line, va_arg(arguments, int));
        } else if (conversion[1] == 'u') {
            kafka_append_digits(line, va_arg(arguments, unsigned));
        } else {
            const char *text = conversion[1] == 's' ? va_arg(arguments, const char *) : NULL;
            if (!text)
                return false;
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
