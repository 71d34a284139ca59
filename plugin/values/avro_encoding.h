/* avro_encoding.h
 * Decides whether the Avro data after a schema ID is binary or JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_AVRO_ENCODING_H
#define KAFKA_VALUES_AVRO_ENCODING_H

#include "choice.h"

/**
 * Apicurio's serializer can write Avro in JSON after an ID. Without record headers, only the data shows that, and some
 * data fits both encodings: the text 7 is also the binary int -28. Data that fits only one encoding is a proof, which
 * decides such cases for its topic and schema ID from then on.
 *
 * `choice` is the result of reading `data` as binary. If the data is JSON, this replaces `choice` and sets
 * `header->is_json`. Returns a static text if the encoding is only assumed, and otherwise NULL.
 */
const char *kafka_choose_avro_encoding(const kafka_reader *data, const kafka_record_part_of *part,
                                       kafka_schema_header *header, kafka_choice *choice);

#endif
