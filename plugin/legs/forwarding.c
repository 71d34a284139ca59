/* forwarding.c
 * What became of a request behind a gateway, and how much time the gateway has added
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "forwarding.h"

#include "evidence.h"

/* A transfer that a closed window has held up counts as the receiver's time. */
void
kafka_time_forwarding(kafka_twins *twins, const kafka_message_summary *message)
{
    const kafka_connection *connection = kafka_connection_of(message->conversation);
    const kafka_direction *sender = message->is_request ? connection->from_client : connection->from_broker;
    int64_t start = message->first_segment.ns;
    int64_t end = sender->path.last_closed > start ? start : message->last_segment.ns;

    if (message->is_request) {
        twins->times.unblocked = sender->path.last_closed;
        twins->times.forwarded = start;
        twins->times.sent = end;
    } else {
        twins->times.answered = start;
        twins->times.received = end;
        twins->times.lost = message->retransmit_wait;
    }
}

const kafka_twins *
kafka_if_paired(const kafka_twins *twins, bool is_first_pass)
{
    if (!twins || twins->is_void)
        return nullptr;
    if (is_first_pass)
        return twins->is_confirmed ? twins : nullptr;

    const kafka_connection *second = twins->second_leg;
    if (!kafka_repeats_connection(second, second->conversation.requests))
        return nullptr;
    /* A client begins all of its connections alike, so the first twins may be on any of them. */
    return twins->is_working || kafka_first_leg_of(second) == twins->first_id ? twins : nullptr;
}

kafka_passage
kafka_passage_of(const kafka_exchange *exchange, bool is_first_pass)
{
    kafka_passage passage = {};

    for (const kafka_twins *at = kafka_later_twins(exchange); kafka_if_paired(at, is_first_pass); at = at->onward) {
        if (!passage.gateway)
            passage.gateway = at->gateway;
        passage.last = at;
    }
    return passage;
}

int64_t
kafka_gateway_time(const kafka_message_summary *response)
{
    const kafka_exchange *exchange = response->exchange;
    kafka_passage passage = kafka_passage_of(exchange, response->is_first_pass);

    if (!passage.gateway || !response->has_times)
        return KAFKA_ABSENT;

    uint32_t answer = passage.last->second.response_frame;
    if (answer == 0 || answer > response->last_segment.frame)
        return KAFKA_ABSENT;

    const kafka_forwarding *times = &passage.last->times;
    int64_t ready = MAX(kafka_clock_time(exchange->request_frame, &exchange->request_time), times->unblocked);
    return MAX(times->forwarded - ready, 0) + MAX(response->first_segment.ns - times->received, 0);
}
