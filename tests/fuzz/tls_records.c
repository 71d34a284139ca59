/* tls_records.c
 * Gives the record layer valid ciphertext whose segments are lost, cut, reordered, repeated or changed
 *
 *     fuzz-tls SEED COUNT [FIRST]
 *
 * All verified plaintext must have been sent, and must come in order. Unless bytes are changed, each record that is
 * captured whole must be decrypted. If the padding is constant too, the loss before each piece must be exact.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <gcrypt.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "mutate.h"
#include "tls/decoder.h"
#include "tls/reader.h"
#include "tls/search.h"
#include "tls/sessions.h"
#include "tls_sender.h"
#include "wireshark/embedded_secrets.h"
#include "wireshark/tcp_preferences.h"
#include "wireshark/tcp_state.h"

#define MAX_RECORDS    40
#define MAX_CONTENT    16000
#define JAVA_PADDING   16
#define FIRST_POSITION 1000

typedef struct {
    uint32_t start, end;           /* in the stream */
    uint32_t text_start, text_end; /* in the plaintext */
} sent_record;

typedef struct {
    fuzz_tls_sender sender;
    GByteArray *text;
    GArray *records; /* sent_record, of application data */

    uint32_t next;         /* the offset of the next segment */
    uint32_t received_end; /* The reader ignores bytes before it. */
    uint8_t *is_received;  /* for each byte of the stream */
    uint8_t *is_decrypted; /* for each byte of the plaintext */
    uint32_t text_end;     /* of the last piece */
    bool is_placed;        /* That end is exact. */
} side;

static struct {
    uint64_t seed, number, random;
    side sides[2]; /* the broker's first */
    kafka_hellos hellos;
    GString *key_log;
    bool has_given_key_log;
    uint32_t frame;

    kafka_tls_cipher cipher;
    bool is_tls13, has_hellos, has_updates, has_tickets, has_odd_padding, has_changes, has_previews;
    uint32_t padding;
} input;

static uint64_t decrypted_bytes;

static uint32_t
below(uint32_t limit)
{
    return (uint32_t)(fuzz_random(&input.random) % limit);
}

static void
fill(uint8_t *bytes, size_t length)
{
    for (size_t at = 0; at < length; at += sizeof(uint64_t)) {
        uint64_t word = fuzz_random(&input.random);
        memcpy(bytes + at, &word, MIN(sizeof word, length - at));
    }
}

static void
require(bool condition, const char *fault)
{
    if (condition)
        return;
    printf("Input %" PRIu64 " of seed %" PRIu64 ": %s\n", input.number, input.seed, fault);
    exit(1);
}

/* -------------------------------------------------------------------------------------------- in place of Wireshark */

const char *
kafka_key_log_path(void)
{
    return NULL;
}

bool
kafka_find_master_secret(packet_info *pinfo _U_, const uint8_t **master _U_, const uint8_t **server_random _U_)
{
    return false;
}

void
kafka_watch_embedded_secrets(const packet_info *pinfo _U_)
{
}

bool
kafka_has_embedded_secrets(void)
{
    return true;
}

bool
kafka_take_embedded_key_log(const char **text, size_t *length)
{
    if (input.has_given_key_log)
        return false;
    *text = input.key_log->str;
    *length = input.key_log->len;
    input.has_given_key_log = true;
    return true;
}

void
kafka_forget_embedded_secrets(void)
{
}

/* ---------------------------------------------------------------------------------------------------------- sending */

static void
log_hex(const uint8_t *bytes, unsigned length)
{
    g_string_append_c(input.key_log, ' ');
    for (unsigned i = 0; i < length; i++)
        g_string_append_printf(input.key_log, "%02x", bytes[i]);
}

static kafka_tls_secret
new_secret(const char *label)
{
    kafka_tls_secret secret = { .length = input.is_tls13 && input.cipher != KAFKA_AES_256_GCM ? 32 : 48 };

    fill(secret.bytes, secret.length);
    g_string_append(input.key_log, label);
    log_hex(input.hellos.client_random, KAFKA_TLS_RANDOM_LENGTH);
    log_hex(secret.bytes, secret.length);
    g_string_append_c(input.key_log, '\n');
    return secret;
}

