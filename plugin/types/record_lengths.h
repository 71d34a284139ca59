/* record_lengths.h
 * The lengths of a record's key, value and headers, which are items of their own
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_RECORD_LENGTHS_H
#define KAFKA_TYPES_RECORD_LENGTHS_H

#include "lengths.h"

/* The item of such a part covers only its content, so that Show Packet Bytes and Export Packet Bytes give just that. */

static inline bool
kafka_is_record_part(kafka_role role)
{
    return role == KAFKA_RECORD_KEY || role == KAFKA_RECORD_VALUE || role == KAFKA_RECORD_HEADER_KEY ||
           role == KAFKA_RECORD_HEADER_VALUE;
}

/** Shows the length of the part with this role, which has `prefix` bytes from `start`. */
void kafka_show_part_length(const kafka_reader *r, proto_tree *tree, kafka_role role, length_kind kind, uint32_t start,
                            uint32_t prefix, int32_t length);

/** Registers the fields. */
void kafka_register_record_lengths(void);

#endif
