/* early_text.h
 * Holds the plaintext of a connection until it shows that it is Kafka
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_EARLY_TEXT_H
#define KAFKA_STREAM_EARLY_TEXT_H

#include "parts.h"
#include "tls/piece.h"

/*
 * Other protocols use Kafka's customary ports too, so a right key proves nothing. Unless Kafka's dissector has the
 * connection, its plaintext needs a request, as it would without TLS.
 */

/** First pass: receives plaintext from the record layer, and passes it on to inner.h once it is known as Kafka's. */
void kafka_admit_text(kafka_connection *connection, const kafka_call *call, const kafka_tls_piece *text);

void kafka_free_early_text(kafka_connection *connection);

#endif
