/* avro_json.h
 * Recognizes data in Avro's JSON encoding
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_AVRO_AVRO_JSON_H
#define KAFKA_AVRO_AVRO_JSON_H

#include "avro_schema.h"
#include "json.h"

/** Returns whether JSON is a value of this type. NULL stands for null. The parser has limited the depth. */
bool kafka_avro_json_fits(kafka_json *value, const kafka_avro_type *type);

#endif
