/* dns_answers.c
 * Reads the question and the addresses of a DNS message, without a tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "dns_answers.h"

#include <epan/strutil.h>
#include <epan/to_str.h>
#include <wsutil/pint.h>
#include <wsutil/str_util.h>

#include "wireshark/compat.h"
#include "wireshark/tcp_segment.h"

#define UDP_HEADER    8
#define LENGTH_PREFIX 2 /* of a message over TCP */

/* RFC 1035, 2.3.4 and 4.1 */
#define DNS_HEADER     12
#define QUESTION_COUNT 4 /* offsets in the header */
#define ANSWER_COUNT   6
#define QUESTION_FIXED 4 /* bytes after the name */
#define RECORD_FIXED   10
#define MAX_NAME       255
#define POINTER_BITS   0xc0
#define POINTER_MASK   0x3fff
#define TYPE_AAAA      28 /* RFC 3596 */

/* In the header's flags */
#define RESPONSE_BIT  0x8000
#define OPCODE_BITS   0x7800
#define TRUNCATED_BIT 0x0200
#define CODE_BITS     0x000f

typedef struct {
    const uint8_t *bytes;
    uint32_t length; /* as captured */
} dns_message;

static bool
has_layer(const packet_info *pinfo, int proto)
{
    return wmem_list_find(pinfo->layers, GINT_TO_POINTER(proto)) != NULL;
}

static bool
has_dns_layer(const packet_info *pinfo)
{
    static int proto_dns, proto_udp, proto_tcp, proto_icmp, proto_icmpv6;
    int above = 0;

    if (proto_dns <= 0) {
        proto_dns = proto_get_id_by_filter_name("dns");
        proto_udp = proto_get_id_by_filter_name("udp");
        proto_tcp = proto_get_id_by_filter_name("tcp");
        proto_icmp = proto_get_id_by_filter_name("icmp");
        proto_icmpv6 = proto_get_id_by_filter_name("icmpv6");
    }
    for (wmem_list_frame_t *layer = wmem_list_tail(pinfo->layers); layer; layer = wmem_list_frame_prev(layer)) {
        int proto = GPOINTER_TO_INT(wmem_list_frame_data(layer));
        if (proto == proto_udp || proto == proto_tcp)
            return above == proto_dns && !has_layer(pinfo, proto_icmp) && !has_layer(pinfo, proto_icmpv6);
        above = proto;
    }
    return false;
}

/* Wireshark keeps no offsets without a tree, so this looks for a UDP header with the packet's ports. */
static bool
find_in_datagram(tvbuff_t *source, const packet_info *pinfo, dns_message *message)
{
    static uint32_t last_offset; /* most frames have the same encapsulation */
    uint32_t captured = tvb_captured_length(source);
    const uint8_t *bytes = tvb_get_ptr(source, 0, (int)captured);
    uint32_t offsets = captured < UDP_HEADER + DNS_HEADER ? 0 : captured - (UDP_HEADER + DNS_HEADER) + 1;

    for (uint32_t tried = 0; tried < offsets; tried++) {
        uint32_t at = (last_offset + tried) % offsets;
        uint32_t length = pntoh16(bytes + at + 4);
        if (pntoh16(bytes + at) == pinfo->srcport && pntoh16(bytes + at + 2) == pinfo->destport &&
            length >= UDP_HEADER + DNS_HEADER && length <= tvb_reported_length(source) - at) {
            *message = (dns_message){ bytes + at + UDP_HEADER, MIN(length, captured - at) - UDP_HEADER };
            last_offset = at;
            return true;
        }
    }
    return false;
}

/* The message is at the start of the segment in `source`, or is all of a source that TCP has reassembled. */
static bool
find_in_stream(tvbuff_t *source, const packet_info *pinfo, dns_message *message)
{
    kafka_tcp_segment segment;
    bool is_segment = kafka_find_segment_in(source, pinfo, &segment);
    uint32_t captured = is_segment ? segment.captured : tvb_captured_length(source);

    if (captured < LENGTH_PREFIX + DNS_HEADER)
        return false;

    const uint8_t *bytes = is_segment ? segment.payload : tvb_get_ptr(source, 0, (int)captured);
    uint32_t length = LENGTH_PREFIX + (uint32_t)pntoh16(bytes);
    *message = (dns_message){ bytes + LENGTH_PREFIX, MIN(length, captured) - LENGTH_PREFIX };
    return message->length >= DNS_HEADER && (is_segment ? length <= segment.length : length == captured);
}

/* Later data sources are derived from earlier ones, so the last match is what the DNS dissector received. */
static bool
find_message(const packet_info *pinfo, dns_message *message)
{
    bool is_found = false;

    for (const GSList *source = pinfo->data_src; source; source = source->next) {
        tvbuff_t *tvb = get_data_source_tvb((const struct data_source *)source->data);
        dns_message candidate;
        if ((pinfo->ptype == PT_UDP ? find_in_datagram : find_in_stream)(tvb, pinfo, &candidate)) {
            *message = candidate;
            is_found = true;
        }
    }
    return is_found;
}

