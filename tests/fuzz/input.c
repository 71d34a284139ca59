/* input.c
 * The input of one run: messages in TCP segments
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "input.h"

#include <string.h>
#include <wireshark.h>
#include <wiretap/wtap.h>

#include "mutate.h"
#include "network.h"
#include "records/common.h"

#define FIRST_PORT 10000
#define PORTS 50000
#define CAPTURE_EVERY 100               /* inputs; a part of a capture takes longer than all others together */
#define LARGEST_SEGMENT 16000
#define MOST_EXCHANGES 3
#define CORRELATION_AT 4                /* in a request */
#define CORRELATION     4                /* bytes of a correlation id, with which a response begins */

/* Of flags, the first byte of an input that says everything itself. */
#define FLAG_AGAIN 0x04
#define FLAG_SERVER_FIRST 0x08
#define FLAG_HEADERS_ONLY 0x10

/* -------------------------------------------------------------------------------------------------------- inputs */

void
fuzz_read_seeds(const char *corpus_path)
{
    g_autofree char *path = g_strconcat(corpus_path, ".seeds/list", NULL);

    fuzz_read_captures(path);
}

void
fuzz_input_init(fuzz_input *input)
{
    memset(input, 0, sizeof *input);
    for (unsigned i = 0; i < 2; i++)
        input->bytes[i] = g_byte_array_new();
}

void
fuzz_input_clear(fuzz_input *input)
{
    fuzz_free_capture_input(input->capture);
    for (unsigned i = 0; i < 2; i++)
        g_byte_array_free(input->bytes[i], TRUE);
}

static bool
one_in(uint64_t *random, unsigned n)
{
    return fuzz_random(random) % n == 0;
}

static GBytes *
any_message(const GArray *corpus, uint64_t *random)
{
    const fuzz_exchange *exchange = &g_array_index(corpus, fuzz_exchange, fuzz_random(random) % corpus->len);

    return one_in(random, 2) ? exchange->request : exchange->response;
}

static GByteArray *
changed(GBytes *original, const GArray *corpus, bool change, uint64_t *random)
{
    GByteArray *message = g_byte_array_new();
    gsize length;
    const uint8_t *bytes = (const uint8_t *)g_bytes_get_data(original, &length);

    g_byte_array_append(message, bytes, (guint)length);
    for (unsigned i = change ? 1 + fuzz_random(random) % 3 : 0; i > 0; i--) {
        const uint8_t *other = (const uint8_t *)g_bytes_get_data(any_message(corpus, random), &length);
        fuzz_mutate(message, other, (uint32_t)length, random);
    }
    return message;
}

/* Appends a message with its size, which is mostly true, and frees it. */
static void
append_framed(GByteArray *out, GByteArray *message, uint64_t *random)
{
    uint32_t size = one_in(random, 24) ? (uint32_t)fuzz_random(random) >> fuzz_random(random) % 32 : message->len;
    const uint8_t prefix[] = { (uint8_t)(size >> 24), (uint8_t)(size >> 16), (uint8_t)(size >> 8), (uint8_t)size };

    g_byte_array_append(out, prefix, sizeof prefix);
    g_byte_array_append(out, message->data, message->len);
    g_byte_array_free(message, TRUE);
}

/* Has the response the request's correlation id? Those of 0.7 and SASL tokens have none. */
static bool
correlated(GBytes *request, GBytes *response)
{
    gsize sent, received;
    const uint8_t *from = (const uint8_t *)g_bytes_get_data(request, &sent);
    const uint8_t *to = (const uint8_t *)g_bytes_get_data(response, &received);

    return sent >= CORRELATION_AT + CORRELATION && received >= CORRELATION &&
           memcmp(from + CORRELATION_AT, to, CORRELATION) == 0;
}

