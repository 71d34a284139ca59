/* tls_recognition.c
 * Recognizes Kafka in TLS on any port, if Wireshark's TLS dissector has not decrypted it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tls_recognition.h"

#include "ciphertext.h"
#include "claims.h"
#include "conversation/connection_table.h"
#include "opening/opening.h"
#include "recognition.h"
#include "tls/master_search.h"
#include "tls/reader.h"
#include "tls/search.h"
#include "tls/sessions.h"
#include "wireshark/tls_record.h"

#define MAX_TRIED_SEGMENTS 32

typedef struct {
    packet_info *pinfo;
    bool has_request;
} trial;

static void
look_for_request(const kafka_tls_piece *text, void *context)
{
    trial *result = context;
    tvbuff_t *tvb = tvb_new_real_data(text->bytes, text->captured, (int)text->length);

    if (kafka_is_request_in_tls(tvb, result->pinfo))
        result->has_request = true;
    tvb_free(tvb);
}

static bool
has_request(packet_info *pinfo, const kafka_tcp_segment *segment, kafka_hellos *hellos)
{
    trial result = { pinfo, false };
    const kafka_tls_receiver receiver = { .sink = look_for_request, .context = &result };
    const kafka_tls_piece bytes = {
        .bytes = segment->payload, .captured = segment->captured, .length = segment->length, .is_from_client = true
    };
    kafka_tls_reader *reader = kafka_new_tls_reader();

    kafka_set_tls_hellos(reader, hellos);
    kafka_read_tls(reader, 1, &bytes, &receiver);
    kafka_flush_tls_queue(reader, &receiver, false);
    kafka_free_tls_reader(reader);
    return result.has_request;
}

static bool
may_look_inside(const packet_info *pinfo, const kafka_opening *opening)
{
    return kafka_may_look_for_kafka(pinfo, opening) && kafka_has_heuristic_in_tls() &&
           !dissector_is_uint_changed(find_dissector_table("tls.port"), pinfo->destport);
}

kafka_direction *
kafka_recognize_tls_segment(packet_info *pinfo, const kafka_tcp_segment *segment, kafka_opening *opening)
{
    kafka_hellos *hellos = opening->hellos;

    if (!kafka_may_have_tls_secrets(pinfo) || opening->state != KAFKA_OPENING_TLS)
        return NULL;
    if (kafka_direction_index(pinfo) != opening->client || hellos->tried_segments == MAX_TRIED_SEGMENTS)
        return NULL;
    if (kafka_tls_record_at(segment->payload, segment->captured).type != KAFKA_TLS_APPLICATION_DATA ||
        !(kafka_session_of(hellos) || kafka_may_have_unnamed_session(hellos)))
        return NULL;
    hellos->tried_segments++;
    if (!may_look_inside(pinfo, opening) || !has_request(pinfo, segment, hellos))
        return NULL;
    pinfo->match_uint = pinfo->destport;

    kafka_direction *direction = kafka_direction_of(pinfo);
    kafka_set_server(&direction->connection->conversation, pinfo, true);
    kafka_set_encrypted(direction);
    return direction;
}

bool
kafka_has_key_of_other_leg(packet_info *pinfo, const kafka_tcp_segment *segment, bool *is_from_client)
{
    kafka_tls_record header = kafka_tls_record_at(segment->payload, segment->captured);

    if (header.type != KAFKA_TLS_APPLICATION_DATA || header.length > segment->captured)
        return false;

    kafka_opening *opening = kafka_read_opening(pinfo, segment);
    if (!opening || opening->hellos || !kafka_may_look_for_kafka(pinfo, opening))
        return false;

    const kafka_tls_piece record = { .bytes = segment->payload, .captured = header.length, .length = header.length };
    return kafka_has_found_key(&record, opening->tried_sessions, is_from_client);
}