static void
choose_session(void)
{
    static const uint16_t suites[2][KAFKA_TLS_CIPHERS] = { { 0xC02F, 0xC030, 0xCCA8 }, { 0x1301, 0x1302, 0x1303 } };
    static const char *const labels[] = { "SERVER_TRAFFIC_SECRET_0", "CLIENT_TRAFFIC_SECRET_0" };

    input.cipher = below(KAFKA_TLS_CIPHERS);
    input.is_tls13 = below(3) > 0;
    input.has_hellos = !input.is_tls13 || input.cipher == KAFKA_CHACHA20_POLY1305 || below(2) == 0;
    input.has_updates = input.is_tls13 && below(2) == 0;
    input.has_tickets = input.is_tls13 && below(4) == 0;
    input.has_odd_padding = input.is_tls13 && below(4) == 0;
    input.padding = below(2) * JAVA_PADDING;
    input.has_changes = below(3) == 0;
    input.has_previews = below(2) == 0;
    input.hellos = (kafka_hellos){ .suite = suites[input.is_tls13][input.cipher], .has_server_hello = true };
    fill(input.hellos.client_random, KAFKA_TLS_RANDOM_LENGTH);
    fill(input.hellos.server_random, KAFKA_TLS_RANDOM_LENGTH);

    const kafka_tls_secret master = input.is_tls13 ? (kafka_tls_secret){ 0 } : new_secret("CLIENT_RANDOM");
    for (unsigned i = 0; i < 2; i++) {
        fuzz_tls_sender *sender = &input.sides[i].sender;
        if (input.is_tls13) {
            sender->secret = new_secret(labels[i]);
            sender->key = kafka_tls13_key(&sender->secret, input.cipher == KAFKA_CHACHA20_POLY1305);
        } else {
            sender->key = kafka_tls12_key(&master, &input.hellos, input.cipher, i == 1);
            sender->number = 1;
        }
        if (!input.has_hellos) {
            for (unsigned updates = below(4); updates > 0; updates--)
                fuzz_use_next_key(sender);
            sender->number = fuzz_random(&input.random) >> (1 + below(63));
        }
    }
}

static void
send_records(side *from)
{
    static const uint8_t key_update[] = { 24, 0, 0, 1, 0 }, ticket[104] = { 4, 0, 0, 100 };
    static uint8_t content[MAX_CONTENT];

    from->sender.stream = g_byte_array_new();
    from->text = g_byte_array_new();
    from->records = g_array_new(false, false, sizeof(sent_record));
    for (unsigned count = 1 + below(MAX_RECORDS); count > 0; count--) {
        uint32_t padding = input.has_odd_padding ? below(40) : input.padding;
        if (input.has_updates && below(8) == 0) {
            fuzz_send_record(&from->sender, KAFKA_TLS_HANDSHAKE, key_update, sizeof key_update, padding);
            fuzz_use_next_key(&from->sender);
        }
        if (input.has_tickets && below(8) == 0)
            fuzz_send_record(&from->sender, KAFKA_TLS_HANDSHAKE, ticket, sizeof ticket, padding);

        uint32_t length = 1 + below(MAX_CONTENT >> below(10));
        sent_record sent = { .start = from->sender.stream->len, .text_start = from->text->len };
        fill(content, length);
        fuzz_send_record(&from->sender, KAFKA_TLS_APPLICATION_DATA, content, length, padding);
        sent.end = from->sender.stream->len;
        sent.text_end = g_byte_array_append(from->text, content, length)->len;
        g_array_append_val(from->records, sent);
    }
    from->is_received = g_malloc0(from->sender.stream->len);
    from->is_decrypted = g_malloc0(from->text->len);
}

