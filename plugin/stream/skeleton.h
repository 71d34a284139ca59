/* skeleton.h
 * The bytes of a message that spans segments, with or without its records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_SKELETON_H
#define KAFKA_STREAM_SKELETON_H

#include <epan/packet.h>

#include "conversation/layout.h"
#include "types/omissions.h"

/*
 * A skeleton receives the bytes of one message in order. At first it keeps them all. Once it has a layout, it runs the
 * generated functions as a trial to find each records field, and follows the batch headers in it. It can then omit
 * records, and read on after a hole in them. The result is dissected like any other message: see types/omissions.h.
 */

typedef enum {
    KAFKA_SKELETON_VERBATIM,    /* all bytes are kept */
    KAFKA_SKELETON_FIELDS,      /* between records fields */
    KAFKA_SKELETON_BATCH_START, /* up to the magic byte of a batch */
    KAFKA_SKELETON_BATCH,
    KAFKA_SKELETON_CUT /* after a hole that nothing leads over */
} kafka_skeleton_state;

/** Offsets are wire offsets from the start of the size field, except for `batch_start`. */
typedef struct {
    GByteArray *bytes;
    GArray *omissions; /* kafka_omission; NULL before there is a layout */
    kafka_skeleton_state state;
    uint32_t size;
    uint32_t received; /* including holes */
    uint32_t omitted;
    bool keeps_records;
    bool may_lack_records; /* they are kept only for a check, so a hole in them is no loss */
    bool hides_batches;    /* the rest of the records field is omitted because a header is lost */
    kafka_layout layout;
    kafka_walk walk;
    uint64_t trial_cost; /* bytes that all trials have read */
    uint32_t field_end;
    uint32_t batch_start; /* in `bytes` */
    uint32_t header_end;
    uint32_t keep_until;
    uint32_t batch_end;
} kafka_skeleton;

/** Begins a message of `size` bytes. Memory grows only with the bytes that are kept. */
void kafka_skeleton_init(kafka_skeleton *skeleton, uint32_t size);

void kafka_skeleton_free(kafka_skeleton *skeleton);

/** Sets the layout, at most once and before any hole. It also applies to the bytes that were already added. */
void kafka_skeleton_set_layout(kafka_skeleton *skeleton, packet_info *pinfo, kafka_layout layout, bool keeps_records);

/** Adds the next bytes, which must be within the message. */
void kafka_skeleton_add(kafka_skeleton *skeleton, packet_info *pinfo, const uint8_t *data, uint32_t length);

/** Passes over the next bytes, which are not available. Returns whether any of them would have been kept. */
bool kafka_skeleton_skip(kafka_skeleton *skeleton, uint32_t length);

/** How many of the next bytes are known not to be needed. */
uint32_t kafka_skeleton_unneeded(const kafka_skeleton *skeleton);

#endif
