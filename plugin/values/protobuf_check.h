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

/** Where the names and types of a message come from. */
typedef struct {
    const kafka_declared_type *declared; /* NULL if no schema declares its type */
    const char *argument;                /* names the type in Wireshark's search path; may be NULL */
    bool is_other_version;               /* the type there differs from `declared`, and serves only filters */
} kafka_protobuf_source;

/**
 * Checks the message in `tvb`, and adds an expert info for its first problem to `tree`, which may be NULL. The message
 * and its problem also go to kafka_current_report. Does nothing if nobody wants these results.
 */
void kafka_check_protobuf(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, kafka_protobuf_message message);

/**
 * Calls Wireshark's dissector, and returns how many bytes it has received. It fails an assertion if a field's length is
 * near 2^31 or above, so it gets only the fields before a damaged one that may have such a length.
 */
uint32_t kafka_call_protobuf(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_protobuf_source *source);

/** Returns what a field of the message has instead of a value of its type, or NULL if it fits. */
const char *kafka_protobuf_misfit(const kafka_protobuf_message *message, const kafka_protobuf_field *field);

/** Returns whether a message is complete, and each of its known fields fits its type. */
bool kafka_protobuf_fits(kafka_protobuf_message message, bool allows_unknown_fields);

/** Returns whether the rest of `r` is a valid message of this type, in which every field is declared. */
bool kafka_fits_protobuf_exactly(const kafka_reader *r, kafka_schema *schema, const char *type_name);

#endif
