/* binary_json.c
 * Converts MessagePack and CBOR (RFC 8949) to JSON
 *
 * The trees of Wireshark's dissectors cannot serve for this. In 4.0, that of MessagePack shows -5 as 251 and 1e-9 as 0,
 * and ends without a word at 200, at binary data, and at an array of 16 elements. Each series has other faults, which
 * the conversion notes on its way.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "binary_json.h"

#include <float.h>
#include <math.h>
#include <wsutil/sign_ext.h>

#include "types/json_line.h"
#include "types/text.h"
#include "wireshark/compat.h"
#include "wireshark/needs.h"

#define MAX_DEPTH          64
#define INDEFINITE         UINT64_MAX /* in place of a count: up to CBOR_BREAK */
#define CBOR_BREAK         0xff
#define CBOR_SELF_DESCRIBE 55799

#define IS_BEFORE_4_4 (KAFKA_WIRESHARK < 404)
#define IS_BEFORE_4_6 (KAFKA_WIRESHARK < 406)

#define MAX_SAFE_BINARY   64 /* bytes: for longer binary data in MessagePack, Wireshark 4.6 reads beyond a buffer */
#define MAX_CHUNKS_DEPTH  8  /* Wireshark 4.0 refuses the chunks of a CBOR string that is nested more deeply */
#define MAX_MSGPACK_DEPTH 32 /* of arrays and maps, in those releases that have the expert info msgpack.too_deep */

enum {
    CBOR_UNSIGNED,
    CBOR_NEGATIVE,
    CBOR_BYTES,
    CBOR_TEXT,
    CBOR_ARRAY,
    CBOR_MAP,
    CBOR_TAG,
    CBOR_SIMPLE
};

typedef struct parser {
    const uint8_t *start, *at, *end;
    const uint8_t *item; /* the first byte of the last item that was begun */
    wmem_strbuf_t *json;
    void (*read)(struct parser *p);
    const char *problem;
    unsigned depth, keys; /* the values and the keys of maps that are open */
    kafka_misreading misreading;
} parser;

/* ---------------------------------------------------------------------------------------------------------- numbers */

static double
real_of(uint64_t bits, unsigned size)
{
    unsigned exponent = bits >> 10 & 0x1f, fraction = bits & 0x3ff;
    union {
        uint32_t bits;
        float real;
    } single = { (uint32_t)bits };
    union {
        uint64_t bits;
        double real;
    } wide = { bits };

    if (size > 2)
        return size == 4 ? single.real : wide.real;
    if (exponent == 0x1f)
        wide.real = fraction ? NAN : INFINITY;
    else
        wide.real = (exponent ? 1024.0 + fraction : 2.0 * fraction) * (1U << exponent) / (1U << 25);
    return bits & 0x8000 ? -wide.real : wide.real;
}

static double
append_real(wmem_strbuf_t *json, double real, bool is_float)
{
    char text[G_ASCII_DTOSTR_BUF_SIZE], format[16];
    double written;

    if (!isfinite(real)) {
        kafka_append_json_string(json, isnan(real) ? "NaN" : real > 0 ? "Infinity" : "-Infinity");
        return real;
    }
    /* %g drops trailing zeros, so only a subnormal number needs a search below the precision of its type. */
    int digits = ABS(real) < (is_float ? FLT_MIN : DBL_MIN) ? 1 : is_float ? FLT_DIG : DBL_DIG;
    do {
        snprintf(format, sizeof format, "%%.%dg", digits);
        written = g_ascii_strtod(g_ascii_formatd(text, sizeof text, format, real), NULL);
    } while ((is_float ? (float)written != (float)real : written != real) && ++digits <= DBL_DIG + 2);
    wmem_strbuf_append_printf(json, "%s%s", text, strpbrk(text, ".e") ? "" : ".0");
    return written;
}

double
kafka_append_ieee754(wmem_strbuf_t *json, uint64_t bits, unsigned size)
{
    return append_real(json, real_of(bits, size), size == 4);
}

/* ------------------------------------------------------------------------------------------- what both formats have */

static void
fail(parser *p, const char *problem)
{
    p->problem = p->problem ? p->problem : problem;
    p->at = p->end;
}

