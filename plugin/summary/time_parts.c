/* time_parts.c
 * Splits the time of an exchange into sending, queueing, the broker's own time and receiving
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "time_parts.h"

#include "conversation/path.h"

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

/* A later request that is lost does not hold up this one, but any lost response before the end of its own does. */
static int64_t
retransmit_time(const kafka_conversation *conversation, const kafka_exchange *exchange, int64_t from, int64_t until)
{
    const kafka_connection *connection = kafka_connection_of(conversation);
    int64_t total = kafka_stalled_time(connection->from_client, exchange->request_end, from, until) +
                    kafka_stalled_time(connection->from_broker, UINT64_MAX, from, until);

    return CLAMP(until - from, 0, total);
}

void
kafka_set_exchange(kafka_message_summary *message, kafka_exchange *exchange, const kafka_api *api)
{
    kafka_conversation *conversation = message->conversation;
    int64_t transfer = MAX(message->last_segment.ns - message->first_segment.ns, 0);

    message->exchange = exchange;
    message->api = api;
    if (message->is_request) {
        if (message->is_first_pass) {
            exchange->send_time = transfer;
            exchange->request_end = kafka_connection_of(conversation)->from_client->sent_end;
        }
        return;
    }
    if (exchange && exchange->request_frame != 0) {
        int64_t sent = kafka_clock_time(exchange->request_frame, &exchange->request_time);
        int64_t waited = MAX(message->first_segment.ns - sent, 0);
        if (message->is_first_pass) {
            exchange->queue_time = queue_time(conversation, exchange, sent, waited);
            exchange->retransmit_time =
                retransmit_time(conversation, exchange, sent - exchange->send_time, message->last_segment.ns);
            if (exchange->retransmit_time > 0)
                message->retransmit_wait =
                    retransmit_time(conversation, exchange, sent + MAX(exchange->queue_time, 0), sent + waited);
            conversation->last_response_id = (uint32_t)exchange->correlation_id;
        }
        message->has_times = !kafka_clock_steps_between(exchange->request_frame, message->last_segment.frame);
        message->times[KAFKA_SEND_TIME] = exchange->send_time;
        message->times[KAFKA_QUEUE_TIME] = exchange->queue_time;
        message->times[KAFKA_BROKER_TIME] = exchange->queue_time < 0 ? KAFKA_ABSENT : waited - exchange->queue_time;
        message->times[KAFKA_RECEIVE_TIME] = transfer;
        message->times[KAFKA_RETRANSMIT_TIME] = exchange->retransmit_time;
    }
    if (message->is_first_pass)
        conversation->last_response_time = message->last_segment.ns;
}
