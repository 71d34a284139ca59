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
 */
bool kafka_pack_records(const kafka_reader *r, proto_tree *tree, int32_t count);

/**
 * Returns the records of such an item, or NULL for any other item. A semicolon precedes each record. A comma follows
 * its key, its value, and the key and the value of each header. These are in hexadecimal, or "-" for null.
 */
const char *kafka_packed_records(packet_info *pinfo, const proto_item *item);

#endif
