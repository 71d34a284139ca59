/* preamble.c
 * What a client or a load balancer sends before the payload of a connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "preamble.h"

#include <string.h>

#include <wsutil/inet_addr.h>
#include <wsutil/str_util.h>
#include <wsutil/strtoi.h>

#define PROXY_V1_LONGEST 107 /* bytes of the line, with its end: the PROXY protocol's specification, 2.1 */

/* RFC 1928 and RFC 1929 */
#define SOCKS_LOGIN       1 /* the version of a message with a user and a password */
#define SOCKS_IPV4        1
#define SOCKS_NAME        3
#define SOCKS_IPV6        4
#define SOCKS_MAX_METHODS 16 /* Clients offer up to three. The limit keeps a Kafka request of 100 MB from matching. */

#define SOCKS_NO_LOGIN       0 /* methods */
#define SOCKS_PASSWORD       2
#define SOCKS5_CHOICE_LENGTH 2
#define SOCKS4_ANSWER_LENGTH 8
#define SOCKS4_GRANTED       90

#define IPV4_LENGTH 4
#define IPV6_LENGTH 16

static void
expect_bytes(kafka_cursor *cursor, const char *bytes, size_t count)
{
    for (size_t i = 0; i < count && cursor->match == KAFKA_MATCH; i++)
        kafka_expect(cursor, kafka_take_number(cursor, 1) == (uint8_t)bytes[i]);
}

#define EXPECT_TEXT(cursor, literal) expect_bytes((cursor), (literal), sizeof(literal) - 1)

/* Returns a cursor for the bytes before `end`, and moves past that byte. */
static kafka_cursor
take_text(kafka_cursor *cursor, char end)
{
    uint32_t start = cursor->at;
    uint32_t c = kafka_take_number(cursor, 1);

    while (c != (uint8_t)end && cursor->match == KAFKA_MATCH) {
        kafka_expect(cursor, c >= ' ' || c == '\t' || c == '\r');
        c = kafka_take_number(cursor, 1);
    }
    if (cursor->match != KAFKA_MATCH)
        return (kafka_cursor){ .match = cursor->match };
    return (kafka_cursor){ cursor->bytes + start, cursor->at - 1 - start, 0, KAFKA_MATCH };
}

/* ------------------------------------------------------------------------------------------------------------ PROXY */

static void
read_proxy_v1(kafka_cursor *cursor, kafka_preamble *preamble)
{
    uint32_t start = cursor->at;

    EXPECT_TEXT(cursor, "PROXY ");
    if (cursor->match == KAFKA_MATCH)
        preamble->has_proxy_header = true;
    take_text(cursor, '\n');
    if (cursor->at - start > PROXY_V1_LONGEST)
        cursor->match = KAFKA_MISMATCH;
}

static void
read_proxy_v2(kafka_cursor *cursor, kafka_preamble *preamble)
{
    EXPECT_TEXT(cursor, "\r\n\r\n\0\r\nQUIT\n");
    if (cursor->match == KAFKA_MATCH)
        preamble->has_proxy_header = true;
    kafka_take_bytes(cursor, 2); /* the version, the command and the address family */
    kafka_take_vector(cursor, 2);
}

/* ---------------------------------------------------------------------------------------------------------- tunnels */

static void
set_target_name(kafka_preamble *preamble, kafka_cursor name)
{
    preamble->target_host[0] = '\0';
    if (name.length == 0 || name.length > KAFKA_MAX_TARGET)
        return;
    for (uint32_t i = 0; i < name.length; i++)
        if (!g_ascii_isgraph(name.bytes[i]))
            return;
    memcpy(preamble->target_host, name.bytes, name.length);
    preamble->target_host[name.length] = '\0';
    ascii_strdown_inplace(preamble->target_host);
}

static void
set_target_address(kafka_preamble *preamble, const uint8_t *octets, uint32_t length)
{
    if (octets && length == IPV4_LENGTH)
        ws_inet_ntop4(octets, preamble->target_host, sizeof preamble->target_host);
    else if (octets)
        ws_inet_ntop6(octets, preamble->target_host, sizeof preamble->target_host);
}

