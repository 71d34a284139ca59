/* cuts.c
 * The frames at the start and end of a capture that another capture may continue
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "cuts.h"

#include <epan/dissectors/packet-tcp.h>
#include <epan/to_str.h>

#include "conversation/connection_table.h"
#include "wireshark/listeners.h"

#define MAX_SEGMENTS     200000 /* of one cut; half of it holds the largest request that a broker accepts by default */
#define ONE_WAY_MESSAGES 32     /* this many without even an ACK from the peer: the other direction is not captured */

typedef struct {
    uint32_t frame;
    uint16_t unanswered; /* requests that end in this segment and have no response yet */
    bool ends_message;   /* its last byte is the last byte of a message */
} segment;

typedef struct {
    char *address;      /* of the sender, like the port */
    uint16_t port;
    GArray *head;       /* frame numbers up to the first finished exchange; NULL: none is finished, or after a SYN */
    GArray *tail;       /* segments after the last finished exchange */
    uint32_t finishing; /* the frame of the last paired message, if its exchange is incomplete */
    uint64_t repeated;  /* duplicate bytes before the current segment */
    unsigned messages;
    bool has_packets;
    bool has_fin;
} direction;

typedef struct {
    direction directions[2]; /* as in its kafka_connection */
    unsigned to_server;      /* index of that direction; a guess until the first message */
    uint32_t stream;
    uint32_t awaited;        /* the frame of the last request, as long as it waits for its response */
    bool has_syn;
    bool is_reset;
    bool is_tls;
} connection;

struct kafka_cuts {
    GHashTable *connections; /* ID of the kafka_connection -> connection */
};

static void
free_connection(void *data)
{
    connection *c = (connection *)data;

    for (unsigned i = 0; i < G_N_ELEMENTS(c->directions); i++) {
        g_clear_pointer(&c->directions[i].head, g_array_unref);
        g_array_unref(c->directions[i].tail);
        wmem_free(NULL, c->directions[i].address);
    }
    g_free(c);
}

static connection *
new_connection(const kafka_connection *shared)
{
    connection *c = g_new0(connection, 1);

    c->has_syn = shared->opened.frame != 0;
    for (unsigned i = 0; i < G_N_ELEMENTS(c->directions); i++)
        c->directions[i].tail = g_array_new(FALSE, FALSE, sizeof(segment));
    return c;
}

/* The frame numbers of the first `count` segments. */
static GArray *
frames_of(const GArray *segments, unsigned count)
{
    GArray *frames = g_array_sized_new(FALSE, FALSE, sizeof(uint32_t), count);

    for (unsigned i = 0; i < count; i++)
        g_array_append_val(frames, g_array_index(segments, segment, i).frame);
    return frames;
}

/* Removes the segments up to `frame` from the tail. That frame itself stays if a later message needs it. */
static void
finish(const connection *c, direction *d, uint32_t frame)
{
    unsigned count = 0;

    while (count < d->tail->len && g_array_index(d->tail, segment, count).frame <= frame)
        count++;
    if (count == 0)
        return;
    if (!d->head && !c->has_syn)
        d->head = frames_of(d->tail, count);

    segment *last = &g_array_index(d->tail, segment, count - 1);
    if (last->unanswered > 0)
        last->unanswered--;
    g_array_remove_range(d->tail, 0, last->ends_message && last->unanswered == 0 ? count : count - 1);
}

/* An incomplete exchange is finished only by the next one: its missing bytes may be in the next capture. */
static void
add_paired(const connection *c, direction *d, uint32_t frame, bool is_incomplete)
{
    finish(c, d, d->finishing);
    d->finishing = is_incomplete ? frame : 0;
    if (!is_incomplete)
        finish(c, d, frame);
}

void
kafka_cuts_add_message(kafka_cuts *cuts, const kafka_message_summary *message)
{
    connection *c = (connection *)g_hash_table_lookup(
        cuts->connections, GSIZE_TO_POINTER(message->conversation ? kafka_connection_of(message->conversation)->id : 0));
    const kafka_exchange *exchange = message->exchange;
    uint32_t frame = message->last_segment.frame;
    bool is_incomplete = message->incomplete != KAFKA_COMPLETE;

    if (!c)
        return;

    unsigned side = message->is_request ? c->to_server : !c->to_server;
    direction *own = &c->directions[side], *peer = &c->directions[!side];
    if (message->is_legacy || (++own->messages > ONE_WAY_MESSAGES && !peer->has_packets)) {
        add_paired(c, own, frame, is_incomplete);
    } else if (!exchange || exchange->request_frame == 0) {
        return;
    } else if (!message->is_request && exchange->no_response) {
        add_paired(c, own, frame, is_incomplete);
    } else if (!message->is_request) {
        add_paired(c, peer, exchange->request_frame, is_incomplete);
        add_paired(c, own, frame, is_incomplete);
        if (c->awaited == exchange->request_frame)
            c->awaited = 0;
    } else if (!exchange->no_response) {
        c->awaited = exchange->request_frame;
        if (own->tail->len > 0)
            g_array_index(own->tail, segment, own->tail->len - 1).unanswered++;
    } else if (c->awaited == 0) {
        add_paired(c, own, frame, is_incomplete);
    }
}