/* -------------------------------------------------------------------------------------------------------- receiving */

static bool
is_text_at(const side *from, uint64_t position, const kafka_tls_piece *text)
{
    return position + text->length <= from->text->len &&
           memcmp(from->text->data + position, text->bytes, text->captured) == 0;
}

/* A verified piece ends with its record. It may begin later, after a preview. */
static void
receive_verified(side *from, const kafka_tls_piece *text)
{
    for (unsigned i = 0; i < from->records->len; i++) {
        const sent_record *sent = &g_array_index(from->records, sent_record, i);
        if (sent->text_end >= from->text_end + text->length && sent->text_end - sent->text_start >= text->length &&
            from->is_received[sent->end - 1] && is_text_at(from, sent->text_end - text->length, text)) {
            from->text_end = sent->text_end;
            from->is_placed = text->length >= sizeof(uint64_t); /* Fewer bytes may match by chance. */
            memset(from->is_decrypted + sent->text_end - text->length, true, text->length);
            return;
        }
    }
    require(false, "verified plaintext was not sent, or is out of order");
}

static bool
are_losses_exact(void)
{
    return !input.has_changes && !input.has_tickets && !input.has_odd_padding;
}

static void
receive_text(const kafka_tls_piece *text, void *context _U_)
{
    side *from = &input.sides[text->is_from_client];

    require(text->length > 0 && text->captured <= text->length && text->frame_count > 0, "a piece is inconsistent");
    decrypted_bytes += text->captured;
    if (are_losses_exact() && from->is_placed && text->skipped != KAFKA_UNKNOWN_LOSS) {
        require(is_text_at(from, from->text_end + text->skipped, text), "plaintext is misplaced");
        from->text_end += (uint32_t)text->skipped + text->length;
        memset(from->is_decrypted + from->text_end - text->length, true, text->captured);
    } else if (text->is_unverified) {
        from->is_placed = false;
    } else {
        receive_verified(from, text);
    }
}

static const kafka_tls_receiver receiver = { .sink = receive_text };

/* The copy has exactly the captured bytes, so that a read beyond them is detected. */
static void
deliver(kafka_tls_reader *reader, bool is_from_client, uint32_t offset, uint32_t captured, uint32_t length)
{
    side *from = &input.sides[is_from_client];
    g_autofree uint8_t *bytes = g_memdup2(from->sender.stream->data + offset, captured);
    const kafka_tls_piece segment = { .bytes = bytes,
                                      .captured = captured,
                                      .length = length,
                                      .arrival.frame = ++input.frame,
                                      .is_from_client = is_from_client };

    if (input.has_changes && captured > 0 && below(8) == 0)
        bytes[below(below(2) == 0 ? captured : MIN(captured, KAFKA_TLS_HEADER_LENGTH))] ^= 1u << below(8);
    for (uint32_t at = MAX(offset, from->received_end); at < offset + captured; at++)
        from->is_received[at] = true;
    from->received_end = MAX(from->received_end, offset + length);
    kafka_read_tls(reader, FIRST_POSITION + offset, &segment, &receiver);
}

/* One segment in `rarity` has a fault. */
static void
send_segment(kafka_tls_reader *reader, bool is_from_client, uint32_t max_length, uint32_t rarity)
{
    side *from = &input.sides[is_from_client];
    uint32_t offset = from->next, wanted = 1 + below(max_length);
    uint32_t length = MIN(wanted, from->sender.stream->len - offset);

    from->next += length;
    switch (below(rarity) == 0 ? below(5) : UINT32_MAX) {
    case 0: /* It is lost. */
        break;
    case 1:
        deliver(reader, is_from_client, offset, below(length), length);
        break;
    case 2: /* Its second half comes first. */
        deliver(reader, is_from_client, offset + length / 2, length - length / 2, length - length / 2);
        deliver(reader, is_from_client, offset, length / 2, length / 2);
        break;
    case 3: /* It repeats earlier bytes. */
        offset -= below(MIN(offset, max_length) + 1);
        deliver(reader, is_from_client, offset, from->next - offset, from->next - offset);
        break;
    case 4:
        deliver(reader, is_from_client, offset, length, length);
        if (input.has_previews)
            kafka_preview_tls(reader, is_from_client, &receiver);
        break;
    default:
        deliver(reader, is_from_client, offset, length, length);
    }
}

