/* decryption.c
 * Gives the TCP payload of a connection to the plugin's record layer, and its plaintext to the framers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "decryption.h"

#include "ciphertext.h"
#include "conversation/sequence.h"
#include "early_text.h"
#include "inner.h"
#include "observer/broker_ports.h"
#include "tls/reader.h"
#include "tls/sessions.h"

/* The context of the record layer's sink. */
typedef struct {
    kafka_connection *connection;
    kafka_call *call;
} delivery;

static void
receive_text(const kafka_tls_piece *text, void *context)
{
    const delivery *to = context;

    if (to->connection->from_client->content != KAFKA_CONTENT_TLS)
        kafka_set_encrypted(to->connection->from_client);
    kafka_admit_text(to->connection, to->call, text);
}

static kafka_tls_receiver
receiver_for(delivery *to)
{
    const kafka_direction *client = to->connection->from_client;
    packet_info *pinfo = to->call->pinfo;
    bool is_of_connection = kafka_is_in_direction(client, pinfo) || kafka_is_in_direction(client->peer, pinfo);

    return (kafka_tls_receiver){ receive_text, to, is_of_connection ? pinfo : NULL, to->call->is_releasing };
}

static void
update_faults(kafka_direction *direction, const packet_info *pinfo)
{
    kafka_tls_reader *reader = direction->connection->tls_reader;
    uint64_t passed_over = kafka_take_passed_over(reader, kafka_is_from_client(direction));

    if (passed_over > 0)
        kafka_count_fault(&direction->faults.passed_over, passed_over, kafka_arrival_of(pinfo));
    if (kafka_is_being_decrypted(direction))
        direction->faults.undecrypted = (kafka_fault){ 0 };
}

/* To be called after the record layer has run. */
static void
update_connection(kafka_connection *connection, const packet_info *pinfo)
{
    kafka_direction *client = connection->from_client, *broker = connection->from_broker;

    connection->is_decrypted = kafka_is_being_decrypted(client) && kafka_is_being_decrypted(broker);
    if (client->content != KAFKA_CONTENT_TLS && connection->is_decrypted)
        kafka_set_encrypted(client);
    if (connection->conversation.answered == 0)
        kafka_set_broker_alert(&connection->tls, kafka_decrypted_alert(connection->tls_reader),
                               connection->conversation.requests > 0);
    update_faults(client, pinfo);
    update_faults(broker, pinfo);
}

/* The record layer begins late if the first secrets follow the handshake in the file, or if the port is unusual. */
static void
note_unread_start(kafka_connection *connection, const kafka_direction *direction, uint64_t position)
{
    bool has_late_secrets = kafka_first_frame_with_tls_secrets() > connection->opening->hellos->frame;

    for (unsigned i = 0; i < 2; i++) {
        const kafka_direction *side = &connection->directions[i];
        uint32_t end = (uint32_t)(side == direction ? position : kafka_end_of_sent(side));
        if (!side->inner && side->opening->has_spoken && kafka_is_before(side->opening->start, end))
            kafka_note_unread_start(connection->tls_reader, kafka_is_from_client(side), end - side->opening->start,
                                    has_late_secrets ? KAFKA_TLS_LATE_KEYS : KAFKA_TLS_NO_REQUEST);
    }
}

static void
begin_reader(kafka_direction *direction, const kafka_call *call, uint64_t position)
{
    kafka_connection *connection = direction->connection;
    const kafka_opening *opening = connection->opening;

    if (!connection->conversation.sure_of_server && call->pinfo->srcport != call->pinfo->destport)
        kafka_set_server(&connection->conversation, call->pinfo,
                         kafka_likely_server_port(opening) == call->pinfo->destport);
    connection->tls_reader = kafka_new_tls_reader();
    if (opening->hellos && !connection->from_client->inner && call->pinfo->num > opening->hellos->frame)
        note_unread_start(connection, direction, position);
}

bool
kafka_may_decrypt(const kafka_direction *direction, const packet_info *pinfo)
{
    const kafka_connection *connection = direction->connection;

    return kafka_may_have_tls_secrets(pinfo) &&
           (connection->is_dissected || connection->opening->state != KAFKA_OPENING_OTHER);
}

