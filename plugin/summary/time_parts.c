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
    const kafka_direction *both = kafka_connection_of(conversation)->directions;
    uint32_t last_loss = MAX(both[0].faults.missing.last_frame, both[1].faults.missing.last_frame);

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
    int64_t transfer = MAX(message->last_segment.ns - message->first_segment.ns, 0);

    message->exchange = exchange;
    message->api = api;
    if (message->is_request) {
        if (message->is_first_pass)
            exchange->send_time = transfer;
        return;
    }
    if (exchange && exchange->request_frame != 0) {
        int64_t sent = kafka_clock_time(exchange->request_frame, &exchange->request_time);
        int64_t waited = MAX(message->first_segment.ns - sent, 0);
        if (message->is_first_pass) {
            exchange->queue_time = queue_time(conversation, exchange, sent, waited);
            conversation->last_response_id = (uint32_t)exchange->correlation_id;
        }
        message->has_times = !kafka_clock_steps_between(exchange->request_frame, message->last_segment.frame);
        message->times[KAFKA_SEND_TIME] = exchange->send_time;
        message->times[KAFKA_QUEUE_TIME] = exchange->queue_time;
        message->times[KAFKA_BROKER_TIME] = exchange->queue_time < 0 ? KAFKA_ABSENT : waited - exchange->queue_time;
        message->times[KAFKA_RECEIVE_TIME] = transfer;
    }
    if (message->is_first_pass)
        conversation->last_response_time = message->last_segment.ns;
}