/*
 * Reads the name at `*at`, and moves on to what follows it. `text` gets its labels with dots between them, unless it is
 * NULL. Returns the length of that text, or -1 if the name is invalid or cut off.
 */
static int
read_name(const dns_message *message, uint32_t *at, uint8_t text[MAX_NAME])
{
    const uint32_t first = *at;
    int length = 0;

    /* A pointer must lead to an earlier place than the last one did, so there are no loops. */
    for (uint32_t next = first, start = first; next < message->length;) {
        uint8_t size = message->bytes[next];
        bool is_pointer = (size & POINTER_BITS) == POINTER_BITS;
        uint32_t end = next + 1 + (is_pointer ? 1 : size);
        if (end > message->length || (!is_pointer && (size & POINTER_BITS || length + size >= MAX_NAME)))
            break;
        if (start == first)
            *at = end;
        if (size == 0 || (is_pointer && !text))
            return MAX(length - 1, 0);
        if (is_pointer) {
            next = pntoh16(message->bytes + next) & POINTER_MASK;
            if (next >= start)
                break;
            start = next;
            continue;
        }
        if (text) {
            memcpy(text + length, message->bytes + next + 1, size);
            text[length + size] = '.';
        }
        length += size + 1;
        next = end;
    }
    return -1;
}

static const char *
name_as_text(wmem_allocator_t *pool, uint8_t *name, int length)
{
    bool is_plain = true;

    for (int i = 0; i < length; i++) {
        is_plain &= g_ascii_isgraph(name[i]);
        name[i] += g_ascii_isupper(name[i]) ? 'a' - 'A' : 0;
    }
    name[length] = '\0';
    if (length == 0)
        return "<root>";
    return is_plain ? wmem_memdup(pool, name, (size_t)length + 1) : format_text(pool, (void *)name, (size_t)length);
}

/* Takes the first question, and skips the others. */
static bool
read_questions(wmem_allocator_t *pool, const dns_message *message, uint32_t *at, kafka_dns_answer *answer)
{
    for (unsigned i = 0; i < pntoh16(message->bytes + QUESTION_COUNT); i++) {
        uint8_t name[MAX_NAME];
        int length = read_name(message, at, i == 0 ? name : NULL);
        if (length < 0 || message->length - *at < QUESTION_FIXED)
            return false;
        if (i == 0) {
            answer->name = name_as_text(pool, name, length);
            answer->type = pntoh16(message->bytes + *at);
        }
        *at += QUESTION_FIXED;
    }
    return answer->name != NULL;
}

/* Collects the addresses of the answer section; later sections have those of name servers. False if it is cut off. */
static bool
read_records(wmem_allocator_t *pool, const dns_message *message, uint32_t at, kafka_dns_answer *answer)
{
    unsigned count = pntoh16(message->bytes + ANSWER_COUNT);

    answer->addresses = wmem_alloc_array(pool, const char *, (message->length - at) / RECORD_FIXED + 1);
    for (unsigned i = 0; i < count; i++) {
        if (read_name(message, &at, NULL) < 0 || message->length - at < RECORD_FIXED)
            return false;

        uint16_t type = pntoh16(message->bytes + at), length = pntoh16(message->bytes + at + RECORD_FIXED - 2);
        at += RECORD_FIXED;
        if (length > message->length - at)
            return false;
        if ((type == KAFKA_DNS_A && length == FT_IPv4_LEN) || (type == TYPE_AAAA && length == FT_IPv6_LEN)) {
            const address value = ADDRESS_INIT(type == KAFKA_DNS_A ? AT_IPv4 : AT_IPv6, length, message->bytes + at);
            answer->addresses[answer->count++] = address_to_str(pool, &value);
        }
        at += length;
    }
    return true;
}

/* `kind` is RESPONSE_BIT, or 0 for a query. */
static bool
read_message(packet_info *pinfo, uint16_t kind, kafka_dns_answer *answer)
{
    dns_message message = { NULL, 0 };
    uint32_t at = DNS_HEADER;

    if ((pinfo->ptype != PT_UDP && pinfo->ptype != PT_TCP) || !has_dns_layer(pinfo) || !find_message(pinfo, &message))
        return false;

    uint16_t flags = pntoh16(message.bytes + 2);
    *answer = (kafka_dns_answer){ .id = pntoh16(message.bytes), .code = flags & CODE_BITS };
    if ((flags & (RESPONSE_BIT | OPCODE_BITS)) != kind || !read_questions(pinfo->pool, &message, &at, answer))
        return false;

    bool is_complete = read_records(pinfo->pool, &message, at, answer) && !(flags & TRUNCATED_BIT);
    return is_complete || answer->count > 0 || answer->code != KAFKA_DNS_NOERROR;
}

bool
kafka_read_dns_answer(packet_info *pinfo, kafka_dns_answer *answer)
{
    return read_message(pinfo, RESPONSE_BIT, answer);
}

bool
kafka_read_dns_query(packet_info *pinfo, kafka_dns_answer *query)
{
    return read_message(pinfo, 0, query);
}
