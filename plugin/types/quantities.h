/* quantities.h
 * Readable forms of large sizes, long durations and floating-point numbers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_QUANTITIES_H
#define KAFKA_TYPES_QUANTITIES_H

#include <epan/packet.h>

#include "line.h"

#define KAFKA_SMALLEST_SCALED 60000 /* one minute; no smaller number of any unit gets a readable form */

/**
 * Appends a number of bytes or milliseconds in a larger unit, rounded to three digits: "252 GiB", "1.5 h". Returns
 * false, and appends nothing, if the field has another unit or the number is less than 1 MiB or 1 minute.
 */
bool kafka_append_scaled(kafka_line *line, const header_field_info *field, int64_t number);

/**
 * Appends the shortest decimal that reads back as the same number. It has an exponent only if it would otherwise have
 * more than 20 zeros.
 */
void kafka_append_double(kafka_line *line, double number);

#endif