/* Wireshark's dissector would complain about the current item, or lose its way there. */
static void
stop_wireshark_if(parser *p, bool condition)
{
    p->misreading.is_misread |= condition;
    if (condition)
        p->misreading.readable = MIN(p->misreading.readable, (uint32_t)(p->item - p->start));
}

/* NULL if there are not so many bytes. */
static const uint8_t *
take_bytes(parser *p, uint64_t length)
{
    if (length > (uint64_t)(p->end - p->at)) {
        fail(p, "it is incomplete");
        return NULL;
    }
    p->at += length;
    return p->at - length;
}

static uint64_t
take_number(parser *p, unsigned size)
{
    const uint8_t *bytes = take_bytes(p, size);
    uint64_t number = 0;

    for (unsigned i = 0; bytes && i < size; i++)
        number = number << 8 | bytes[i];
    return number;
}

static bool
take_break(parser *p)
{
    return p->at < p->end && *p->at == CBOR_BREAK && take_bytes(p, 1);
}

static void
append_binary(wmem_strbuf_t *json, const uint8_t *bytes, size_t length)
{
    bool is_marked = kafka_statistic_needs(KAFKA_NEEDS_COMPARABLE_VALUES);

    if (is_marked)
        wmem_strbuf_append(json, "{\"bytes\":");
    kafka_append_base64(json, bytes, length);
    if (is_marked)
        wmem_strbuf_append_c(json, '}');
}

static void
append_string(parser *p, const uint8_t *bytes, uint64_t length, bool is_text)
{
    if (p->problem)
        return;
    stop_wireshark_if(p, is_text && memchr(bytes, '\0', (size_t)length));
    if (!is_text)
        append_binary(p->json, bytes, (size_t)length);
    else if (kafka_is_utf8(bytes, (size_t)length))
        kafka_append_quoted(p->json, bytes, (size_t)length, SIZE_MAX);
    else
        fail(p, "a string is not UTF-8");
}

static void
read_value(parser *p)
{
    p->item = p->at;
    if (++p->depth > MAX_DEPTH)
        fail(p, "it is nested too deeply");
    else
        p->read(p);
    p->depth--;
}

static void
read_key(parser *p)
{
    size_t start = wmem_strbuf_get_len(p->json);

    if (++p->keys > 2) /* each level would double the backslashes */
        fail(p, "its keys are nested too deeply");
    read_value(p);
    p->keys--;
    if (!p->problem && wmem_strbuf_get_str(p->json)[start] != '"') {
        const char *text = wmem_strbuf_get_str(p->json) + start;
        bool is_marked = kafka_statistic_needs(KAFKA_NEEDS_COMPARABLE_VALUES);
        char *key = is_marked ? g_strdup_printf("(%s)", text) : g_strdup(text);
        wmem_strbuf_truncate(p->json, start);
        kafka_append_json_string(p->json, key);
        g_free(key);
    }
    wmem_strbuf_append_c(p->json, ':');
}

static void
read_elements(parser *p, uint64_t count, bool is_map)
{
    wmem_strbuf_append_c(p->json, is_map ? '{' : '[');
    for (uint64_t i = 0; !p->problem && (count == INDEFINITE ? !take_break(p) : i < count); i++) {
        if (i > 0)
            wmem_strbuf_append_c(p->json, ',');
        if (is_map)
            read_key(p);
        read_value(p);
    }
    wmem_strbuf_append_c(p->json, is_map ? '}' : ']');
}

/* ------------------------------------------------------------------------------------------------------ MessagePack */

static void
read_msgpack_string(parser *p, uint64_t length, bool is_text)
{
    const uint8_t *bytes = take_bytes(p, length);

    for (uint64_t i = 0; IS_BEFORE_4_6 && bytes && is_text && !p->misreading.is_misread && i < length; i++)
        p->misreading.is_misread = bytes[i] > 0x7f;
    append_string(p, bytes, length, is_text);
}

