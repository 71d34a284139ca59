/* layout.h
 * Finds the records fields of a message by its schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_LAYOUT_H
#define KAFKA_CONVERSATION_LAYOUT_H

#include "types/reader.h"
#include "types/schema.h"
#include "types/walk.h"

/** The schemas of a message; `body` is NULL if they are unknown. */
typedef struct {
    const kafka_message *header;
    const kafka_message *body;
    int16_t version;
} kafka_layout;

/**
 * Reads a message as a trial, up to the records field after the one in `walk`, which it then replaces. `r` shows where
 * and why the trial has ended. Returns true if it has run out of captured bytes.
 */
bool kafka_walk_to_records(kafka_reader *r, tvbuff_t *tvb, packet_info *pinfo, const kafka_layout *layout,
                           kafka_walk *walk);

#endif
