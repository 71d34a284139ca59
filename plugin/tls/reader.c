/* reader.c
 * Turns the TCP payload of a TLS connection into plaintext, from any record on and across holes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "reader.h"

#include "cipher.h"
#include "decoder.h"
#include "master_search.h"
#include "search.h"
#include "splitter.h"
#include "wireshark/tls_record.h"
#include "wireshark/tls_dissector.h"

typedef struct {
    kafka_tls_splitter splitter;
    kafka_tls_decoder decoder;
    uint64_t dropped; /* bytes that have passed before the secrets were known */
    uint64_t records; /* with application data, before the secrets were known */
    uint64_t nonce;   /* what would be the explicit nonce of its last record */
} side;

struct kafka_tls_reader {
    side sides[2]; /* the broker's first */
    kafka_hellos *hellos;
    kafka_connection_secrets secrets;
    bool has_secrets;
    kafka_key_search search;
    kafka_tls_queue waiting;
    bool has_given_up; /* Records no longer wait. */
    bool is_replaying; /* They are leaving the queue. */
    bool has_counted_nonces;
    kafka_tls_obstacle cause_of_drops;
};

typedef struct {
    kafka_tls_reader *reader;
    const kafka_tls_receiver *receiver;
} reading;

kafka_tls_reader *
kafka_new_tls_reader(void)
{
    return g_new0(kafka_tls_reader, 1);
}

void
kafka_set_tls_hellos(kafka_tls_reader *reader, kafka_hellos *hellos)
{
    if (!reader->has_secrets)
        reader->hellos = hellos;
}

kafka_tls_reader *
kafka_copy_tls_reader(const kafka_tls_reader *reader)
{
    if (!reader->has_secrets || reader->is_replaying)
        return NULL;

    kafka_tls_reader *copy = kafka_new_tls_reader();
    copy->secrets = reader->secrets;
    copy->has_secrets = true;
    for (unsigned i = 0; i < 2; i++) {
        uint64_t end = reader->sides[i].splitter.record_end;
        copy->sides[i].splitter = (kafka_tls_splitter){ .end = end, .record_end = end, .is_aligned = true };
        copy->sides[i].decoder = reader->sides[i].decoder;
        copy->sides[i].decoder.decrypted = 0;
    }
    return copy;
}

void
kafka_free_tls_reader(kafka_tls_reader *reader)
{
    if (!reader)
        return;
    kafka_clear_splitter(&reader->sides[0].splitter);
    kafka_clear_splitter(&reader->sides[1].splitter);
    kafka_clear_queue(&reader->waiting);
    kafka_end_search(&reader->search);
    g_free(reader);
}

/* ---------------------------------------------------------------------------------------------------------- secrets */

/* Wireshark also gets a master secret from a session ticket, a pre-shared key or an RSA key. */
static bool
find_master(kafka_connection_secrets *secrets, const kafka_tls_session *session, packet_info *pinfo)
{
    const uint8_t *master = NULL, *server_random = NULL;

    if (pinfo && kafka_find_master_secret(pinfo, &master, &server_random)) {
        secrets->master.length = KAFKA_TLS_MAX_SECRET;
        memcpy(secrets->master.bytes, master, KAFKA_TLS_MAX_SECRET);
        memcpy(secrets->hellos.server_random, server_random, KAFKA_TLS_RANDOM_LENGTH);
    }
    if (session && session->master && (master || secrets->hellos.has_server_hello))
        secrets->master = *session->master;
    return secrets->master.length > 0;
}

/* The two secrets of TLS 1.3 may be logged one after the other, so one of them is enough only at the last attempt. */
static bool
look_up_secrets(kafka_tls_reader *reader, packet_info *pinfo, bool is_last_attempt)
{
    kafka_tls_session *session = kafka_session_of(reader->hellos);
    unsigned sides = 0;

    for (unsigned i = 0; session && i < array_length(session->generations); i++)
        if (session->generations[i])
            sides++;
    reader->secrets = (kafka_connection_secrets){ .hellos = *reader->hellos, .has_hellos = true };
    if (sides == 0)
        return find_master(&reader->secrets, session, pinfo);
    reader->secrets.session = session;
    return sides == 2 || is_last_attempt;
}

