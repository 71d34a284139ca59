/* connections.c
 * A connection between a client and a broker: its TCP state and its outstanding requests
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "connections.h"

#include <epan/dissectors/packet-tcp.h>
#include <epan/to_str.h>

#include "messages.h"
#include "table.h"

#define MAX_TLS_CLOSE  100                /* bytes of the alerts with which a broker closes a TLS connection */
#define MAX_COPY_DELAY KAFKA_MILLISECOND  /* between the interfaces of a host; a retransmission takes longer */
#define MAX_REJECTION  (5 * KAFKA_SECOND) /* a broker rejects a request at once, even under load */

static kafka_table connections = KAFKA_TABLE_OF(kafka_connection);

kafka_connection *
kafka_find_connection(uint32_t stream)
{
    return kafka_table_find(&connections, (kafka_key){ .number = stream });
}

kafka_connection *
kafka_first_connection(void)
{
    return kafka_table_first(&connections);
}

kafka_connection *
kafka_add_connection(packet_info *pinfo, uint32_t stream, bool is_from_client)
{
    const address *client_address = is_from_client ? &pinfo->src : &pinfo->dst;
    const address *broker_address = is_from_client ? &pinfo->dst : &pinfo->src;
    kafka_client *client = kafka_client_of(kafka_keep_text(address_to_str(pinfo->pool, client_address)), NULL);
    kafka_broker *broker = kafka_broker_at(kafka_keep_text(address_to_str(pinfo->pool, broker_address)),
                                           (uint16_t)(is_from_client ? pinfo->destport : pinfo->srcport));
    kafka_connection *connection =
        client && broker ? kafka_table_get(&connections, (kafka_key){ .number = stream }) : NULL;

    if (!connection || connection->broker == broker)
        return connection;
    connection->client = client;
    connection->client_id = NULL;
    connection->broker = broker;
    connection->stream = stream;
    connection->from_client = connection->from_broker = (kafka_sender){ 0 };
    connection->client_port = is_from_client ? pinfo->srcport : pinfo->destport;
    copy_address_wmem(wmem_file_scope(), &connection->client_address, client_address);
    copy_address_wmem(wmem_file_scope(), &connection->broker_address, broker_address);
    return connection;
}

/* -------------------------------------------------------------------------------------------------------------- TCP */

/* All bytes before `sequence` were sent. Returns how many of them were not known. */
static uint32_t
advance(kafka_sender *sender, uint32_t sequence)
{
    if (!sender->has_sequence) {
        sender->has_sequence = true;
        sender->next = sender->acknowledged = sequence;
    }

    uint32_t ahead = sequence - sender->next;
    if (ahead > INT32_MAX)
        return 0;
    sender->next = sequence;
    sender->bytes += ahead;
    return ahead;
}

/* A broker may answer the client's close_notify with its FIN before the client has sent its own. */
static bool
has_sent_close_notify(const kafka_connection *connection, kafka_moment now)
{
    return connection->tls.has_application_data && connection->ends_with_alert &&
           now.time - connection->from_client.last_data.time <= MAX_REJECTION;
}

uint32_t
kafka_update_connection(kafka_connection *connection, const kafka_tcp_segment *segment, bool is_from_client,
                        kafka_moment now)
{
    kafka_sender *sender = is_from_client ? &connection->from_client : &connection->from_broker;
    kafka_sender *receiver = is_from_client ? &connection->from_broker : &connection->from_client;
    uint32_t sequence = segment->sequence + ((segment->flags & TH_SYN) != 0), unseen = 0;

    sender->segments++;
    if (segment->flags & TH_SYN && connection->opened.frame == 0)
        connection->opened = now;
    if (!(segment->flags & TH_RST) && (!is_from_client || segment->flags & TH_ACK))
        connection->is_established = true;

    uint32_t skipped = advance(sender, sequence), added = advance(sender, sequence + segment->length);
    if (segment->flags & TH_ACK) {
        unseen = advance(receiver, segment->acknowledgment);
        if ((int32_t)(segment->acknowledgment - receiver->acknowledged) > 0) {
            receiver->acknowledged = segment->acknowledgment;
            receiver->last_acknowledgment = now.frame;
        }
    }
    if ((is_from_client ? unseen : skipped) > 1) /* one byte may be a FIN */
        connection->last_gap = now.frame;
    if (added > 0) {
        if (connection->responses == 0)
            kafka_update_tls_state(&connection->tls, segment, is_from_client, sender->last_data.frame == 0, now);
        if (is_from_client && connection->tls.is_used)
            connection->ends_with_alert = kafka_is_tls_alert(segment);
        sender->last_data = now;
    } else if (segment->length > 0 && sequence + segment->length == sender->next &&
               now.time - sender->last_data.time < MAX_COPY_DELAY) {
        connection->copied_segments++;
    }
    if (is_from_client && segment->flags & TH_SYN)
        connection->broker->last_dialed = now.frame;
    else if (!is_from_client && (added > 0 || segment->flags & TH_SYN))
        connection->broker->last_active = now.frame;
    if (connection->last_response.frame == now.frame || !connection->outstanding)
        connection->explained_bytes = connection->from_broker.bytes;

    if (segment->flags & (TH_FIN | TH_RST)) {
        if (connection->closed_by == KAFKA_NOBODY) {
            connection->closed = now;
            connection->closed_by =
                is_from_client || has_sent_close_notify(connection, now) ? KAFKA_CLIENT : KAFKA_BROKER;
            connection->is_reset = (segment->flags & TH_RST) != 0;
        }
        sender->has_finished = true;
        connection->has_ended = receiver->has_finished || segment->flags & TH_RST;
    }
    return added;
}