static tap_packet_status
add_segment(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    kafka_cuts *cuts = (kafka_cuts *)data;
    const tcp_info_t *tcp = (const tcp_info_t *)tapped;
    const kafka_direction *shared = kafka_find_direction(pinfo);

    if (!shared || !shared->connection->is_dissected || !tcp->th_have_seglen)
        return TAP_PACKET_DONT_REDRAW;

    unsigned side = (unsigned)(shared - shared->connection->directions);
    connection *c = (connection *)g_hash_table_lookup(cuts->connections, GSIZE_TO_POINTER(shared->connection->id));
    if (!c) {
        c = new_connection(shared->connection);
        g_hash_table_insert(cuts->connections, GSIZE_TO_POINTER(shared->connection->id), c);
    }

    direction *d = &c->directions[side];
    c->to_server = kafka_is_from_client(shared) ? side : !side;
    for (unsigned i = 0; i < 2 && !d->has_packets; i++) { /* the second direction may show a redirect */
        wmem_free(NULL, c->directions[i].address);
        c->directions[i].address = address_to_str(NULL, &shared->connection->directions[i].source);
        c->directions[i].port = (uint16_t)shared->connection->directions[i].source_port;
        c->stream = shared->connection->stream;
    }
    d->has_packets = true;
    d->has_fin |= (tcp->th_flags & TH_FIN) != 0;
    c->is_reset |= (tcp->th_flags & TH_RST) != 0;
    c->is_tls |= shared->content == KAFKA_CONTENT_TLS;
    if (c->is_tls || (tcp->th_seglen == 0 && !(tcp->th_flags & (TH_FIN | TH_RST))))
        return TAP_PACKET_DONT_REDRAW;

    /* Without their originals, the copies of a finished exchange would look like another one. */
    uint64_t repeated = shared->faults.duplicated.bytes - d->repeated;
    d->repeated += repeated;
    if (repeated > 0 && repeated >= tcp->th_seglen)
        return TAP_PACKET_DONT_REDRAW;

    segment added = { pinfo->num, 0, shared->held_since == 0 };
    g_array_append_val(d->tail, added);
    if (d->tail->len > MAX_SEGMENTS)
        finish(c, d, g_array_index(d->tail, segment, MAX_SEGMENTS / 2).frame);
    return TAP_PACKET_DONT_REDRAW;
}

/* Another file is read: the connections of the last one are gone. */
static void
forget(void *data)
{
    g_hash_table_remove_all(((kafka_cuts *)data)->connections);
}

kafka_cuts *
kafka_begin_cuts(void)
{
    kafka_cuts *cuts = g_new0(kafka_cuts, 1);

    cuts->connections = g_hash_table_new_full(g_direct_hash, g_direct_equal, NULL, free_connection);
    kafka_listen_to_tcp(cuts, forget, add_segment);
    return cuts;
}

static void
report_frames(const connection *c, const GArray *frames, bool is_at_end, void (*report)(const kafka_cut *cut))
{
    const direction *client = &c->directions[c->to_server], *server = &c->directions[!c->to_server];
    kafka_cut cut = { .stream = c->stream, .client = client->address, .server = server->address,
                      .client_port = client->port, .server_port = server->port, .is_at_end = is_at_end,
                      .frames = (const uint32_t *)(const void *)frames->data, .count = frames->len };

    if (cut.count > 0 && !c->is_tls)
        report(&cut);
}

static int
compare_streams(const void *a, const void *b)
{
    uint32_t one = ((const connection *)a)->stream, other = ((const connection *)b)->stream;

    return (one > other) - (one < other);
}

void
kafka_report_cuts(kafka_cuts *cuts, void (*report)(const kafka_cut *cut))
{
    GList *sorted = g_list_sort(g_hash_table_get_values(cuts->connections), compare_streams);

    for (const GList *link = sorted; link; link = link->next) {
        const connection *c = (const connection *)link->data;
        bool is_closed = c->is_reset || (c->directions[0].has_fin && c->directions[1].has_fin);

        for (unsigned i = 0; i < G_N_ELEMENTS(c->directions); i++) {
            const direction *d = &c->directions[i];
            GArray *tail = frames_of(d->tail, d->tail->len);

            if (!c->has_syn)
                report_frames(c, d->head ? d->head : tail, false, report);
            if (!is_closed)
                report_frames(c, tail, true, report);
            g_array_unref(tail);
        }
    }
    g_list_free(sorted);
    forget(cuts);
}