/* Wireshark 4.6 adds a second field with wrong bytes; older series lack the type. */
static void
read_msgpack_binary(parser *p, uint64_t length)
{
    p->misreading.is_misread = true;
    stop_wireshark_if(p, IS_BEFORE_4_6 || length > MAX_SAFE_BINARY);
    read_msgpack_string(p, length, false);
}

/* An encoder may narrow a whole number that loses nothing by it, so that keeps all its digits. */
static void
read_msgpack_real(parser *p, unsigned size)
{
    double real = real_of(take_number(p, size), size);
    bool is_small = ABS(real) < 1 << FLT_MANT_DIG; /* a larger float is whole, and its shortest digits are inexact */
    /* NOLINTNEXTLINE(clang-analyzer-deadcode.DeadStores): only series before 4.6 need it */
    double written = append_real(p->json, real, size == 4 && is_small);
    char text[G_ASCII_DTOSTR_BUF_SIZE];

    if (IS_BEFORE_4_6 && ABS(real) < (double)(UINT64_C(1) << DBL_MANT_DIG)) /* its field is a text with six decimals */
        p->misreading.is_misread |= g_ascii_strtod(g_ascii_formatd(text, sizeof text, "%f", real), NULL) != written;
}

static void
read_msgpack_extension(parser *p, uint64_t length)
{
    wmem_strbuf_append_printf(p->json, "{\"ext\":%d,\"data\":", (int8_t)take_number(p, 1));
    read_msgpack_string(p, length, false);
    wmem_strbuf_append_c(p->json, '}');
}

/* The faults of Wireshark's dissector that depend only on the type and the depth. */
static void
note_msgpack_type(parser *p, unsigned type)
{
    bool is_newer_integer = type == 0x7f || type == 0xe0 || (type >= 0xcc && type <= 0xd2);
    bool is_long_collection = type >= 0xdc && type <= 0xdf;
    bool is_sized_extension = type >= 0xc7 && type <= 0xc9;

    stop_wireshark_if(p, (IS_BEFORE_4_4 && is_newer_integer) || (IS_BEFORE_4_6 && is_long_collection) ||
                             is_sized_extension);
    if (p->depth > MAX_MSGPACK_DEPTH && (is_long_collection || (type >= 0x80 && type <= 0x9f)))
        stop_wireshark_if(p, proto_registrar_get_byname("msgpack.too_deep") != NULL);
    p->misreading.is_misread |= type >= 0xe0 && (IS_BEFORE_4_6 || type < 0xf0); /* it loses the sign */
}

static void
read_msgpack(parser *p)
{
    unsigned type = (unsigned)take_number(p, 1), size = 1U << (type & 3);

    note_msgpack_type(p, type);
    if (type <= 0x7f || type >= 0xe0)
        kafka_append_json_number(p->json, (int8_t)type);
    else if (type <= 0x9f)
        read_elements(p, type & 0xf, type <= 0x8f);
    else if (type <= 0xbf)
        read_msgpack_string(p, type & 0x1f, true);
    else if (type == 0xc1)
        fail(p, "it has an invalid type");
    else if (type <= 0xc3)
        wmem_strbuf_append(p->json, type == 0xc0 ? "null" : type == 0xc2 ? "false" : "true");
    else if (type <= 0xc6)
        read_msgpack_binary(p, take_number(p, size));
    else if (type <= 0xc9)
        read_msgpack_extension(p, take_number(p, 1U << (type - 0xc7)));
    else if (type <= 0xcb)
        read_msgpack_real(p, size);
    else if (type <= 0xcf)
        wmem_strbuf_append_printf(p->json, "%" PRIu64, take_number(p, size));
    else if (type <= 0xd3)
        kafka_append_json_number(p->json, (int64_t)ws_sign_ext64(take_number(p, size), 8 * (int)size));
    else if (type <= 0xd8)
        read_msgpack_extension(p, 1U << (type - 0xd4));
    else if (type <= 0xdb)
        read_msgpack_string(p, take_number(p, 1U << (type - 0xd9)), true);
    else
        read_elements(p, take_number(p, 2U << (type & 1)), type >= 0xde);
}

/* ------------------------------------------------------------------------------------------------------------- CBOR */

