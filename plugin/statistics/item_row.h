/* item_row.h
 * Writes one item of the tree as data, for -z kafka,items
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_ITEM_ROW_H
#define KAFKA_STATISTICS_ITEM_ROW_H

#include "types/item_facts.h"

/**
 * Appends the first six elements of a JSON array, which are strings: the filter name, the name, the kind, the value,
 * the text and the data. `facts` may be NULL. The display format of a field changes none of them.
 *
 *   kind      value                             text
 *   struct    empty                             a remark, if there is one
 *   legacy    empty; a message of Kafka 0.7
 *   array     the number of its elements
 *   integer   in decimal                        Kafka's name for the number, if the field has one
 *   long      in decimal, of 64 bits
 *   bits      the bits that no child has, in decimal
 *   real      with 15 digits
 *   boolean   True or False
 *   uuid      in its usual form
 *   string    up to its first NUL               with escapes, if it needs any
 *   bytes     in hexadecimal
 *   text      the same, of bytes that are text  with escapes, if it is short
 *   null      empty
 *   empty_string, empty_bytes
 *   label     as in a display filter            the label
 *
 * The data of a string or a label are the bytes of the item in hexadecimal, which include any length in front. A text
 * among the facts replaces that of the table. Only the items of other dissectors have the kind `label`, because nothing
 * else is known of them.
 */
void kafka_append_item_row(wmem_strbuf_t *row, const proto_item *item, const kafka_item_facts *facts);

/** Returns whether the row of an item follows from its field, its facts and one number, which it then stores. */
bool kafka_number_of_row(const proto_item *item, int64_t *number);

#endif
