/* direction.c
 * The two byte streams of a connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "direction.h"

#include <epan/conversation.h>

#include "wireshark/builtin.h"
#include "wireshark/tcp_preferences.h"

#define CACHE_SIZE 1024

typedef struct {
    kafka_direction *direction;
    const conversation_t *span;
} cached_direction;

static cached_direction cache[CACHE_SIZE]; /* by ports; Wireshark's lookup costs as much as a small message */
static wmem_list_t *directions;

static void
init_direction(kafka_conversation *conversation, unsigned index, const address *source, uint32_t port)
{
    kafka_direction *direction = &conversation->directions[index];

    direction->conversation = conversation;
    direction->peer = &conversation->directions[!index];
    direction->faults = &conversation->faults[index];
    direction->source_port = port;
    copy_address_wmem(wmem_file_scope(), &direction->source, source);
    if (!directions)
        directions = wmem_list_new(wmem_file_scope());
    wmem_list_append(directions, direction);
}

static void
create_directions(kafka_conversation *conversation, packet_info *pinfo)
{
    unsigned index = kafka_direction_index(pinfo);

    conversation->directions = wmem_alloc0_array(wmem_file_scope(), kafka_direction, 2);
    init_direction(conversation, index, &pinfo->src, pinfo->srcport);
    init_direction(conversation, !index, &pinfo->dst, pinfo->destport);

    kafka_direction *direction = &conversation->directions[index];
    direction->matched_port = direction->peer->matched_port = pinfo->match_uint;
    if (proto_is_frame_protocol(pinfo->layers, "tcp")) {
        const struct tcp_analysis *tcp = get_tcp_conversation_data(NULL, pinfo);
        direction->tcp = tcp->fwd;
        direction->peer->tcp = tcp->rev;
        direction->has_syn = direction->peer->has_syn = tcp->server_port != 0;
    }
}

static bool
matches(const kafka_direction *direction, const packet_info *pinfo)
{
    return pinfo->srcport == direction->source_port && pinfo->destport == direction->peer->source_port &&
           addresses_equal(&pinfo->src, &direction->source) && addresses_equal(&pinfo->dst, &direction->peer->source);
}

kafka_direction *
kafka_find_direction(packet_info *pinfo)
{
    if (!directions)
        return NULL;

    /* TCP extends a conversation to each of its frames, so this also tells connections with reused ports apart. */
    cached_direction *cached = &cache[(pinfo->srcport * 31 + pinfo->destport) % CACHE_SIZE];
    if (cached->direction && cached->span->setup_frame <= pinfo->num && pinfo->num <= cached->span->last_frame &&
        matches(cached->direction, pinfo))
        return cached->direction;

    const conversation_t *found = find_conversation_pinfo(pinfo, 0);
    const kafka_conversation *conversation =
        found ? (const kafka_conversation *)conversation_get_proto_data(found, proto_kafkashark) : NULL;
    if (!conversation || !conversation->directions)
        return NULL;
    *cached = (cached_direction){ &conversation->directions[kafka_direction_index(pinfo)], found };
    return cached->direction;
}

/* Newer versions of TCP's dissector start another conversation at the copy of a SYN that comes after a FIN. */
static void
join_original(packet_info *pinfo)
{
    conversation_t *copy = find_or_create_conversation(pinfo);
    const conversation_t *earlier = copy;
    kafka_conversation *known = NULL;

    for (unsigned i = 0; i < 2 && earlier && !known; i++) { /* the SYN-ACK may have started one, too */
        earlier = find_conversation(earlier->setup_frame - 1, &pinfo->src, &pinfo->dst, CONVERSATION_TCP,
                                    pinfo->srcport, pinfo->destport, 0);
        known = earlier ? (kafka_conversation *)conversation_get_proto_data(earlier, proto_kafkashark) : NULL;
    }

    const kafka_direction *direction =
        known && known->directions ? &known->directions[kafka_direction_index(pinfo)] : NULL;

    if (!direction || !direction->has_syn)
        return;

    const struct tcp_analysis *tcp = get_tcp_conversation_data(NULL, pinfo);
    if (tcp->fwd->base_seq == direction->tcp->base_seq && tcp->rev->base_seq == direction->peer->tcp->base_seq)
        conversation_add_proto_data(copy, proto_kafkashark, known);
}

kafka_direction *
kafka_direction_of(packet_info *pinfo)
{
    kafka_direction *direction = kafka_find_direction(pinfo);

    if (direction)
        return direction;
    join_original(pinfo);

    kafka_conversation *conversation = kafka_conversation_of(pinfo);
    if (!conversation->directions)
        create_directions(conversation, pinfo);
    return &conversation->directions[kafka_direction_index(pinfo)];
}

wmem_list_t *
kafka_all_directions(void)
{
    return directions;
}

packet_info *
kafka_view_from(const kafka_direction *direction, packet_info *pinfo)
{
    if (matches(direction, pinfo))
        return pinfo;

    packet_info *view = (packet_info *)wmem_memdup(pinfo->pool, pinfo, sizeof *pinfo);
    copy_address_shallow(&view->src, &direction->source);
    copy_address_shallow(&view->dst, &direction->peer->source);
    view->net_src = view->src;
    view->net_dst = view->dst;
    view->ptype = PT_TCP;
    view->srcport = direction->source_port;
    view->destport = direction->peer->source_port;
    view->match_uint = direction->matched_port;
    return view;
}

uint32_t
kafka_raw_sequence(const kafka_direction *direction, uint32_t sequence)
{
    return kafka_tcp_preferences.has_relative_numbers ? sequence + direction->tcp->base_seq : sequence;
}

bool
kafka_follows_syn(const kafka_direction *direction, uint32_t sequence)
{
    return direction->has_syn && kafka_raw_sequence(direction, sequence) == direction->tcp->base_seq + 1;
}

void
kafka_count_fault(kafka_fault *fault, uint64_t bytes, uint32_t frame)
{
    if (bytes == 0)
        return;
    if (fault->bytes == 0)
        fault->first_frame = frame;
    fault->last_frame = MAX(fault->last_frame, frame);
    fault->bytes += bytes;
}

void
kafka_forget_directions(void)
{
    directions = NULL;
    memset(cache, 0, sizeof cache);
}