/* Ciphertext that looks like a header may hide the records after a hole. */
static bool
has_false_header(const GByteArray *stream)
{
    for (uint32_t at = 0, next = 0; at < stream->len; at++) {
        kafka_tls_record record = kafka_tls_record_at(stream->data + at, stream->len - at);
        if (record.type != KAFKA_TLS_NO_RECORD && at != next)
            return true;
        next += record.length;
    }
    return false;
}

/* A preview may have had all of a record's plaintext. Counting ChaCha20's numbers allows for one KeyUpdate in a hole.
 */
static void
check_completeness(const side *from)
{
    if (input.has_changes || input.has_previews || (input.has_updates && input.cipher == KAFKA_CHACHA20_POLY1305) ||
        has_false_header(from->sender.stream))
        return;
    for (unsigned i = 0; i < from->records->len; i++) {
        const sent_record *sent = &g_array_index(from->records, sent_record, i);
        if (!memchr(from->is_received + sent->start, false, sent->end - sent->start))
            require(from->is_decrypted[sent->text_end - 1] || sent->text_end - sent->text_start < sizeof(uint64_t),
                    "a whole record is not decrypted");
    }
}

static bool
has_more(const side *from)
{
    return from->next < from->sender.stream->len;
}

static void
run_input(void)
{
    input.key_log = g_string_new(NULL);
    choose_session();
    send_records(&input.sides[0]);
    send_records(&input.sides[1]);

    kafka_tls_reader *reader = kafka_new_tls_reader();
    kafka_set_tls_hellos(reader, input.has_hellos ? &input.hellos : NULL);
    uint32_t max_length = 20000 >> below(8), rarity = 2u << below(6);
    if (input.has_hellos) { /* The handshake has shown where each side begins. */
        deliver(reader, false, 0, 0, 0);
        deliver(reader, true, 0, 0, 0);
    }
    while (has_more(&input.sides[0]) || has_more(&input.sides[1])) {
        bool is_from_client = below(2) == 0;
        if (has_more(&input.sides[is_from_client]))
            send_segment(reader, is_from_client, max_length, rarity);
    }
    kafka_flush_tls_queue(reader, &receiver, true);
    require(kafka_obstacle_of_reader(reader) < KAFKA_TLS_OBSTACLES, "the obstacle is unknown");
    for (unsigned i = 0; i < 2; i++) {
        side *from = &input.sides[i];
        check_completeness(from);
        g_byte_array_unref(from->sender.stream);
        g_byte_array_unref(from->text);
        g_array_unref(from->records);
        g_free(from->is_received);
        g_free(from->is_decrypted);
    }
    kafka_free_tls_reader(reader);
    kafka_forget_found_keys();
    kafka_forget_tls_sessions();
    kafka_reset_tls_effort();
    g_string_free(input.key_log, true);
}

int
main(int count, char **arguments)
{
    if (count < 3)
        return 2;

    uint64_t seed = g_ascii_strtoull(arguments[1], NULL, 10), inputs = g_ascii_strtoull(arguments[2], NULL, 10);
    uint64_t first = count > 3 ? g_ascii_strtoull(arguments[3], NULL, 10) : 0;
    gcry_check_version(NULL);
    for (uint64_t number = first; number < first + inputs; number++) {
        memset(&input, 0, sizeof input);
        input.seed = seed;
        input.number = number;
        input.random = fuzz_seed(seed, number);
        run_input();
    }
    printf("%" PRIu64 " inputs of seed %" PRIu64 ", with %" PRIu64 " decrypted bytes\n", inputs, seed, decrypted_bytes);
    return 0;
}
