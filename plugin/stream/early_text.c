/* early_text.c
 * Holds the plaintext of a connection until it shows that it is Kafka
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "early_text.h"

#include "conversation/apis.h"
#include "conversation/heuristics.h"
#include "inner.h"
#include "opening/opening.h"
#include "opening/preamble.h"
#include "recognition.h"
#include "tls/queue.h"

#define MIN_TELLING_RESPONSE 32 /* bytes, like the next one */
#define MAX_JOINED           65536

typedef struct kafka_early_text {
    kafka_tls_queue pieces;
    GByteArray *joined; /* the client's last pieces, from one on that may begin a request */
} kafka_early_text;

static kafka_direction *
sender_of(const kafka_connection *connection, const kafka_tls_piece *text)
{
    return text->is_from_client ? connection->from_client : connection->from_broker;
}

static bool
is_request(const uint8_t *bytes, uint32_t length, packet_info *pinfo)
{
    tvbuff_t *tvb = tvb_new_real_data(bytes, length, (int)length);
    bool result = kafka_is_request_in_tls(tvb, pinfo);

    tvb_free(tvb);
    return result;
}

static bool
is_whole_response(const kafka_tls_piece *text, packet_info *pinfo)
{
    tvbuff_t *tvb = tvb_new_real_data(text->bytes, text->captured, (int)text->captured);
    bool result = text->captured >= MIN_TELLING_RESPONSE && kafka_end_by_size(tvb, 0) == text->captured &&
                  kafka_could_be_response(tvb, pinfo, 0);

    tvb_free(tvb);
    return result;
}

static bool
awaits_more(const GByteArray *joined)
{
    return joined->len > 0 && joined->len < MAX_JOINED &&
           (joined->len < KAFKA_SIZE_LENGTH || joined->len - KAFKA_SIZE_LENGTH < pntoh32(joined->data));
}

/* Java's producer puts the header of a request into one record, and its batches into others. */
static bool
completes_request(GByteArray *joined, const kafka_tls_piece *text, packet_info *pinfo)
{
    if (awaits_more(joined) && text->skipped == 0) {
        g_byte_array_append(joined, text->bytes, text->captured);
        if (is_request(joined->data, joined->len, pinfo))
            return true;
        if (awaits_more(joined))
            return false;
    }
    g_byte_array_set_size(joined, 0);
    if (text->bytes[0] == 0) /* the first byte of a size below 16 MiB */
        g_byte_array_append(joined, text->bytes, text->captured);
    return false;
}

static bool
shows_kafka(const kafka_connection *connection, packet_info *packet, const kafka_tls_piece *text)
{
    packet_info *pinfo = kafka_view_from(sender_of(connection, text), packet);

    if (!kafka_has_heuristic_in_tls())
        return false;
    if (!text->is_from_client)
        return connection->from_client->segments == 0 && is_whole_response(text, pinfo);
    return is_request(text->bytes, text->captured, pinfo) ||
           completes_request(connection->early_text->joined, text, pinfo);
}

static bool
shows_other_protocol(const kafka_tls_piece *text)
{
    return text->is_from_client && text->is_first && text->bytes[0] != 0 &&
           kafka_inner_preamble_length(text->bytes, text->captured) == 0;
}

static void
hold(kafka_connection *connection, const kafka_tls_piece *text)
{
    if (!connection->early_text) {
        connection->early_text = g_new0(kafka_early_text, 1);
        connection->early_text->joined = g_byte_array_new();
    }
    kafka_enqueue_piece(&connection->early_text->pieces, text);
}

static void
drop_oldest(kafka_connection *connection)
{
    g_autofree kafka_tls_piece *oldest = kafka_dequeue_piece(&connection->early_text->pieces);

    sender_of(connection, oldest)->may_hide_records = true;
}

static void
examine(kafka_connection *connection, const kafka_call *call, const kafka_tls_piece *text)
{
    if (shows_kafka(connection, call->pinfo, text)) {
        connection->is_dissected = true;
        connection->matched_port = connection->from_broker->source_port;
    } else if (shows_other_protocol(text)) {
        kafka_note_other_dissector_in_tls(connection->opening);
        kafka_free_early_text(connection);
    } else {
        while (kafka_is_queue_full(&connection->early_text->pieces))
            drop_oldest(connection);
    }
}

void
kafka_admit_text(kafka_connection *connection, const kafka_call *call, const kafka_tls_piece *text)
{
    bool is_held = !connection->is_dissected || connection->early_text;

    if (!connection->is_dissected && connection->opening->state == KAFKA_OPENING_OTHER)
        return;
    if (is_held)
        hold(connection, text);
    if (!connection->is_dissected)
        examine(connection, call, text);
    if (!connection->is_dissected)
        return;

    connection->conversation.sure_of_server = true; /* The key has shown it. */
    if (!is_held) {
        kafka_receive_decrypted(sender_of(connection, text), call, text);
    } else if (!call->is_releasing) {
        for (kafka_tls_piece *held; (held = kafka_dequeue_piece(&connection->early_text->pieces)); g_free(held))
            kafka_receive_decrypted(sender_of(connection, held), call, held);
        kafka_free_early_text(connection);
    }
}

void
kafka_free_early_text(kafka_connection *connection)
{
    if (!connection->early_text)
        return;
    kafka_clear_queue(&connection->early_text->pieces);
    g_byte_array_unref(connection->early_text->joined);
    g_clear_pointer(&connection->early_text, g_free);
}
