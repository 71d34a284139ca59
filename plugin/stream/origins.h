/* origins.h
 * Which TLS records have supplied the plaintext of a message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_ORIGINS_H
#define KAFKA_STREAM_ORIGINS_H

#include "conversation/connection.h"
#include "tls/piece.h"

/** Notes the plaintext at a position. No message that is still to be shown begins before `oldest`. */
void kafka_add_origin(kafka_direction *direction, uint64_t position, const kafka_tls_piece *text, uint64_t oldest);

/** Do any of `length` bytes from `position` on come from a record that lacks its tag? */
bool kafka_has_unverified_origin(const kafka_direction *direction, uint64_t position, uint32_t length);

/** Appends the frames (uint32_t) of the records that have those bytes. An export must keep them. */
void kafka_list_origin_frames(const kafka_direction *direction, uint64_t position, uint32_t length,
                              wmem_array_t *frames);

#endif
