/* decoder.c
 * Finds the key and the number of each record that one side sends, and decrypts it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "decoder.h"

#include "cipher.h"
#include "wireshark/tls_record.h"

/* RFC 8446, 4 */
#define NEW_SESSION_TICKET 4
#define KEY_UPDATE         24
#define MESSAGE_HEADER     4
#define ALERT_LENGTH       2 /* its level and its code: RFC 8446, 6 */

#define MIN_RECORD     22 /* bytes */
#define MAX_KEY_UPDATE 64 /* bytes of its record, with Java's padding */
#define JAVA_PADDING   16 /* zeros in every record. Other senders pad to a multiple of a size, or not at all. */

#define UNSEEN_RECORDS     8 /* such as session tickets, which may pass before a connection is known as Kafka's */
#define UNSEEN_GENERATIONS 512

/*
 * The trials after holes have a budget for the whole capture, which grows with its records, so no input can stall them.
 * It is counted in bytes to decrypt.
 */
#define THOROUGH_FAILURES 8
#define MAX_GENERATIONS   4096
#define FIRST_BUDGET      (UINT64_C(1) << 30)
#define BUDGET_PER_BYTE   16
#define SHARE_OF_RECORD   4
#define FREE_TRIALS       16
#define TRIAL_OVERHEAD    512

static uint64_t budget = FIRST_BUDGET;

/* While a response is shown, its request may be decrypted, so each side has a buffer. It holds no header. */
static uint8_t texts[2][KAFKA_TLS_MAX_LENGTH];

/* ----------------------------------------------------------------------------------------------- the key and number */

void
kafka_reset_tls_effort(void)
{
    budget = FIRST_BUDGET;
}

static void
charge_trial(const kafka_tls_piece *record)
{
    budget -= MIN(budget, record->length + TRIAL_OVERHEAD);
}

static uint64_t
affordable_trials(const kafka_tls_piece *record)
{
    return FREE_TRIALS + budget / SHARE_OF_RECORD / (record->length + TRIAL_OVERHEAD);
}

/* Tries `count` numbers from `first` on. */
static bool
count_up(kafka_tls_decoder *decoder, const kafka_tls_key *key, uint64_t first, uint64_t count,
         const kafka_tls_piece *record)
{
    for (uint64_t i = 0; i < count; i++) {
        charge_trial(record);
        if (kafka_decrypt_record(key, first + i, record, texts[record->is_from_client])) {
            decoder->key = *key;
            decoder->number = first + i;
            return true;
        }
    }
    return false;
}

/* After the first failures, only each record at which their number has doubled gets more than a quick trial. */
static bool
is_thorough(const kafka_tls_decoder *decoder)
{
    return decoder->failures < THOROUGH_FAILURES || (decoder->failures & (decoder->failures - 1)) == 0;
}

static uint64_t
most_records_unread(const kafka_tls_decoder *decoder)
{
    return decoder->failures + decoder->missing_bytes / MIN_RECORD;
}

static uint64_t
numbers_to_try(const kafka_tls_decoder *decoder, const kafka_tls_piece *record)
{
    return is_thorough(decoder) ? MIN(UNSEEN_RECORDS + most_records_unread(decoder), affordable_trials(record)) : 1;
}

/* A side also updates its key when the other one asks for that, so a few bytes may hide many KeyUpdates. */
static uint64_t
generations_to_try(const kafka_tls_decoder *decoder, const kafka_connection_secrets *secrets,
                   const kafka_tls_piece *record)
{
    uint64_t count = 1 + MIN(most_records_unread(decoder), MAX_GENERATIONS);

    if (!decoder->has_key && !secrets->has_hellos)
        count += UNSEEN_GENERATIONS + 2 * (uint64_t)secrets->generation;
    return is_thorough(decoder) ? MIN(count, affordable_trials(record)) : 1;
}