/* In TLS 1.3 these bytes are ciphertext, so they count up only in TLS 1.2. */
static void
compare_nonces(kafka_tls_reader *reader, const kafka_tls_piece *record)
{
    side *sender = &reader->sides[record->is_from_client];

    if (record->length < KAFKA_TLS_HEADER_LENGTH + KAFKA_TLS_TAG_LENGTH)
        return;
    if (sender->nonce != 0 && kafka_explicit_nonce(record) == sender->nonce + 1)
        reader->has_counted_nonces = true;
    sender->nonce = kafka_explicit_nonce(record);
}

static bool
find_secrets(kafka_tls_reader *reader, const kafka_tls_piece *record, packet_info *pinfo)
{
    uint64_t earlier = reader->sides[record->is_from_client].records - 1;

    if (reader->hellos)
        return look_up_secrets(reader, pinfo, reader->has_given_up) ||
               (kafka_search_master(reader->hellos, record, earlier) && look_up_secrets(reader, pinfo, true));
    if (!kafka_is_whole(record))
        return false;
    compare_nonces(reader, record);
    return !reader->has_counted_nonces && kafka_search_with_record(&reader->search, record);
}

static bool
find_secrets_at_last(kafka_tls_reader *reader, packet_info *pinfo, bool is_capture_end)
{
    if (reader->hellos)
        return look_up_secrets(reader, pinfo, true);

    kafka_urgency urgency = kafka_is_queue_full(&reader->waiting) ? KAFKA_QUEUE_IS_FULL : KAFKA_CAN_WAIT;
    return !reader->has_counted_nonces &&
           kafka_finish_search(&reader->search, &reader->waiting, is_capture_end ? KAFKA_CAPTURE_ENDS : urgency);
}

/* ---------------------------------------------------------------------------------------------------------- records */

static void
decode(kafka_tls_reader *reader, const kafka_tls_piece *record, const kafka_tls_receiver *receiver)
{
    kafka_tls_piece text;

    if (kafka_decode_record(&reader->sides[record->is_from_client].decoder, &reader->secrets, record, &text))
        receiver->sink(&text, receiver->context);
}

static void
use_secrets(kafka_tls_reader *reader, const kafka_tls_receiver *receiver)
{
    reader->has_secrets = true;
    if (!reader->hellos) {
        reader->secrets.session = reader->search.session;
        reader->secrets.generation = reader->search.generation;
    }
    if (reader->secrets.session)
        reader->secrets.session->is_taken = true;
    if (reader->has_given_up)
        reader->cause_of_drops =
            reader->hellos || reader->search.is_newer ? KAFKA_TLS_LATE_KEYS : KAFKA_TLS_SEARCH_LIMIT;

    reader->is_replaying = true;
    for (kafka_tls_piece *record; (record = kafka_dequeue_piece(&reader->waiting)); g_free(record))
        decode(reader, record, receiver);
    reader->is_replaying = false;
}

static void
drop(kafka_tls_reader *reader, const kafka_tls_piece *record)
{
    side *sender = &reader->sides[record->is_from_client];

    sender->dropped += record->captured;
    sender->decoder.missing_bytes += record->skipped + record->length;
}

static void
give_up_waiting(kafka_tls_reader *reader)
{
    reader->has_given_up = true;
    kafka_end_search(&reader->search);
    for (kafka_tls_piece *record; (record = kafka_dequeue_piece(&reader->waiting)); g_free(record))
        drop(reader, record);
}

static void
await_secrets(kafka_tls_reader *reader, const kafka_tls_piece *record, const kafka_tls_receiver *receiver)
{
    reader->sides[record->is_from_client].records++;
    if (!receiver->is_nested && find_secrets(reader, record, receiver->pinfo)) {
        kafka_enqueue_piece(&reader->waiting, record);
        use_secrets(reader, receiver);
        return;
    }
    if (reader->has_given_up) {
        drop(reader, record);
        return;
    }
    kafka_enqueue_piece(&reader->waiting, record);
    if (receiver->is_nested)
        return;

    bool is_hopeless = !reader->hellos && (reader->has_counted_nonces || !kafka_is_search_pending(&reader->search));
    if (is_hopeless)
        give_up_waiting(reader);
    else if (kafka_is_queue_full(&reader->waiting))
        kafka_flush_tls_queue(reader, receiver, false);
}

