/* arrays.h
 * Reads arrays and structs; reader.h has the contract
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_ARRAYS_H
#define KAFKA_TYPES_ARRAYS_H

#include "reader.h"

/*
 * Arrays: an item with the number of elements (-1: null) that covers all, under
 * it the length as it is on the wire, then the elements. `hf` is an FT_INT32.
 */
void kafka_array(kafka_reader *r, proto_tree *tree, int hf, kafka_element element, int hf_element, kafka_role role);
void kafka_nullable_array(kafka_reader *r, proto_tree *tree, int hf, kafka_element element, int hf_element,
                          kafka_role role);
void kafka_structs(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);
void kafka_nullable_structs(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);
void kafka_structs_int16(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);
void kafka_nullable_structs_int16(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);
void kafka_structs_int32(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);
void kafka_nullable_structs_int32(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);
void kafka_structs_varint(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);
void kafka_nullable_structs_varint(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);
/* As many as there are up to r->end, without a number before them; `hf` is an FT_NONE. */
void kafka_structs_rest(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);

/*
 * One struct, an FT_NONE. A nullable one has a marker byte before it: -1 null, 1 present (KIP-893); as a tagged field
 * an unsigned varint: 0 null, 1 present.
 */
void kafka_one_struct(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);
void kafka_nullable_struct(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);
void kafka_nullable_struct_tagged(kafka_reader *r, proto_tree *tree, int hf, const kafka_struct *structure);

/** The tree for the next element of an open item: NULL, with an expert info, near Wireshark's maximum of items. */
proto_tree *kafka_tree_of_element(kafka_reader *r, open_item *open);

#endif