static bool
find_tls13_gcm(kafka_tls_decoder *decoder, const kafka_connection_secrets *secrets, const kafka_tls_piece *record)
{
    uint64_t end = decoder->generation + generations_to_try(decoder, secrets, record);
    kafka_tls_key key;
    uint64_t number;

    for (unsigned generation = decoder->generation; generation < end; generation++) {
        charge_trial(record);
        if (!kafka_key_of_session(secrets->session, record->is_from_client, generation, false, &key))
            return false;
        if (kafka_compute_record_number(&key, record, &number) && count_up(decoder, &key, number, 1, record)) {
            decoder->generation = generation;
            return true;
        }
    }
    return false;
}

/* A tag of Poly1305 does not reveal the number. This allows for one KeyUpdate in a hole. */
static bool
find_tls13_chacha(kafka_tls_decoder *decoder, const kafka_connection_secrets *secrets, const kafka_tls_piece *record)
{
    uint64_t count = numbers_to_try(decoder, record);
    kafka_tls_key key;

    if (!kafka_key_of_session(secrets->session, record->is_from_client, decoder->generation, true, &key))
        return false;
    if (count_up(decoder, &key, decoder->number, count, record))
        return true;
    if (!decoder->has_key)
        return false;
    kafka_key_of_session(secrets->session, record->is_from_client, decoder->generation + 1, true, &key);
    if (!count_up(decoder, &key, 0, count, record))
        return false;
    decoder->generation++;
    return true;
}

static bool
find_tls13(kafka_tls_decoder *decoder, const kafka_connection_secrets *secrets, const kafka_tls_piece *record)
{
    uint16_t suite = secrets->hellos.suite;
    bool is_chacha =
        decoder->has_key ? decoder->key.cipher == KAFKA_CHACHA20_POLY1305 : suite == KAFKA_TLS13_CHACHA20_SUITE;

    if (is_chacha)
        return find_tls13_chacha(decoder, secrets, record);
    if (find_tls13_gcm(decoder, secrets, record))
        return true;
    return !decoder->has_key && secrets->has_hellos && suite == 0 && find_tls13_chacha(decoder, secrets, record);
}

static bool
find_tls12(kafka_tls_decoder *decoder, const kafka_connection_secrets *secrets, const kafka_tls_piece *record)
{
    uint64_t count = numbers_to_try(decoder, record);

    if (decoder->has_key) {
        const kafka_tls_key key = decoder->key;
        return count_up(decoder, &key, kafka_explicit_nonce(record) - decoder->nonce_offset, 1, record) ||
               count_up(decoder, &key, decoder->number, count, record);
    }
    for (kafka_tls_cipher cipher = 0; cipher < KAFKA_TLS_CIPHERS; cipher++) {
        const kafka_tls_key key = kafka_tls12_key(&secrets->master, &secrets->hellos, cipher, record->is_from_client);
        if (count_up(decoder, &key, 1, count, record)) /* The record 0 has the Finished message. */
            return true;
    }
    return false;
}

/* The numbers of the records before and after a hole tell how much of it was plaintext. */
static uint64_t
text_lost_since(const kafka_tls_decoder *before, const kafka_tls_decoder *after)
{
    uint64_t unread = before->missing_bytes + before->failed_bytes;
    uint64_t overhead = (after->number - before->number) * before->overhead;

    if (after->generation != before->generation || overhead == 0 || before->has_odd_padding ||
        overhead + before->previewed > unread)
        return KAFKA_UNKNOWN_LOSS;
    return unread - overhead - before->previewed;
}

