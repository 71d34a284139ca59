/* message_set.h
 * Message formats 0 and 1
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_MESSAGE_SET_H
#define KAFKA_RECORDS_MESSAGE_SET_H

#include "common.h"

/** A message whose value is a compressed message set. */
typedef struct {
    int64_t base_offset;                /* to be added to inner offsets; 0: these are absolute */
    int64_t timestamp;
    bool log_append_time;               /* its timestamp applies to all inner messages */
} kafka_wrapper;

/** A decompressed message set: initially zero. */
typedef struct {
    bool is_compressed;                 /* is there one? */
    bool is_open;                       /* was it decompressed? */
    bool is_cut;                        /* only in part */
    kafka_reader reader;                /* for its bytes */
    proto_tree *tree;                   /* subtree for it */
    kafka_wrapper wrapper;              /* the message that contained it */
} kafka_compressed_set;

/**
 * Dissects the message from the reader's offset to its end. Inner offsets of format 1 are relative to the first one
 * (KIP-31); timestamps are those of the messages or that of the wrapper (KIP-32). `wrapper` is NULL for messages that
 * were not compressed. If the message contains a compressed set, and `opens_records`, the set is decompressed into
 * `set`, which the caller dissects.
 */
void kafka_show_message(const kafka_reader *outer, proto_tree *tree, bool opens_records, const kafka_wrapper *wrapper,
                        kafka_compressed_set *set);

/** Shows the fields in front of the key of a truncated message, as far as they are present, and the rest as bytes. */
void kafka_show_cut_message(const kafka_reader *outer, proto_tree *tree);

/** Registers the fields of messages. */
void kafka_register_message_set(void);

#endif