/* With SOCKS 4a, an address of the form 0.0.0.x says that a host name follows the user's. */
static void
read_socks4(kafka_cursor *cursor, kafka_preamble *preamble)
{
    EXPECT_TEXT(cursor, "\4\1");
    preamble->target_port = (uint16_t)kafka_take_number(cursor, 2);

    const uint8_t *octets = kafka_take_bytes(cursor, IPV4_LENGTH);
    take_text(cursor, '\0');
    if (octets && memcmp(octets, "\0\0\0", 3) == 0) {
        if (cursor->match == KAFKA_MATCH)
            preamble->has_tunnel = true;

        kafka_cursor name = take_text(cursor, '\0');
        kafka_expect(cursor, name.length > 0);
        set_target_name(preamble, name);
    } else {
        set_target_address(preamble, octets, IPV4_LENGTH);
    }
    if (cursor->match == KAFKA_MATCH)
        preamble->has_tunnel = true;
}

/* A request begins like a greeting that offers only the method 0. But after that greeting, the next byte would be 5. */
static bool
is_at_socks5_request(kafka_cursor ahead)
{
    EXPECT_TEXT(&ahead, "\5\1\0");

    uint32_t type = kafka_take_number(&ahead, 1);
    return type == SOCKS_IPV4 || type == SOCKS_NAME || type == SOCKS_IPV6;
}

static void
read_socks5_greeting(kafka_cursor *cursor, kafka_preamble *preamble)
{
    EXPECT_TEXT(cursor, "\5");

    uint32_t methods = kafka_take_number(cursor, 1);
    kafka_expect(cursor, methods > 0 && methods <= SOCKS_MAX_METHODS);
    kafka_take_bytes(cursor, methods);
    if (cursor->match == KAFKA_MATCH)
        preamble->has_tunnel = true;
    if (kafka_has_more(cursor) && cursor->bytes[cursor->at] == SOCKS_LOGIN) {
        kafka_take_bytes(cursor, 1);
        kafka_take_vector(cursor, 1);
        kafka_take_vector(cursor, 1);
    }
}

/* The capture may lack the greeting. */
static void
read_socks5(kafka_cursor *cursor, kafka_preamble *preamble)
{
    if (!is_at_socks5_request(*cursor))
        read_socks5_greeting(cursor, preamble);
    EXPECT_TEXT(cursor, "\5\1\0");

    uint32_t type = kafka_take_number(cursor, 1);
    if (type == SOCKS_NAME) {
        set_target_name(preamble, kafka_take_vector(cursor, 1));
    } else {
        uint32_t length = type == SOCKS_IPV4 ? IPV4_LENGTH : IPV6_LENGTH;
        kafka_expect(cursor, type == SOCKS_IPV4 || type == SOCKS_IPV6);
        set_target_address(preamble, kafka_take_bytes(cursor, length), length);
    }
    preamble->target_port = (uint16_t)kafka_take_number(cursor, 2);
    if (cursor->match == KAFKA_MATCH)
        preamble->has_tunnel = true;
}

/* The form is host:port or [address]:port. RFC 9110, 9.3.6 */
static void
set_target_authority(kafka_preamble *preamble, kafka_cursor authority)
{
    char *host = preamble->target_host;

    set_target_name(preamble, authority);

    char *colon = strrchr(host, ':');
    if (!colon || colon == host || !ws_strtou16(colon + 1, NULL, &preamble->target_port)) {
        preamble->target_port = 0;
        return;
    }
    *colon = '\0';
    if (host[0] == '[' && colon[-1] == ']') {
        colon[-1] = '\0';
        memmove(host, host + 1, strlen(host));
    }
}

static void
read_connect(kafka_cursor *cursor, kafka_preamble *preamble)
{
    EXPECT_TEXT(cursor, "CONNECT ");
    if (cursor->match == KAFKA_MATCH)
        preamble->has_tunnel = true;
    set_target_authority(preamble, take_text(cursor, ' '));
    EXPECT_TEXT(cursor, "HTTP/1.");
    take_text(cursor, '\n');
    while (take_text(cursor, '\n').length > strlen("\r"))
        continue;
}