/* Decrypts a whole record that does not follow one which was decrypted. */
static bool
resume(kafka_tls_decoder *decoder, const kafka_connection_secrets *secrets, const kafka_tls_piece *record)
{
    const kafka_tls_decoder before = *decoder;

    if (record->length < MIN_RECORD)
        return false;

    bool is_found = secrets->session ? find_tls13(decoder, secrets, record) : find_tls12(decoder, secrets, record);
    if (!is_found)
        return false;
    if (before.has_key) {
        decoder->is_at_start = false;
        decoder->lost_text = MIN(decoder->lost_text + text_lost_since(&before, decoder), KAFKA_UNKNOWN_LOSS);
    } else {
        decoder->is_at_start = decoder->generation == 0 && decoder->number == (decoder->key.is_tls13 ? 0 : 1);
        decoder->has_missed_start = !decoder->is_at_start;
        /* After a hole, the records that have failed may be no more than those of the handshake. */
        if (decoder->has_missed_start && !(secrets->has_hellos && decoder->missing_bytes > 0))
            decoder->passed_over += decoder->failed_bytes;
    }
    if (secrets->session)
        secrets->session->used_generations[record->is_from_client] = decoder->generation;
    decoder->has_key = true;
    decoder->missing_bytes = decoder->failures = decoder->failed_bytes = decoder->previewed = 0;
    return true;
}

/* -------------------------------------------------------------------------------------------------------- plaintext */

static bool
is_next(const kafka_tls_decoder *decoder)
{
    return decoder->has_key && decoder->missing_bytes == 0 && decoder->failures == 0;
}

/* Sets `text` to the bytes of the buffer that have not been previewed. */
static bool
take_text(kafka_tls_decoder *decoder, const kafka_tls_piece *record, uint32_t captured, uint32_t length,
          kafka_tls_piece *text)
{
    uint32_t start = MIN(decoder->previewed, captured);

    if (length == start)
        return false;
    *text = *record;
    text->bytes = texts[record->is_from_client] + start;
    text->captured = captured - start;
    text->length = length - start;
    text->skipped = decoder->lost_text;
    text->is_first = decoder->is_at_start;
    text->is_unverified = !kafka_is_whole(record);
    decoder->lost_text = 0;
    decoder->is_at_start = false;
    return true;
}

static void
update_key(kafka_tls_decoder *decoder, kafka_tls_session *session, bool is_from_client)
{
    decoder->generation++;
    decoder->number = 0;
    kafka_key_of_session(session, is_from_client, decoder->generation, decoder->key.cipher == KAFKA_CHACHA20_POLY1305,
                         &decoder->key);
    session->used_generations[is_from_client] = decoder->generation;
}

/* Reads a whole record that has been decrypted into the buffer. In TLS 1.3, its type and padding follow its content. */
static bool
read_content(kafka_tls_decoder *decoder, const kafka_connection_secrets *secrets, const kafka_tls_piece *record,
             kafka_tls_piece *text)
{
    const uint8_t *content = texts[record->is_from_client];
    uint32_t length = record->length - kafka_ciphertext_offset(&decoder->key) - KAFKA_TLS_TAG_LENGTH;
    uint8_t type = decoder->key.is_tls13 ? 0 : record->bytes[0];
    uint32_t padding = 0;

    while (type == 0 && length > 0) {
        type = content[--length];
        if (type == 0)
            padding++;
    }
    decoder->nonce_offset = kafka_explicit_nonce(record) - decoder->number;
    decoder->number++;
    if (decoder->key.is_tls13 && type == KAFKA_TLS_HANDSHAKE && length > 0 && content[0] == KEY_UPDATE)
        update_key(decoder, secrets->session, record->is_from_client);
    if (type == KAFKA_TLS_ALERT && length == ALERT_LENGTH && !decoder->has_alert) {
        decoder->has_alert = true;
        decoder->alert = content[1];
    }
    if (type != KAFKA_TLS_APPLICATION_DATA)
        return false;
    if (padding != 0 && padding != JAVA_PADDING)
        decoder->has_odd_padding = true;
    if (decoder->overhead != 0 && decoder->overhead != record->length - length)
        decoder->has_odd_padding = true;
    decoder->overhead = record->length - length;
    return take_text(decoder, record, length, length, text);
}