void
kafka_decrypt_chunk(kafka_direction *direction, kafka_call *call, uint64_t position, const kafka_chunk *chunk)
{
    kafka_connection *connection = direction->connection;

    if (!kafka_may_decrypt(direction, call->pinfo) || (!connection->tls_reader && !chunk->data))
        return;
    if (!connection->tls_reader)
        begin_reader(direction, call, position);
    kafka_set_tls_hellos(connection->tls_reader, connection->opening->hellos);

    kafka_call decrypting = *call;
    decrypting.decrypting = direction;
    delivery to = { connection, &decrypting };
    const kafka_tls_receiver receiver = receiver_for(&to);
    const kafka_tls_piece segment = kafka_piece_of(direction, chunk);
    kafka_read_tls(connection->tls_reader, position, &segment, &receiver);
    update_connection(connection, call->pinfo);
}

void
kafka_try_decrypting(kafka_call *call, const kafka_tcp_segment *segment)
{
    kafka_direction *direction = call->direction;
    const kafka_opening *opening = direction->connection->opening;
    bool may_be_tls = direction->content == KAFKA_CONTENT_UNKNOWN || direction->content == KAFKA_CONTENT_KAFKA;

    if (!may_be_tls || !direction->tcp || !kafka_may_decrypt(direction, call->pinfo))
        return;

    bool begins_with_tls = opening->has_client_hello || opening->state == KAFKA_OPENING_TLS;
    if (begins_with_tls && direction->content == KAFKA_CONTENT_UNKNOWN &&
        direction->peer->content == KAFKA_CONTENT_UNKNOWN) {
        kafka_set_encrypted(direction); /* Its segments are then put in order. */
        return;
    }
    if (opening->has_client_hello || opening->state == KAFKA_OPENING_PLAINTEXT)
        return;

    const kafka_tcp_segment payload = kafka_payload_in(direction, segment);
    const kafka_chunk chunk = { payload.payload, payload.captured, payload.length, kafka_arrival_of(call->pinfo) };
    if (payload.captured > 0)
        kafka_decrypt_chunk(direction, call, kafka_position_of(direction, kafka_payload_sequence(&payload)), &chunk);
    if (segment->flags & (TH_FIN | TH_RST))
        kafka_flush_decryption(direction, call, false);
}

void
kafka_flush_decryption(kafka_direction *direction, kafka_call *call, bool is_capture_end)
{
    if (!kafka_holds_records(direction))
        return;

    kafka_connection *connection = direction->connection;
    delivery to = { connection, call };
    const kafka_tls_receiver receiver = receiver_for(&to);
    if (!call->is_releasing)
        kafka_flush_tls_queue(connection->tls_reader, &receiver, is_capture_end);
    kafka_preview_tls(connection->tls_reader, kafka_is_from_client(direction), &receiver);
    update_connection(connection, call->pinfo);
}

/* ------------------------------------------------------------------------------------------------------------ state */

/* If plaintext has had Kafka's messages, any TLS in it was the content of a record. */
bool
kafka_holds_records(const kafka_direction *direction)
{
    const kafka_connection *connection = direction->connection;

    return connection->tls_reader && kafka_holds_tls(connection->tls_reader, kafka_is_from_client(direction)) &&
           (direction->content == KAFKA_CONTENT_TLS || connection->conversation.framing == KAFKA_FRAMING_UNKNOWN);
}

bool
kafka_is_being_decrypted(const kafka_direction *direction)
{
    const kafka_tls_reader *reader = direction->connection->tls_reader;

    return reader && kafka_is_decrypting(reader, kafka_is_from_client(direction));
}

bool
kafka_has_lost_records(const kafka_direction *direction)
{
    const kafka_tls_reader *reader = direction->connection->tls_reader;

    return reader && kafka_has_tls_hole(reader, kafka_is_from_client(direction));
}

bool
kafka_decrypts_alone(const kafka_connection *connection)
{
    return connection->is_decrypted && connection->tls_reader && kafka_has_tls_key(connection->tls_reader, true) &&
           kafka_has_tls_key(connection->tls_reader, false) && kafka_can_take_over(connection->from_client) &&
           kafka_can_take_over(connection->from_broker);
}

void
kafka_free_decryption(kafka_connection *connection)
{
    g_clear_pointer(&connection->tls_reader, kafka_free_tls_reader);
    kafka_free_early_text(connection);
    g_clear_pointer(&connection->from_client->origins, g_array_unref);
    g_clear_pointer(&connection->from_broker->origins, g_array_unref);
}
