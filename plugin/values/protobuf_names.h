/* protobuf_names.h
 * The name of a message type in Wireshark's Protobuf search path
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_NAMES_H
#define KAFKA_VALUES_PROTOBUF_NAMES_H

#include "protobuf_check.h"

/*
 * Wireshark has one namespace for all .proto files, but different schemas of a registry may define the same type name.
 * kafkashark fetch-schemas therefore puts all but one of them into a package with a prefix, which index.json records as
 * "protobufPrefix". Folders of format version 1 have no prefixes, and only one of these schemas in the search path.
 */

/** Records that the search path has the types of a folder's schema under their own names. */
void kafka_claim_protobuf_names(kafka_schema *schema);

/**
 * Finds a type in its schema and in the search path. There is no argument for Wireshark's dissector if that would label
 * the fields with the names of an unrelated schema. Names that are missing there, or are another version's, are
 * reported as doubts if a filter uses them, or if the schema's declarations could not be read.
 */
kafka_protobuf_source kafka_find_protobuf_source(const kafka_reader *r, proto_tree *tree, kafka_schema *schema,
                                                 const char *message, const char *topic);

#endif
