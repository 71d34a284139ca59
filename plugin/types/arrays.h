/* arrays.h
 * Reads arrays, structs and tagged fields; reader.h has the contract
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

/** The slow path of kafka_tagged_fields(). */
void kafka_read_tagged_fields(kafka_reader *r, proto_tree *tree, kafka_dissect_tagged tagged);

/**
 * The tagged fields that end a struct (KIP-482); nothing in a version that is
 * not flexible. `tagged` shows those that the schema knows and may be NULL; the
 * others are shown as bytes. A known field that does not fill its size exactly
 * is a violation.
 */
static inline void
kafka_tagged_fields(kafka_reader *r, proto_tree *tree, kafka_dissect_tagged tagged)
{
    if (!r->flexible)
        return;
    if (!tree && kafka_holds(r, 1) && r->data[r->offset] == 0) /* none */
        r->offset++;
    else
        kafka_read_tagged_fields(r, tree, tagged);
}

#endif
