/* forwarding.c
 * What became of a request behind a gateway, and how much time the gateway has added
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "forwarding.h"

#include "evidence.h"
#include "leg.h"

static kafka_interval
last_closed_window(const kafka_direction *sender)
{
    return (kafka_interval){ sender->path.first_closed, sender->path.last_closed };
}

/* A transfer that a closed window has held up counts as the receiver's time. */
void
kafka_time_forwarding(kafka_twins *twins, const kafka_message_summary *message)
{
    const kafka_connection *connection = kafka_connection_of(message->conversation);
    const kafka_direction *sender = message->is_request ? connection->from_client : connection->from_broker;
    int64_t start = message->first_segment.ns;
    int64_t end = sender->path.last_closed > start ? start : message->last_segment.ns;

    if (message->is_request) {
        if (connection->leg->twins == 1 && connection->opened.frame != 0)
            twins->times.setup = (kafka_interval){ connection->opened.ns, connection->from_broker->last_segment };
        twins->times.blocked = last_closed_window(sender);
        twins->times.forwarded = start;
        twins->times.sent = end;
    } else {
        twins->times.answered = start;
        twins->times.received = end;
        twins->times.lost = message->retransmit_wait;
    }
}

void
kafka_time_delivery(kafka_twins *twins, const kafka_message_summary *response)
{
    twins->unread = last_closed_window(kafka_connection_of(response->conversation)->from_broker);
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
    kafka_passage passage = { .first = kafka_later_twins(exchange) };

    for (const kafka_twins *at = passage.first; kafka_if_paired(at, is_first_pass); at = at->onward) {
        if (!passage.gateway)
            passage.gateway = at->gateway;
        passage.last = at;
    }
    return passage;
}

static int64_t
share_of(kafka_interval interval, int64_t from, int64_t until)
{
    return kafka_overlap(from, until, interval.start, interval.end);
}

kafka_shares
kafka_divide_time(const kafka_passage *passage, int64_t from, int64_t until)
{
    const kafka_forwarding *times = &passage->last->times;
    bool is_answered = passage->last->second.response_frame != 0;
    int64_t forwarded = CLAMP(times->forwarded, from, until);
    int64_t received = is_answered ? CLAMP(times->received, forwarded, until) : until;

    int64_t owed = kafka_overlap(from, until, times->sent, is_answered ? times->answered : until);
    owed = CLAMP(owed - times->lost, 0, received - forwarded);

    int64_t setup = share_of(times->setup, from, forwarded);
    int64_t blocked = MIN(share_of(times->blocked, from, forwarded), forwarded - from - setup);
    kafka_shares shares = { .at_broker = owed + blocked,
                            .between = setup + received - forwarded - owed,
                            .at_client = share_of(passage->first->unread, received, until) };
    shares.at_gateway = until - from - shares.at_broker - shares.between - shares.at_client;
    return shares;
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

    int64_t arrived = kafka_clock_time(exchange->request_frame, &exchange->request_time);
    return kafka_divide_time(&passage, arrived, MAX(response->first_segment.ns, arrived)).at_gateway;
}
