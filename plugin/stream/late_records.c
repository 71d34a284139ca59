/* late_records.c
 * Reads the TLS records that are captured after their hole was given up
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "late_records.h"

#include "inner.h"
#include "origins.h"
#include "records/common.h"
#include "tls/reader.h"
#include "wireshark/tls_dissector.h"

struct kafka_late_records {
    kafka_tls_reader *reader; /* a copy of the connection's, as it was at the hole */
    kafka_framer framer;
    GArray *origins; /* for the positions of that framer */
    uint64_t end;
    bool is_past_handshake;
    uint64_t received, passed_over; /* bytes */
    kafka_call *call;               /* the current one */
};

kafka_late_records *
kafka_await_late_records(kafka_direction *direction, uint64_t end)
{
    const kafka_connection *connection = direction->connection;
    bool is_from_client = kafka_is_from_client(direction);
    kafka_tls_reader *reader = connection->tls_reader ? kafka_copy_tls_reader(connection->tls_reader) : NULL;

    if (!reader)
        return NULL;

    kafka_late_records *late = g_new0(kafka_late_records, 1);
    late->reader = reader;
    late->end = end;
    late->is_past_handshake = !connection->opening->hellos || kafka_has_tls_key(reader, is_from_client);
    kafka_framer_init(&late->framer, direction, 0, KAFKA_SEEKING, kafka_desegments || kafka_headers_only);
    return late;
}

void
kafka_free_late_records(kafka_late_records *late)
{
    if (!late)
        return;
    kafka_free_tls_reader(late->reader);
    kafka_framer_clear(&late->framer);
    g_clear_pointer(&late->origins, g_array_unref);
    g_free(late);
}

static void
receive_text(const kafka_tls_piece *text, void *context)
{
    kafka_late_records *late = context;
    uint64_t position = late->framer.position + text->skipped;

    if (!kafka_take_over(late->framer.direction))
        return;
    kafka_add_origin(late->framer.direction, position, text, 0);
    kafka_frame_text(&late->framer, late->call, position, text);
}

static void
decrypt(kafka_late_records *late, uint64_t position, const kafka_chunk *chunk)
{
    kafka_direction *direction = late->framer.direction;
    const kafka_tls_receiver receiver = { .sink = receive_text, .context = late };
    const kafka_tls_piece segment = kafka_piece_of(direction, chunk);
    GArray *of_stream = direction->origins;

    direction->origins = late->origins;
    kafka_read_tls(late->reader, position, &segment, &receiver);
    if (position + chunk->length == late->end) {
        kafka_preview_tls(late->reader, segment.is_from_client, &receiver);
        kafka_framer_flush(&late->framer, late->call, KAFKA_INCOMPLETE_LOST);
    }
    late->origins = direction->origins;
    direction->origins = of_stream;
}

void
kafka_read_late_records(kafka_late_records *late, const kafka_call *call, uint64_t position, const kafka_chunk *chunk)
{
    kafka_direction *direction = late->framer.direction;
    kafka_call without_source = *call;

    if (!direction->is_decrypted_by_plugin && kafka_has_decrypted_record(call->pinfo))
        return; /* Wireshark has waited for these bytes. */
    without_source.source = NULL;
    late->call = &without_source;
    if (direction->connection->is_dissected)
        decrypt(late, position, chunk);
    late->call = NULL;
    late->received += chunk->length;
    if (!late->is_past_handshake)
        return;
    direction->faults.passed_over.bytes -= late->passed_over;
    late->passed_over = late->received - kafka_decrypted_bytes(late->reader, kafka_is_from_client(direction));
    kafka_count_fault(&direction->faults.passed_over, late->passed_over, chunk->arrival);
}
