/* avro_leaf.h
 * Reads Avro's values that have no others in them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_AVRO_LEAF_H
#define KAFKA_AVRO_LEAF_H

#include "avro_text.h"
#include "types/reader.h"

/** Reads a number as Avro has it: a zigzag varint of 10 bytes at most. False if it is none. */
bool kafka_avro_read_long(kafka_reader *r, int64_t *number);

/**
 * Reads a value of leaf->type, and sets the other members. Returns what is wrong with it, and NULL if nothing is. The
 * reader has to be `quiet`. Where it stands after an error is not defined.
 */
const char *kafka_avro_read_leaf(kafka_reader *r, kafka_avro_leaf *leaf);

#endif
