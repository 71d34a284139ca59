/* time_parts.c
 * Splits the time of an exchange into sending, queueing, the broker's own time and receiving
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "time_parts.h"

/* A broker begins with a request when it has sent the previous response of the connection. */
static int64_t
queue_time(const kafka_conversation *conversation, const kafka_exchange *exchange, int64_t sent, int64_t waited)
{
    uint32_t last_loss = MAX(conversation->faults[0].missing.last_frame, conversation->faults[1].missing.last_frame);

    /* Java clients number their requests across connections, so a jump matters only together with a loss. */
    if (last_loss >= exchange->request_frame &&
        (uint32_t)exchange->correlation_id != conversation->last_response_id + 1)
        return KAFKA_ABSENT;
    return CLAMP(conversation->last_response_time - sent, 0, waited);
}

void
kafka_set_exchange(kafka_message_summary *message, kafka_exchange *exchange, const kafka_api *api)
{
    kafka_conversation *conversation = message->conversation;
    int64_t transfer = MAX(message->last_segment.time - message->first_segment.time, 0);

    message->exchange = exchange;
    message->api = api;
    if (message->is_request) {
        if (message->is_first_pass)
            exchange->send_time = transfer;
        return;
    }
    if (exchange && exchange->request_frame != 0) {
        int64_t sent = kafka_nanoseconds(&exchange->request_time), waited = MAX(message->first_segment.time - sent, 0);
        if (message->is_first_pass) {
            exchange->queue_time = queue_time(conversation, exchange, sent, waited);
            conversation->last_response_id = (uint32_t)exchange->correlation_id;
        }
        message->has_times = true;
        message->times[KAFKA_SEND_TIME] = exchange->send_time;
        message->times[KAFKA_QUEUE_TIME] = exchange->queue_time;
        message->times[KAFKA_BROKER_TIME] = exchange->queue_time < 0 ? KAFKA_ABSENT : waited - exchange->queue_time;
        message->times[KAFKA_RECEIVE_TIME] = transfer;
    }
    if (message->is_first_pass)
        conversation->last_response_time = message->last_segment.time;
}
