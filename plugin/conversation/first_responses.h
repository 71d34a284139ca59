/* first_responses.h
 * Infers the API and version of a response whose request was sent before the capture began, or in a pause of it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_FIRST_RESPONSES_H
#define KAFKA_CONVERSATION_FIRST_RESPONSES_H

#include <epan/prefs.h>

#include "connection.h"

/*
 * The candidates are the first request of each API on the response's connection. The first pass knows only the earlier
 * ones, unless another run has read ahead: see statistics/lookahead.c.
 */

/** If it is set, the first pass calls it for each first response that lacks its API or its client ID. */
extern void (*kafka_on_unresolved_response)(const kafka_connection *connection);

/** Returns the preference kafka.infer_responses. */
bool kafka_infers_responses(void);

/** Adds a request that will come later in a TCP stream. The first client ID of a stream is copied. */
void kafka_foresee_request(uint32_t stream, kafka_request_kind kind, const char *client_id);

/** Returns whether the next response without a request has any candidates. Only the first pass may ask. */
bool kafka_may_infer_response(const kafka_connection *connection);

/** Returns the only candidate whose response fits `tvb` to its last byte, or NULL. */
const kafka_request_kind *kafka_infer_response(kafka_connection *connection, tvbuff_t *tvb, packet_info *pinfo,
                                               int32_t correlation_id);

/** Returns the client ID of the other requests if this is a first response, from kafka_keep_text(), or else NULL. */
const char *kafka_infer_client_id(kafka_connection *connection, packet_info *pinfo);

void kafka_register_first_responses(module_t *module);

#endif