/* -------------------------------------------------------------------------------------------------------- all parts */

typedef void (*part_reader)(kafka_cursor *cursor, kafka_preamble *preamble);

static part_reader
reader_for(uint8_t first_byte)
{
    switch (first_byte) {
    case 'P':
        return read_proxy_v1;
    case '\r':
        return read_proxy_v2;
    case 4:
        return read_socks4;
    case 5:
        return read_socks5;
    case 'C':
        return read_connect;
    default:
        return NULL;
    }
}

bool
kafka_may_begin_preamble(uint8_t first_byte)
{
    return reader_for(first_byte) != NULL;
}

void
kafka_read_preamble(const uint8_t *bytes, uint32_t length, kafka_preamble *preamble)
{
    kafka_cursor cursor = { bytes, length, 0, KAFKA_MATCH };

    preamble->length = 0;
    preamble->is_unfinished = preamble->has_proxy_header = preamble->has_tunnel = false;
    preamble->target_port = 0;
    preamble->target_host[0] = '\0';
    while (kafka_has_more(&cursor)) {
        part_reader read = reader_for(bytes[cursor.at]);
        if (!read)
            return;

        kafka_preamble longer = *preamble;
        read(&cursor, &longer);
        if (cursor.match == KAFKA_MISMATCH)
            return;
        if (cursor.match == KAFKA_MATCH) {
            *preamble = longer;
            preamble->length = cursor.at;
        } else {
            preamble->is_unfinished = true;
            preamble->has_proxy_header = longer.has_proxy_header;
            preamble->has_tunnel = longer.has_tunnel;
        }
    }
}

bool
kafka_is_tunnel_answer(const uint8_t *bytes, uint32_t length)
{
    kafka_cursor status = { bytes, length, 0, KAFKA_MATCH };

    if (length == SOCKS5_CHOICE_LENGTH)
        return bytes[0] == 5 && (bytes[1] == SOCKS_NO_LOGIN || bytes[1] == SOCKS_PASSWORD);
    if (length == SOCKS4_ANSWER_LENGTH)
        return bytes[0] == 0 && bytes[1] == SOCKS4_GRANTED;
    EXPECT_TEXT(&status, "HTTP/1.");
    kafka_take_bytes(&status, 1);
    EXPECT_TEXT(&status, " 200 Connect"); /* Most proxies say "Connection established". Any web server says "OK". */
    return status.match == KAFKA_MATCH;
}

uint32_t
kafka_proxy_header_length(const uint8_t *bytes, uint32_t length)
{
    kafka_cursor cursor = { bytes, length, 0, KAFKA_MATCH };
    part_reader read = length > 0 ? reader_for(bytes[0]) : NULL;
    kafka_preamble unused = { 0 };

    if (read != read_proxy_v1 && read != read_proxy_v2)
        return 0;
    read(&cursor, &unused);
    if (cursor.match == KAFKA_PARTIAL_MATCH)
        return length + 1;
    return cursor.match == KAFKA_MATCH ? cursor.at : 0;
}

/* With the ALPN name istio-peer-exchange: MetadataExchangeInitialHeader in Istio's proxy, and a Protobuf message. */
#define ISTIO_MAGIC      0x3D230467
#define MAX_ISTIO_LENGTH (1 << 20)

uint32_t
kafka_inner_preamble_length(const uint8_t *bytes, uint32_t length)
{
    kafka_cursor cursor = { bytes, length, 0, KAFKA_MATCH };

    kafka_expect(&cursor, kafka_take_number(&cursor, 4) == ISTIO_MAGIC);

    uint32_t metadata = kafka_take_number(&cursor, 4);
    if (cursor.match == KAFKA_MATCH)
        return metadata <= MAX_ISTIO_LENGTH ? cursor.at + metadata : 0;

    uint32_t header = kafka_proxy_header_length(bytes, length);
    return header <= length ? header : 0;
}