static void
receive_record(const kafka_tls_piece *record, void *context)
{
    const reading *current = context;
    kafka_tls_reader *reader = current->reader;

    if (reader->is_replaying)
        kafka_enqueue_piece(&reader->waiting, record);
    else if (reader->has_secrets)
        decode(reader, record, current->receiver);
    else if (record->bytes[0] == KAFKA_TLS_APPLICATION_DATA)
        await_secrets(reader, record, current->receiver);
}

void
kafka_read_tls(kafka_tls_reader *reader, uint64_t position, const kafka_tls_piece *segment,
               const kafka_tls_receiver *receiver)
{
    reading current = { reader, receiver };

    if (!kafka_has_other_cipher(reader->hellos))
        kafka_split_records(&reader->sides[segment->is_from_client].splitter, position, segment, receive_record,
                            &current);
}

void
kafka_flush_tls_queue(kafka_tls_reader *reader, const kafka_tls_receiver *receiver, bool is_capture_end)
{
    if (reader->has_secrets || reader->waiting.pieces.length == 0)
        return;
    if (find_secrets_at_last(reader, receiver->pinfo, is_capture_end))
        use_secrets(reader, receiver);
    else if (!reader->search.is_paused)
        give_up_waiting(reader);
}

void
kafka_preview_tls(kafka_tls_reader *reader, bool is_from_client, const kafka_tls_receiver *receiver)
{
    side *sender = &reader->sides[is_from_client];
    kafka_tls_piece record, text;

    if (reader->is_replaying || !kafka_unfinished_record(&sender->splitter, &record))
        return;
    record.is_from_client = is_from_client;
    if (kafka_preview_record(&sender->decoder, &record, &text))
        receiver->sink(&text, receiver->context);
}

/* ------------------------------------------------------------------------------------------------------------ state */

bool
kafka_holds_tls(const kafka_tls_reader *reader, bool is_from_client)
{
    const side *sender = &reader->sides[is_from_client];
    kafka_tls_piece record;

    return reader->waiting.pieces.length > 0 ||
           (kafka_unfinished_record(&sender->splitter, &record) && kafka_can_preview_record(&sender->decoder, &record));
}

bool
kafka_has_tls_key(const kafka_tls_reader *reader, bool is_from_client)
{
    return reader->sides[is_from_client].decoder.has_key;
}

bool
kafka_is_decrypting(const kafka_tls_reader *reader, bool is_from_client)
{
    const kafka_tls_decoder *decoder = &reader->sides[is_from_client].decoder;

    return decoder->has_key || (decoder->failures == 0 && kafka_has_tls_key(reader, !is_from_client));
}

bool
kafka_has_tls_hole(const kafka_tls_reader *reader, bool is_from_client)
{
    const side *sender = &reader->sides[is_from_client];

    return sender->decoder.has_key && (sender->splitter.has_hole || sender->decoder.missing_bytes > 0);
}

uint64_t
kafka_decrypted_bytes(const kafka_tls_reader *reader, bool is_from_client)
{
    return reader->sides[is_from_client].decoder.decrypted;
}

/* A client sends only application data after its handshake. The broker's first records may be session tickets. */
static bool
has_dropped_text(const kafka_tls_reader *reader)
{
    const side *broker = &reader->sides[0], *client = &reader->sides[1];

    return client->decoder.has_missed_start || (!reader->hellos && broker->decoder.has_missed_start);
}

uint64_t
kafka_take_passed_over(kafka_tls_reader *reader, bool is_from_client)
{
    side *sender = &reader->sides[is_from_client];
    uint64_t bytes = sender->decoder.passed_over;

    sender->decoder.passed_over = 0;
    if (has_dropped_text(reader)) {
        bytes += sender->dropped;
        sender->dropped = 0;
    }
    return bytes;
}

