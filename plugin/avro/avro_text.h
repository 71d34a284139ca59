/* avro_text.h
 * Avro's values as text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_AVRO_TEXT_H
#define KAFKA_AVRO_TEXT_H

#include "avro/avro_schema.h"

/** A value that has no others in it. Which members are set follows from the type's kind. */
typedef struct {
    const kafka_avro_type *type;
    int64_t number;                     /* of a boolean, int or long; the index of an enum's symbol */
    double real;                        /* of a float or double */
    const uint8_t *bytes;               /* of a string, bytes or fixed; NULL if it has none */
    uint32_t size;                      /* of them */
} kafka_avro_leaf;

/**
 * Appends the value as text: strings in quotes and bytes in hexadecimal, `longest` bytes of them at most; what has a
 * logical type as people write it, or as the number that it is if it is outside of the range that these have (the years
 * 1 to 9999, a day). True if JSON needs quotes around the text.
 */
bool kafka_avro_append_text(wmem_strbuf_t *out, const kafka_avro_leaf *leaf, size_t longest);

/** Appends a float or double as JSON. NaN and the infinities are strings. */
void kafka_append_json_real(wmem_strbuf_t *json, double number, bool is_float);

/** Returns whether a time, in seconds since 1970, is in the years 1 to 9999. */
bool kafka_has_calendar_date(int64_t seconds);

/*
 * Wireshark compares doubles. These return the double that is nearest to the value's text, so that a filter finds the
 * number that is shown: 19.99, and not the float's exact 19.9899997711182.
 */

double kafka_avro_float(const kafka_avro_leaf *leaf);

double kafka_avro_decimal(wmem_allocator_t *pool, const kafka_avro_leaf *leaf);

/** A date or timestamp as Wireshark has times. */
nstime_t kafka_avro_time(const kafka_avro_leaf *leaf);

#endif
