/* control_records.h
 * Keys and values of control records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_CONTROL_RECORDS_H
#define KAFKA_RECORDS_CONTROL_RECORDS_H

#include "types/reader.h"

#define KAFKA_NO_CONTROL_TYPE INT32_MIN /* unknown */

/** Shows version and type (KIP-98) in a key that the reader has just read, and returns the type. */
int32_t kafka_show_control_key(kafka_reader *r, proto_tree *tree, const kafka_value *key);

/**
 * Shows the content of a value that the reader has just read, according to the type in the key. If it does not decode,
 * it stays bytes and gets an expert info.
 */
void kafka_show_control_value(kafka_reader *r, proto_tree *tree, int32_t type, const kafka_value *value);

/** "COMMIT" or "ABORT" for the type of a transaction marker; NULL for any other. */
const char *kafka_marker_name(int32_t type);

/** The name of a marker, or else that of the record's schema; NULL if the type is unknown. */
const char *kafka_control_record_name(int32_t type);

#endif
