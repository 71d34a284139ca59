/* twin_responses.h
 * Whether the responses to a request and its twin can have come from one broker
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_TWIN_RESPONSES_H
#define KAFKA_MESSAGE_TWIN_RESPONSES_H

#include "summary/message_summary.h"

/** One of the two exchanges. */
typedef struct {
    uint64_t connection; /* its ID; 0: none */
    unsigned number;     /* of the request in its connection */
    uint64_t origin;     /* a hash of the response's base offsets, or of its cluster ID; 0: it has neither */
    bool is_answered;
    bool has_error;
} kafka_twin_exchange;

/** The exchanges of a request and of its earlier twin: see legs.h. Initially zero. */
typedef struct {
    kafka_twin_exchange earlier, later;
} kafka_twin_responses;

typedef enum {
    KAFKA_NO_DIFFERENCE,     /* so far */
    KAFKA_ONLY_LATER_FAILED, /* A proxy can do this only by a retry. It may always turn a success into an error. */
    KAFKA_OTHER_ORIGIN       /* The base offsets or the cluster IDs differ. */
} kafka_twin_difference;

/** May one of the two responses still arrive? */
bool kafka_awaits_twin_response(const kafka_twin_responses *pair);

/** Adds a response if it belongs to the pair. Only the second of the two can reveal a difference. First pass only. */
kafka_twin_difference kafka_add_twin_response(kafka_twin_responses *pair, const kafka_message_summary *response);

#endif
