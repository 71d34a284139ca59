/* origins.c
 * Which TLS records have supplied the plaintext of a message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "origins.h"

#include "wireshark/passes.h"

/* A frame of a record. */
typedef struct {
    uint64_t start, end; /* of the record's plaintext */
    uint32_t frame;
    bool is_unverified;
} origin;

static const origin *
origin_at(const kafka_direction *direction, unsigned number)
{
    if (!direction->origins || number >= direction->origins->len)
        return NULL;
    return &g_array_index(direction->origins, origin, number);
}

void
kafka_add_origin(kafka_direction *direction, uint64_t position, const kafka_tls_piece *text, uint64_t oldest)
{
    if (kafka_is_only_pass && !text->is_unverified)
        return;
    if (!direction->origins)
        direction->origins = g_array_new(false, false, sizeof(origin));

    unsigned unneeded = 0;
    while (origin_at(direction, unneeded) && origin_at(direction, unneeded)->end <= oldest)
        unneeded++;
    if (unneeded > 0)
        g_array_remove_range(direction->origins, 0, unneeded);
    for (unsigned i = 0; i < text->frame_count; i++) {
        const origin added = { position, position + text->captured, text->frames[i], text->is_unverified };
        g_array_append_val(direction->origins, added);
    }
}

static bool
overlaps(const origin *record, uint64_t position, uint32_t length)
{
    return record->start < position + length && position < record->end;
}

bool
kafka_has_unverified_origin(const kafka_direction *direction, uint64_t position, uint32_t length)
{
    const origin *record;

    for (unsigned i = 0; (record = origin_at(direction, i)); i++)
        if (record->is_unverified && overlaps(record, position, length))
            return true;
    return false;
}

void
kafka_list_origin_frames(const kafka_direction *direction, uint64_t position, uint32_t length, wmem_array_t *frames)
{
    const origin *record;

    for (unsigned i = 0; (record = origin_at(direction, i)); i++)
        if (overlaps(record, position, length))
            wmem_array_append_one(frames, record->frame);
}
