/* numbers.h
 * Reads numbers, booleans and UUIDs; reader.h has the contract
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_NUMBERS_H
#define KAFKA_TYPES_NUMBERS_H

#include "reader.h"

/* The most frequent types, int16, int32 and int64, are inline functions below. */
void kafka_bool(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_int8(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_uint16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_uint32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_float64(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_uuid(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
/* Zig-zag varints, as in records: up to 5 and up to 10 bytes. */
void kafka_varint(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_varlong(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
/* Integers whose bits mean something: the items of those are below the number's, over the same bytes. */
void kafka_bits8(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, const kafka_bits *bits);
void kafka_bits16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, const kafka_bits *bits);
void kafka_bits32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, const kafka_bits *bits);

/* The slow paths of the inline functions below, for fields that cannot be skipped. */
void kafka_read_int16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_read_int32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_read_int64(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);

static inline void
kafka_int16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (!kafka_pass_over(r, tree, role, 2))
        kafka_read_int16(r, tree, hf, role);
}

static inline void
kafka_int32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (!kafka_pass_over(r, tree, role, 4))
        kafka_read_int32(r, tree, hf, role);
}

static inline void
kafka_int64(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (!kafka_pass_over(r, tree, role, 8))
        kafka_read_int64(r, tree, hf, role);
}

#endif
