/* tagged_fields.h
 * Reads the tagged fields that end a struct; reader.h has the contract
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_TAGGED_FIELDS_H
#define KAFKA_TYPES_TAGGED_FIELDS_H

#include "reader.h"

/** Records a tag that the schema has only in other versions. Returns 0, so that it is shown as an unknown one. */
int kafka_misplaced_tag(kafka_reader *r, uint32_t tag);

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