static void
append_exchange(fuzz_input *input, const fuzz_exchange *exchange, const GArray *corpus)
{
    uint64_t *random = &input->random;
    unsigned which = fuzz_random(random) % 4;           /* of the two is changed: the request, the response, both */
    bool pair = correlated(exchange->request, exchange->response);
    GByteArray *request = changed(exchange->request, corpus, which != 0, random);
    GByteArray *response = changed(exchange->response, corpus, which != 1, random);

    if (pair && request->len >= CORRELATION_AT + CORRELATION && response->len >= CORRELATION && !one_in(random, 16))
        memcpy(response->data, request->data + CORRELATION_AT, CORRELATION);
    append_framed(input->bytes[0], request, random);
    append_framed(input->bytes[1], response, random);
}

/* Puts what one side sends, from `at`, into segments. */
static void
append_segments(fuzz_input *input, bool to_server, uint32_t at)
{
    GByteArray *bytes = input->bytes[to_server ? 0 : 1];
    bool pieces = one_in(&input->random, 3);

    while (at < bytes->len && input->count < FUZZ_MOST_SEGMENTS) {
        uint32_t length = MIN(bytes->len - at, LARGEST_SEGMENT);
        if (pieces)
            length = 1 + (uint32_t)(fuzz_random(&input->random) % length);
        if (input->count % 8 > 4)
            pieces = false;
        input->segments[input->count++] = (fuzz_segment){ bytes->data + at, length, .to_server = to_server };
        at += length;
    }
}

static void
cut_last(fuzz_input *input)
{
    fuzz_segment *last = &input->segments[input->count - 1];

    last->cut = (uint32_t)(fuzz_random(&input->random) % last->length);
}

static void
start_input(fuzz_input *input, uint64_t seed, uint64_t number)
{
    input->random = fuzz_seed(seed, number);
    input->count = 0;
    input->ports = (fuzz_ports){ (uint16_t)(FIRST_PORT + number % PORTS), FUZZ_KAFKA_PORT };
    g_clear_pointer(&input->capture, fuzz_free_capture_input);
    for (unsigned i = 0; i < 2; i++)
        g_byte_array_set_size(input->bytes[i], 0);
}

/* A customary port for TLS, a free one, and one that Wireshark assigns to another protocol. */
static uint16_t
other_port(uint64_t *random)
{
    static const uint16_t ports[] = { 9093, 47391, 8080 };

    return ports[fuzz_random(random) % G_N_ELEMENTS(ports)];
}

static void
append_proxy_header(fuzz_input *input, const GArray *corpus)
{
    static const char text[] = "PROXY TCP4 198.51.100.7 10.0.0.2 61000 9092\r\n";
    static const char binary[] = "\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c\xc6\x33\x64\x07\x0a\0\0\x02\xee\x48\x23\x84";
    bool is_text = one_in(&input->random, 2);
    g_autoptr(GBytes) original = g_bytes_new_static(is_text ? text : binary, (is_text ? sizeof text : sizeof binary) - 1);
    g_autoptr(GByteArray) header = changed(original, corpus, one_in(&input->random, 2), &input->random);

    g_byte_array_append(input->bytes[0], header->data, header->len);
}

void
fuzz_make_input(fuzz_input *input, const GArray *corpus, uint64_t seed, uint64_t number)
{
    start_input(input, seed, number);
    if (number % CAPTURE_EVERY == 0) {
        input->capture = fuzz_make_capture_input(input->random);
        return;
    }
    if (one_in(&input->random, 8))
        input->ports.server = other_port(&input->random);
    if (one_in(&input->random, 16))
        append_proxy_header(input, corpus);
    input->first = (fuzz_view)(fuzz_random(&input->random) % VIEWS);
    input->second = (fuzz_view)(fuzz_random(&input->random) % VIEWS);
    input->again = one_in(&input->random, 2);

    for (unsigned i = one_in(&input->random, 4) ? MOST_EXCHANGES : 1; i > 0; i--) {
        unsigned which = (unsigned)(fuzz_random(&input->random) % corpus->len);
        append_exchange(input, &g_array_index(corpus, fuzz_exchange, which), corpus);
    }
    bool server_first = one_in(&input->random, 32);
    append_segments(input, !server_first, 0);
    append_segments(input, server_first, 0);
    if (one_in(&input->random, 12))
        cut_last(input);
    fuzz_number_segments(input);
    if (one_in(&input->random, 2))
        fuzz_disturb_segments(input);
    input->headers_only = one_in(&input->random, 4);
}

