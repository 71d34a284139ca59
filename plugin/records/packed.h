/* packed.h
 * All records of a batch as one item, for -z kafka,items
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_PACKED_H
#define KAFKA_RECORDS_PACKED_H

#include "common.h"

/**
 * Adds the `count` records from the reader's offset to its end as one item. Returns false, and adds nothing, if a
 * record is damaged, has attributes or an irregular offset, or may have content to decode, and if the records are
 * very large.
 *
 * The item has no field, and its facts (types/item_facts.h) have the name "packed" and the records as their text. A
 * semicolon precedes each record. A comma follows its key, its value, and the key and the value of each header. These
 * are in hexadecimal, or "-" for null.
 */
bool kafka_pack_records(const kafka_reader *r, proto_tree *tree, int32_t count);

#endif