/* The key and the number follow from the previous record. Without the end, only the length tells the type. */
static bool
can_read_beginning(const kafka_tls_decoder *decoder, const kafka_tls_piece *record)
{
    return is_next(decoder) && decoder->overhead != 0 && !decoder->has_odd_padding &&
           record->bytes[0] == KAFKA_TLS_APPLICATION_DATA && record->length > MAX(MAX_KEY_UPDATE, decoder->overhead) &&
           record->captured > kafka_ciphertext_offset(&decoder->key);
}

static uint32_t
captured_text_of(const kafka_tls_decoder *decoder, const kafka_tls_piece *record)
{
    return MIN(record->captured - kafka_ciphertext_offset(&decoder->key), record->length - decoder->overhead);
}

static bool
decrypt_beginning(const kafka_tls_decoder *decoder, const kafka_tls_piece *record)
{
    uint8_t *content = texts[record->is_from_client];

    if (!can_read_beginning(decoder, record) || !kafka_decrypt_record(&decoder->key, decoder->number, record, content))
        return false;

    uint32_t ticket_header = (uint32_t)NEW_SESSION_TICKET << 24 | (record->length - decoder->overhead - MESSAGE_HEADER);
    return captured_text_of(decoder, record) < MESSAGE_HEADER || pntoh32(content) != ticket_header;
}

static bool
decode_beginning(kafka_tls_decoder *decoder, const kafka_tls_piece *record, kafka_tls_piece *text)
{
    if (!decrypt_beginning(decoder, record)) {
        decoder->missing_bytes += record->length;
        return false;
    }

    bool has_text =
        take_text(decoder, record, captured_text_of(decoder, record), record->length - decoder->overhead, text);
    decoder->number++;
    decoder->previewed = 0;
    return has_text;
}

bool
kafka_decode_record(kafka_tls_decoder *decoder, const kafka_connection_secrets *secrets, const kafka_tls_piece *record,
                    kafka_tls_piece *text)
{
    budget += (uint64_t)BUDGET_PER_BYTE * record->captured;
    decoder->missing_bytes += record->skipped;
    if (decoder->has_key && !record->follows_hole) /* A header is damaged. */
        decoder->passed_over += record->skipped;
    if (!kafka_is_whole(record))
        return decode_beginning(decoder, record, text);

    bool is_decrypted =
        is_next(decoder) && kafka_decrypt_record(&decoder->key, decoder->number, record, texts[record->is_from_client]);
    if (!is_decrypted && record->bytes[0] != KAFKA_TLS_APPLICATION_DATA) {
        decoder->passed_over += is_next(decoder) ? record->length : 0; /* Its type may be damaged. */
        decoder->missing_bytes += decoder->has_key ? record->length : 0;
        return false;
    }
    if (!is_decrypted && !resume(decoder, secrets, record)) {
        decoder->failures++;
        if (decoder->has_key && decoder->missing_bytes > 0 && decoder->failures > 1)
            decoder->has_lost_key = true;
        decoder->failed_bytes += record->length;
        decoder->passed_over += decoder->has_key ? record->length : 0;
        return false;
    }

    bool has_text = read_content(decoder, secrets, record, text);
    decoder->decrypted += record->length;
    decoder->previewed = 0;
    return has_text;
}

bool
kafka_can_preview_record(const kafka_tls_decoder *decoder, const kafka_tls_piece *record)
{
    return record->skipped == 0 && can_read_beginning(decoder, record) &&
           captured_text_of(decoder, record) > decoder->previewed;
}

bool
kafka_preview_record(kafka_tls_decoder *decoder, const kafka_tls_piece *record, kafka_tls_piece *text)
{
    if (!kafka_can_preview_record(decoder, record) || !decrypt_beginning(decoder, record))
        return false;

    uint32_t captured = captured_text_of(decoder, record);
    take_text(decoder, record, captured, captured, text);
    decoder->previewed = captured;
    return true;
}
