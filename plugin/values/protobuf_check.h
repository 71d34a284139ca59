/* protobuf_check.h
 * Checks whether a Protobuf message fits its schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_CHECK_H
#define KAFKA_VALUES_PROTOBUF_CHECK_H

#include "protobuf_fields.h"
#include "schemas.h"
#include "types/reader.h"

/**
 * Checks the message in `tvb`, after Wireshark's dissector has added it to `tree`. The first problem gets an expert
 * info, and each field that does not fit shows its bytes instead of a wrong value. The message and its problem also go
 * to kafka_current_report. Does nothing if nobody wants these results.
 *
 * `tree` may be NULL. If `type_name` is NULL, `schema` is ignored, and only the types in the items are known.
 */
void kafka_check_protobuf(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, kafka_schema *schema,
                          const char *type_name);

/**
 * Calls Wireshark's dissector with this argument, and returns how many bytes it has received. It fails an assertion if
 * a field's length is near 2^31 or above, so it gets only the fields before a damaged one that may have such a length.
 */
uint32_t kafka_call_protobuf(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const char *argument,
                             kafka_schema *schema, const char *type_name);

/** Returns whether a message is complete, and each of its known fields fits its type. */
bool kafka_protobuf_fits(kafka_protobuf_message message, bool allows_unknown_fields);

/** Returns whether the rest of `r` is a valid message of this type, in which every field is declared. */
bool kafka_fits_protobuf_exactly(const kafka_reader *r, kafka_schema *schema, const char *type_name);

#endif