void
kafka_note_unread_start(kafka_tls_reader *reader, bool is_from_client, uint64_t bytes, kafka_tls_obstacle cause)
{
    reader->sides[is_from_client].dropped += bytes;
    reader->sides[is_from_client].decoder.missing_bytes += bytes;
    reader->cause_of_drops = cause;
}

int
kafka_decrypted_alert(const kafka_tls_reader *reader)
{
    const kafka_tls_decoder *broker = &reader->sides[0].decoder;

    return broker->has_alert ? broker->alert : -1;
}

static kafka_tls_obstacle
obstacle_with_secrets(const kafka_tls_reader *reader)
{
    const kafka_tls_decoder *broker = &reader->sides[0].decoder, *client = &reader->sides[1].decoder;

    if (reader->cause_of_drops != KAFKA_TLS_NO_KEYS && has_dropped_text(reader))
        return reader->cause_of_drops;
    if (reader->sides[0].dropped + reader->sides[1].dropped > 0 && broker->failures + client->failures == 0 &&
        !broker->has_key && !client->has_key)
        return KAFKA_TLS_LATE_KEYS;
    for (unsigned i = 0; i < 2; i++) {
        const kafka_tls_decoder *decoder = &reader->sides[i].decoder;
        /* With holes, the records that have failed may be no more than those of the handshake. */
        unsigned excused = decoder->missing_bytes > 0 && reader->hellos ? KAFKA_TLS_HANDSHAKE_RECORDS : 0;
        if (!decoder->has_key && decoder->failures > excused)
            return KAFKA_TLS_WRONG_KEYS;
    }
    if (broker->has_lost_key || client->has_lost_key)
        return KAFKA_TLS_LOST_KEY;
    return KAFKA_TLS_BROKEN_RECORDS;
}

static bool
has_only_tls12_sessions(void)
{
    return kafka_tls13_sessions()->len == 0 && kafka_has_tls12_sessions();
}

kafka_tls_obstacle
kafka_obstacle_without_session(const kafka_hellos *hellos)
{
    if (!hellos->has_server_hello && has_only_tls12_sessions())
        return KAFKA_TLS_NEEDS_HELLOS;
    if (hellos->has_hit_limit)
        return KAFKA_TLS_SEARCH_LIMIT;
    if (kafka_has_other_cipher(hellos) && kafka_may_have_unnamed_session(hellos))
        return KAFKA_TLS_UNNAMED_SESSION;
    return KAFKA_TLS_NOT_LOGGED;
}

static kafka_tls_obstacle
obstacle_with_hellos(const kafka_tls_reader *reader)
{
    const kafka_tls_session *session = kafka_session_of(reader->hellos);

    if (!session)
        return kafka_obstacle_without_session(reader->hellos);
    if (kafka_has_other_cipher(reader->hellos))
        return KAFKA_TLS_NEEDS_ORDER;
    if (session->master)
        return reader->hellos->has_server_hello ? KAFKA_TLS_LATE_KEYS : KAFKA_TLS_NEEDS_HELLOS;
    if (!session->generations[0] || !session->generations[1])
        return KAFKA_TLS_WRONG_KEYS;
    return reader->has_given_up || reader->waiting.pieces.length > 0 ? KAFKA_TLS_LATE_KEYS : KAFKA_TLS_BROKEN_RECORDS;
}

kafka_tls_obstacle
kafka_obstacle_of_reader(const kafka_tls_reader *reader)
{
    if (reader->has_secrets)
        return obstacle_with_secrets(reader);
    if (!kafka_has_tls_secrets())
        return KAFKA_TLS_NO_KEYS;
    if (reader->hellos)
        return obstacle_with_hellos(reader);
    if (reader->has_counted_nonces || has_only_tls12_sessions())
        return KAFKA_TLS_NEEDS_HELLOS;
    if (reader->search.has_hit_limit)
        return KAFKA_TLS_SEARCH_LIMIT;
    return reader->search.records > 0 ? KAFKA_TLS_NO_KEY_FITS : KAFKA_TLS_BROKEN_RECORDS;
}