/* The number that follows from the five lower bits of an item's first byte. */
static uint64_t
take_argument(parser *p, unsigned info)
{
    if (info > 27)
        fail(p, "it has an invalid type");
    return info < 24 || info > 27 ? info : take_number(p, 1U << (info - 24));
}

static void
read_chunks(parser *p, unsigned major)
{
    GString *joined = g_string_new(NULL);

    while (!p->problem && !take_break(p)) {
        unsigned first = (unsigned)take_number(p, 1);
        uint64_t length = take_argument(p, first >> 5 == major ? first & 0x1f : 0x1f);
        const uint8_t *bytes = take_bytes(p, length);
        if (!bytes)
            break;
        g_string_append_len(joined, (const char *)bytes, (gssize)length);
        stop_wireshark_if(p, IS_BEFORE_4_4 && p->depth > MAX_CHUNKS_DEPTH);
        p->misreading.is_misread |= major == CBOR_TEXT && !kafka_is_utf8(bytes, (size_t)length);
    }
    append_string(p, (const uint8_t *)joined->str, joined->len, major == CBOR_TEXT);
    g_string_free(joined, true);
}

static void
read_simple(parser *p, unsigned info, uint64_t number)
{
    p->misreading.is_misread |= info == 25 && !isfinite(real_of(number, 2)); /* Wireshark's field is 0 */
    if (info > 24) /* an encoder may narrow a double that loses nothing by it */
        append_real(p->json, real_of(number, 1U << (info - 24)), false);
    else if (info == 24 && number < 32)
        fail(p, "it has an invalid type");
    else if (info >= 20 && info <= 22)
        wmem_strbuf_append(p->json, info == 20 ? "false" : info == 21 ? "true" : "null");
    else
        wmem_strbuf_append_printf(p->json, "{\"simple\":%" PRIu64 "}", number);
}

static void
read_cbor(parser *p)
{
    unsigned first = (unsigned)take_number(p, 1), major = first >> 5, info = first & 0x1f;
    bool is_indefinite = info == 0x1f && major >= CBOR_BYTES && major <= CBOR_MAP;
    uint64_t number = is_indefinite ? 0 : take_argument(p, info);

    if (p->problem)
        return;
    if (major == CBOR_UNSIGNED) {
        wmem_strbuf_append_printf(p->json, "%" PRIu64, number);
    } else if (major == CBOR_NEGATIVE) { /* -1 - number, down to -2^64 */
        stop_wireshark_if(p, number > INT64_MAX);
        p->misreading.is_misread |= info < 24; /* Wireshark's field is `number` */
        wmem_strbuf_append_printf(p->json, number == UINT64_MAX ? "-18446744073709551616" : "-%" PRIu64, number + 1);
    } else if (major <= CBOR_TEXT && is_indefinite) {
        read_chunks(p, major);
    } else if (major <= CBOR_TEXT) {
        append_string(p, take_bytes(p, number), number, major == CBOR_TEXT);
    } else if (major <= CBOR_MAP) {
        read_elements(p, is_indefinite ? INDEFINITE : MIN(number, INDEFINITE - 1), major == CBOR_MAP);
    } else if (major == CBOR_SIMPLE) {
        read_simple(p, info, number);
    } else if (number == CBOR_SELF_DESCRIBE) {
        read_value(p);
    } else {
        wmem_strbuf_append_printf(p->json, "{\"tag\":%" PRIu64 ",\"value\":", number);
        read_value(p);
        wmem_strbuf_append_c(p->json, '}');
    }
}

/* ------------------------------------------------------------------------------------------------------------------ */

const char *
kafka_append_binary_json(wmem_strbuf_t *json, bool is_cbor, const uint8_t *bytes, uint32_t length,
                         kafka_misreading *misreading)
{
    parser p = { .start = bytes,
                 .at = bytes,
                 .end = bytes + length,
                 .json = json,
                 .read = is_cbor ? read_cbor : read_msgpack,
                 .misreading.readable = length };

    read_value(&p);
    *misreading = p.misreading;
    if (is_cbor && p.misreading.readable < length) /* after a part, its dissector would keep the depth of nesting */
        misreading->readable = 0;
    return p.at < p.end ? "more bytes follow it" : p.problem;
}
