/* queue.h
 * Pieces of both directions that wait until they can be used
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_QUEUE_H
#define KAFKA_TLS_QUEUE_H

#include "piece.h"

/** Initially zero. */
typedef struct {
    GQueue pieces; /* kafka_tls_piece, the oldest first */
    size_t cost;   /* bytes */
} kafka_tls_queue;

/** Appends a copy. */
void kafka_enqueue_piece(kafka_tls_queue *queue, const kafka_tls_piece *piece);

/** Removes the oldest piece, which the caller frees with g_free(). Returns NULL if there is none. */
kafka_tls_piece *kafka_dequeue_piece(kafka_tls_queue *queue);

/** Does the queue span too many bytes or too much time? All queues together also have a limit. */
bool kafka_is_queue_full(const kafka_tls_queue *queue);

void kafka_clear_queue(kafka_tls_queue *queue);

#endif
