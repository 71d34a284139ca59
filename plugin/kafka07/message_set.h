/* message_set.h
 * Message sets of Kafka 0.7
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_KAFKA07_MESSAGE_SET_H
#define KAFKA_KAFKA07_MESSAGE_SET_H

#include "summary/message_summary.h"

/** Where a message set comes from. */
typedef struct {
    const char *topic;                  /* NULL: unknown */
    int64_t offset;                     /* of the first message; KAFKA_NO_OFFSET: unknown, or not assigned yet */
    bool may_be_cut;                    /* the last message may be truncated, as in FETCH responses */
} kafka_legacy_origin;

/**
 * Dissects the message set in `value`, which `r` has just read, below its item. Offsets are byte positions in the
 * partition: the offset of a message is that of the previous one plus its length. Messages in a compressed message have
 * no offsets of their own.
 *
 * A LENGTH beyond the end of the set ends it; after other errors, dissection continues with the next message. The
 * remaining bytes are shown as data, and `r` does not fail.
 */
void kafka_legacy_show_messages(kafka_reader *r, proto_tree *tree, const kafka_value *value,
                                const kafka_legacy_origin *origin);

/** Counts the complete messages in `value`, as far as they were captured; in packet scope. */
kafka_record_counts *kafka_legacy_count_messages(const kafka_reader *r, const kafka_value *value);

/**
 * Are these bytes, which must be captured, messages with valid checksums, except for a truncated last one? Adds the
 * number of complete messages to `count`.
 */
bool kafka_legacy_are_messages(const uint8_t *data, uint32_t length, unsigned *count);

/**
 * Limits `part`, a copy of `r`, to the int32 LENGTH at r->offset and the bytes that it announces. False, without a
 * change, if there are fewer.
 */
bool kafka_legacy_limit(const kafka_reader *r, kafka_reader *part);

/** Dissects `message` in a subtree of its own, and shows the remaining bytes as undecoded. */
void kafka_legacy_read_part(kafka_reader *r, proto_tree *tree, const kafka_message *message, int16_t version,
                            proto_item **item);

/** Registers the fields. */
void kafka_register_legacy_messages(void);

#endif
