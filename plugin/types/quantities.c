/* quantities.c
 * Readable forms of large sizes, long durations and floating-point numbers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "quantities.h"

#include <stdlib.h>

#include "labels.h"

#define MS_PER_DAY   INT64_C(86400000)
#define MAX_DECIMALS 16 /* after the first digit; they tell all doubles apart */
#define MAX_EXPONENT 20 /* of a number that is written without one */

typedef struct {
    int64_t size; /* 0 ends a list, which begins with the smallest */
    const char *one, *many;
} unit;

static const unit sizes[] = {
    { INT64_C(1) << 20, " MiB", " MiB" }, { INT64_C(1) << 30, " GiB", " GiB" }, { INT64_C(1) << 40, " TiB", " TiB" },
    { INT64_C(1) << 50, " PiB", " PiB" }, { INT64_C(1) << 60, " EiB", " EiB" }, { 0, NULL, NULL },
};

static const unit durations[] = {
    { KAFKA_SMALLEST_SCALED, " min", " min" }, { 3600000, " h", " h" }, { MS_PER_DAY, " day", " days" },
    { 365 * MS_PER_DAY, " year", " years" },   { 0, NULL, NULL },
};

bool
kafka_append_scaled(kafka_line *line, const header_field_info *field, int64_t number)
{
    const unit *in = field->strings == &kafka_units_bytes          ? sizes
                     : field->strings == &kafka_units_milliseconds ? durations
                                                                   : NULL;

    if (!in || number < in->size)
        return false;
    while (in[1].size && number >= in[1].size)
        in++;

    double amount = (double)number / (double)in->size;
    int64_t step = amount < 10 ? 1 : amount < 100 ? 10 : 100;
    int64_t hundredths = (int64_t)(amount * 100 / (double)step + 0.5) * step;

    kafka_append_digits(line, hundredths / 100);
    if (hundredths % 100)
        kafka_append_number(line, ".", hundredths % 100 / 10);
    if (hundredths % 10)
        kafka_append_digits(line, hundredths % 10);
    kafka_append(line, hundredths == 100 ? in->one : in->many);
    return true;
}

static void
format_double(char text[G_ASCII_DTOSTR_BUF_SIZE + MAX_EXPONENT], double number, int decimals, char conversion)
{
    char format[sizeof "%.-2147483648f"];

    snprintf(format, sizeof format, "%%.%d%c", decimals, conversion);
    g_ascii_formatd(text, G_ASCII_DTOSTR_BUF_SIZE + MAX_EXPONENT, format, number);
}

void
kafka_append_double(kafka_line *line, double number)
{
    char text[G_ASCII_DTOSTR_BUF_SIZE + MAX_EXPONENT];
    int decimals = -1;

    do
        format_double(text, number, ++decimals, 'e');
    while (decimals < MAX_DECIMALS && g_ascii_strtod(text, NULL) != number);

    const char *mark = strchr(text, 'e'); /* infinity and NaN have none */
    int exponent = mark ? (int)strtol(mark + 1, NULL, 10) : 0;
    if (mark && abs(exponent) <= MAX_EXPONENT)
        format_double(text, number, MAX(decimals - exponent, 0), 'f');
    kafka_append(line, text);
}