void
fuzz_input_of_octets(fuzz_input *input, const uint8_t *bytes, size_t length, uint64_t number)
{
    start_input(input, 0, number);
    if (length < 4)
        return;

    uint32_t split = MIN((uint32_t)bytes[1] << 8 | bytes[2], (uint32_t)length - 3);
    input->first = (fuzz_view)(bytes[0] % VIEWS);
    input->second = VIEW_TREE;
    input->again = bytes[0] & FLAG_AGAIN;
    g_byte_array_append(input->bytes[0], bytes + 3, split);
    g_byte_array_append(input->bytes[1], bytes + 3 + split, (guint)(length - 3 - split));
    append_segments(input, !(bytes[0] & FLAG_SERVER_FIRST), 0);
    append_segments(input, bytes[0] & FLAG_SERVER_FIRST, 0);
    fuzz_number_segments(input);
    input->headers_only = bytes[0] & FLAG_HEADERS_ONLY;
}

const char *
fuzz_run(fuzz_input *input)
{
    kafka_headers_only = input->headers_only && !input->capture;
    if (input->capture)
        return fuzz_run_capture_input(input->capture);
    return fuzz_dissect(input->segments, input->count, input->ports, input->first, input->again, input->second,
                        &input->random);
}

/* ------------------------------------------------------------------------------------------------------- captures */

/* Wireshark does not export its own table. */
static uint32_t
link_type_of(int encap)
{
    switch (encap) {
    case WTAP_ENCAP_ETHERNET:
        return 1;
    case WTAP_ENCAP_WIRESHARK_UPPER_PDU:
        return 252;
    case WTAP_ENCAP_SLL2:
        return 276;
    default:
        return 101; /* raw IP */
    }
}

static void
append_frame(GByteArray *out, const fuzz_frame *frame)
{
    const uint32_t record[] = { (uint32_t)frame->time.secs, (uint32_t)frame->time.nsecs / 1000, frame->captured,
                                frame->length };

    g_byte_array_append(out, (const uint8_t *)record, sizeof record);
    g_byte_array_append(out, frame->bytes, frame->captured);
}

GByteArray *
fuzz_capture_of(const fuzz_input *input)
{
    const GArray *frames = input->capture ? fuzz_frames_of(input->capture) : NULL;
    int encap = frames && frames->len > 0 ? g_array_index(frames, fuzz_frame, 0).encap : WTAP_ENCAP_RAW_IP;
    /* pcap: magic, version 2.4, time zone, accuracy, the longest packet, the link type */
    const uint32_t header[] = { 0xa1b2c3d4, GUINT32_TO_LE(0x00040002), 0, 0, 262144, link_type_of(encap) };
    GByteArray *out = g_byte_array_new(), *packet = g_byte_array_new();

    g_byte_array_append(out, (const uint8_t *)header, sizeof header);
    for (unsigned i = 0; frames && i < frames->len; i++)
        append_frame(out, &g_array_index(frames, fuzz_frame, i));
    for (unsigned i = 0; i < input->count; i++) {
        g_byte_array_set_size(packet, 0);
        fuzz_packet(&input->segments[i], input->ports, packet);
        append_frame(out, &(fuzz_frame){ packet->data, packet->len - input->segments[i].cut, packet->len, encap,
                                         { 0, (int)i * 1000 } });
    }
    g_byte_array_free(packet, TRUE);
    return out;
}
