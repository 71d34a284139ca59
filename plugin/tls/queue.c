/* queue.c
 * Pieces of both directions that wait until they can be used
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "queue.h"

#include <string.h>

#define MAX_COST       ((size_t)2 << 20) /* more than a batch of Kafka's default maximum size */
#define MAX_TOTAL_COST ((size_t)64 << 20)
#define MAX_SECONDS    60

static size_t total_cost;

static size_t
size_of(const kafka_tls_piece *piece)
{
    return sizeof *piece + piece->frame_count * sizeof *piece->frames + piece->captured;
}

void
kafka_enqueue_piece(kafka_tls_queue *queue, const kafka_tls_piece *piece)
{
    kafka_tls_piece *copy = g_malloc(size_of(piece));
    uint32_t *frames = (uint32_t *)(copy + 1);

    *copy = *piece;
    copy->frames = memcpy(frames, piece->frames, piece->frame_count * sizeof *frames);
    copy->bytes = memcpy(frames + piece->frame_count, piece->bytes, piece->captured);
    g_queue_push_tail(&queue->pieces, copy);
    queue->cost += size_of(piece);
    total_cost += size_of(piece);
}

kafka_tls_piece *
kafka_dequeue_piece(kafka_tls_queue *queue)
{
    kafka_tls_piece *oldest = g_queue_pop_head(&queue->pieces);

    if (oldest) {
        queue->cost -= size_of(oldest);
        total_cost -= size_of(oldest);
    }
    return oldest;
}

bool
kafka_is_queue_full(const kafka_tls_queue *queue)
{
    if (queue->pieces.length == 0)
        return false;

    const kafka_tls_piece *oldest = queue->pieces.head->data, *newest = queue->pieces.tail->data;
    return queue->cost > MAX_COST || total_cost > MAX_TOTAL_COST ||
           nstime_to_sec(&newest->arrival.timestamp) - nstime_to_sec(&oldest->arrival.timestamp) > MAX_SECONDS;
}

void
kafka_clear_queue(kafka_tls_queue *queue)
{
    while (queue->pieces.length > 0)
        g_free(kafka_dequeue_piece(queue));
}
