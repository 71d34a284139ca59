/* strings.h
 * Reads strings and byte arrays; reader.h has the contract
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_STRINGS_H
#define KAFKA_TYPES_STRINGS_H

#include "reader.h"
#include "wire_view.h"

/** The preference kafka.show_string_bytes_lengths. */
extern kafka_pref_bool kafka_has_string_lengths;

/** Do the lengths of strings and byte arrays have items of their own? */
static inline bool
kafka_shows_string_lengths(void)
{
    return kafka_has_string_lengths || kafka_builds_wire_tree();
}

/* With a length before them; compact if the version is flexible. The item covers the length and the content. */
void kafka_string(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_nullable_string(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_bytes(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_nullable_bytes(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
/* The same with a length that is an int16, an int32 or a zig-zag varint, whatever the version: "length" of a field. */
void kafka_string_int16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_nullable_string_int16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_string_int32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_nullable_string_int32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_string_varint(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_nullable_string_varint(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_bytes_int16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_nullable_bytes_int16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_bytes_int32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_nullable_bytes_int32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_bytes_varint(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
void kafka_nullable_bytes_varint(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);
/* All bytes up to r->end, without a length. */
void kafka_bytes_rest(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);

#endif
