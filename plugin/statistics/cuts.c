/* cuts.c
 * Messages that go on in another capture: tshark -z kafka,parts
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "cuts.h"

#include <stdio.h>

#include <epan/conversation.h>
#include <epan/dissectors/packet-tcp.h>
#include <epan/tap.h>
#include <epan/to_str.h>
#include <wsutil/ws_assert.h>

#include "conversation/conversation.h"
#include "exchange_columns.h"
#include "wireshark/builtin.h"

#define MOST_FRAMES 50000 /* a message that is spread over more is none, or not worth it */

/* One direction of a connection, and the last frame of it that has data. */
typedef struct {
    char *connection;
    uint32_t from;              /* the frame where the unfinished message begins; 0: there is none */
    uint32_t before;            /* the frame where the one begins that ends in the last frame */
    uint32_t last;              /* the last frame */
    uint32_t late;              /* the first frame if the connection began earlier; 0: a message has ended since */
} direction;

struct kafka_cuts {
    GHashTable *directions;     /* its kafka_conversation.held_since -> direction */
};

static void
free_direction(void *data)
{
    direction *d = (direction *)data;

    g_free(d->connection);
    g_free(d);
}

char *
kafka_format_connection(packet_info *pinfo, bool is_request)
{
    const struct tcp_analysis *tcp = get_tcp_conversation_data(NULL, pinfo);
    char *source = address_to_str(NULL, &pinfo->src), *target = address_to_str(NULL, &pinfo->dst);
    char *text = g_strdup_printf("%u\t%s\t%u\t%s\t%u", tcp ? tcp->stream : 0, is_request ? source : target,
                                 is_request ? pinfo->srcport : pinfo->destport, is_request ? target : source,
                                 is_request ? pinfo->destport : pinfo->srcport);

    wmem_free(NULL, source);
    wmem_free(NULL, target);
    return text;
}

static direction *
direction_of(kafka_cuts *cuts, packet_info *pinfo, kafka_conversation *conversation)
{
    const uint32_t *flow = &conversation->held_since[kafka_direction_index(pinfo)];
    direction *d = (direction *)g_hash_table_lookup(cuts->directions, flow);

    if (!d) {
        const struct tcp_analysis *tcp = get_tcp_conversation_data(NULL, pinfo);
        d = g_new0(direction, 1);
        d->connection = kafka_format_connection(pinfo, kafka_to_server(conversation, pinfo));
        d->late = tcp->server_port == 0 ? pinfo->num : 0; /* TCP knows the server by the SYN */
        g_hash_table_insert(cuts->directions, (void *)flow, d);
    }
    return d;
}

/* Does the last frame end with a message? */
static bool
is_whole(const direction *d)
{
    return d->from == 0;
}

static tap_packet_status
add_segment(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    kafka_cuts *cuts = (kafka_cuts *)data;
    const tcp_info_t *tcp = (const tcp_info_t *)tapped;
    const conversation_t *of_wireshark = find_conversation_pinfo(pinfo, 0);
    kafka_conversation *conversation =
        of_wireshark ? (kafka_conversation *)conversation_get_proto_data(of_wireshark, proto_kafkashark) : NULL;

    if (!conversation || !tcp->th_have_seglen || tcp->th_seglen == 0 || proto_is_frame_protocol(pinfo->layers, "tls"))
        return TAP_PACKET_DONT_REDRAW;

    direction *d = direction_of(cuts, pinfo, conversation);
    d->before = is_whole(d) ? pinfo->num : d->from;
    d->from = conversation->held_since[kafka_direction_index(pinfo)];
    d->last = pinfo->num;
    return TAP_PACKET_DONT_REDRAW;
}

/* Another file is read: the connections of the last one are gone. */
static void
forget(void *data)
{
    g_hash_table_remove_all(((kafka_cuts *)data)->directions);
}

kafka_cuts *
kafka_begin_cuts(void)
{
    kafka_cuts *cuts = g_new0(kafka_cuts, 1);

    cuts->directions = g_hash_table_new_full(g_direct_hash, g_direct_equal, NULL, free_direction);
    GString *error = register_tap_listener("tcp", cuts, NULL, TL_REQUIRES_NOTHING, forget, add_segment, NULL, NULL);
    ws_assert(!error);          /* only a filter could be wrong */
    return cuts;
}

uint32_t
kafka_cut_message(kafka_cuts *cuts, packet_info *pinfo)
{
    const uint32_t *flow = &kafka_conversation_of(pinfo)->held_since[kafka_direction_index(pinfo)];
    direction *d = (direction *)g_hash_table_lookup(cuts->directions, flow);

    if (!d)
        return 0;
    if (d->late)
        kafka_print_cut(d->connection, d->late, pinfo->num);
    d->late = 0;
    return d->before;
}

void
kafka_print_cut(const char *connection, uint32_t first, uint32_t last)
{
    if (first != 0 && last - first < MOST_FRAMES) {
        printf("\t\t\t%s\t\t\t\t\t\t\t\t\t\t\t\t\t\t\t%u\t%u\tcut", connection, first, last);
        kafka_end_exchange_line("unpaired");
    }
}

static void
print_direction(void *key _U_, void *value, void *data _U_)
{
    const direction *d = (const direction *)value;

    if (d->late || !is_whole(d))
        kafka_print_cut(d->connection, d->late ? d->late : d->from, d->last);
}

void
kafka_print_cuts(kafka_cuts *cuts)
{
    g_hash_table_foreach(cuts->directions, print_direction, NULL);
    forget(cuts);
}