/* --------------------------------------------------------------------------------------------------------- requests */

/* A Fetch waits for records, a JoinGroup for the other members, a SyncGroup for the group leader. */
static int32_t
allowed_wait(const kafka_message_summary *message)
{
    int64_t wait = 0;

    switch (message->exchange->api_key) {
    case KAFKA_API_SYNC_GROUP:
        return KAFKA_ABSENT;
    case KAFKA_API_JOIN_GROUP:
        if (message->is_partial)
            return KAFKA_ABSENT;
        wait = MAX(kafka_number_in(message, KAFKA_SESSION_TIMEOUT, 0),
                   kafka_number_in(message, KAFKA_REBALANCE_TIMEOUT, 0));
        break;
    default:
        wait = kafka_number_in(message, KAFKA_MAX_WAIT_TIME, 0);
        if (wait == 0 && message->is_partial && message->api && message->api->response->has_records)
            return KAFKA_ABSENT;
        break;
    }
    return (int32_t)CLAMP(wait, 0, INT32_MAX);
}

static void
drop_oldest(kafka_connection *connection)
{
    kafka_request *oldest = connection->outstanding;

    connection->outstanding = oldest->next;
    connection->outstanding_count--;
    wmem_free(wmem_file_scope(), oldest);
}

static void
read_membership(kafka_request *request, const kafka_message_summary *message)
{
    kafka_span instance = kafka_string_in(message, KAFKA_GROUP_INSTANCE_ID);

    request->is_static_member = instance.length > 0;
    request->member = kafka_keep_name(instance.length > 0 ? instance : kafka_string_in(message, KAFKA_MEMBER_ID));
    request->generation =
        (int32_t)kafka_number_in(message, KAFKA_GENERATION_ID, kafka_number_in(message, KAFKA_MEMBER_EPOCH, 0));
    request->session_timeout_ms = (int32_t)kafka_number_in(message, KAFKA_SESSION_TIMEOUT, 0);
}

void
kafka_add_request(kafka_connection *connection, const kafka_message_summary *message, kafka_request *request)
{
    const kafka_parties *parties = kafka_parties_of(message->exchange);

    connection->requests++;
    if (parties->client_id && parties->client_id != connection->client_id) {
        kafka_client *client = kafka_client_of(connection->client->host, parties->client_id);
        connection->client = client ? client : connection->client;
        connection->client_id = parties->client_id;
    }
    *request = (kafka_request){
        .exchange = message->exchange,
        .began = message->first_segment,
        .sent = message->last_segment,
        .size = message->size,
        .wait_ms = allowed_wait(message),
        .is_cut_by_close =
            message->incomplete == KAFKA_INCOMPLETE_CLOSED || message->incomplete == KAFKA_INCOMPLETE_CAPTURE_END,
    };
    if (parties->group_id)
        read_membership(request, message);
    if (message->exchange->no_response && !request->is_cut_by_close)
        return;
    if (connection->outstanding_count == KAFKA_MAX_OUTSTANDING)
        drop_oldest(connection);

    kafka_request *kept = wmem_new(wmem_file_scope(), kafka_request);
    *kept = *request;
    *(connection->outstanding ? &connection->newest->next : &connection->outstanding) = kept;
    connection->newest = kept;
    connection->outstanding_count++;
}

bool
kafka_take_request(kafka_connection *connection, const kafka_message_summary *response, kafka_request *request)
{
    connection->responses++;
    connection->last_response = response->last_segment;
    if (response->is_partial)
        connection->last_gap = MAX(connection->last_gap, response->last_segment.frame);

    bool follows_lost_response = connection->outstanding && connection->outstanding->exchange != response->exchange;
    while (connection->outstanding && connection->outstanding->exchange->number < response->exchange->number)
        drop_oldest(connection);
    if (!connection->outstanding || connection->outstanding->exchange != response->exchange)
        return false;
    *request = *connection->outstanding;
    if (follows_lost_response)
        request->wait_ms = KAFKA_ABSENT;
    drop_oldest(connection);
    return true;
}

void
kafka_drop_requests(kafka_connection *connection)
{
    while (connection->outstanding)
        drop_oldest(connection);
}

const kafka_request *
kafka_unanswered_request(const kafka_connection *connection)
{
    const kafka_request *oldest = connection->outstanding;
    uint64_t unexplained = connection->from_broker.bytes - connection->explained_bytes;

    if (!oldest || connection->last_gap > MAX(oldest->began.frame, connection->last_response.frame))
        return NULL;
    if (connection->tls.is_used && connection->last_gap > connection->last_response.frame) /* decryption has stopped */
        return NULL;
    return unexplained <= (connection->tls.is_used ? MAX_TLS_CLOSE : 1) ? oldest : NULL;
}

const kafka_request *
kafka_rejected_request(const kafka_connection *connection)
{
    const kafka_request *request = connection->closed_by == KAFKA_BROKER ? kafka_unanswered_request(connection) : NULL;

    return request && request->began.frame < connection->closed.frame &&
                   connection->closed.time - request->sent.time <= MAX_REJECTION
               ? request
               : NULL;
}
