/* connection_table.c
 * Where connections begin and end, and which one a packet belongs to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "connection_table.h"

#include "opening/opening.h"
#include "pauses.h"
#include "redirect.h"
#include "sequence.h"
#include "wireshark/builtin.h"
#include "wireshark/passes.h"

#define LINGER   KAFKA_MINUTE /* TIME_WAIT on Linux */
#define MAX_IDLE (24 * KAFKA_HOUR)

/* What is left of the connection of a tcp.stream, for one that TCP takes for its continuation. */
typedef struct {
    uint8_t has_ended : 1;
    uint8_t broker_index : 1;
    uint8_t content : 3;
    uint32_t paired; /* of a redirect: the other stream, plus 1 */
} remains;

static const kafka_connection_hooks *hooks;
static GHashTable *by_endpoints; /* -> the connection that was used last; NULL: there are none */
static GHashTable *by_id;
static GArray *streams;              /* remains, by tcp.stream */
static GQueue open_ones, ended_ones; /* by the time of their last packet */
uint64_t kafka_last_connection_id;
static kafka_direction *current;  /* of the last packet of the first pass */
static kafka_direction *previous; /* the last one found, on any pass: the next packet often has its connection */
static uint32_t new_bytes;
static kafka_tcp_segment current_segment;
static tvbuff_t *current_source; /* of that segment; NULL: it has not been looked for, or was not found */

/* -------------------------------------------------------------------------------------------------------- the table */

/* The entry that was the newest with the packet's endpoints at its frame. */
static kafka_connection *
find_entry(const packet_info *pinfo)
{
    const kafka_endpoints key = kafka_endpoints_of(pinfo);
    kafka_connection *last = by_endpoints ? g_hash_table_lookup(by_endpoints, &key) : NULL, *found = last;

    while (found && found->later && found->later->first_seen.frame <= pinfo->num)
        found = found->later;
    while (found && found->earlier && found->first_seen.frame > pinfo->num)
        found = found->earlier;
    if (found != last)
        g_hash_table_replace(by_endpoints, &found->endpoints, found);
    return found;
}

static kafka_connection *
look_up(const packet_info *pinfo)
{
    kafka_connection *last = previous ? previous->connection : NULL;

    if (last && !last->later && !last->redirect && last->first_seen.frame <= pinfo->num &&
        kafka_is_in_direction(&last->directions[kafka_direction_index(pinfo)], pinfo))
        return last;

    kafka_connection *found = find_entry(pinfo);
    if (!found || (found->detached_frame != 0 && found->detached_frame <= pinfo->num))
        return NULL;
    return found->joined ? found->joined : found;
}

static void
enqueue(kafka_connection *connection, GQueue *queue)
{
    if (connection->queue)
        g_queue_unlink(connection->queue, &connection->link);
    connection->queue = queue;
    if (queue)
        g_queue_push_tail_link(queue, &connection->link);
}

/* -------------------------------------------------------------------------------------------------------- beginning */

static remains *
remains_of(uint32_t stream)
{
    if (stream >= streams->len)
        g_array_set_size(streams, stream + 1);
    return &g_array_index(streams, remains, stream);
}

/* Takes over what TCP knows. Its SYN is that of an earlier connection if TCP has not noticed this one begin. */
static void
bind_to_tcp(kafka_direction *direction, packet_info *pinfo)
{
    kafka_connection *connection = direction->connection;
    kafka_tcp_conversation tcp = kafka_tcp_conversation_of(pinfo);

    connection->stream = tcp.stream;
    connection->syn_port = tcp.syn_port;
    direction->tcp = tcp.forward;
    direction->peer->tcp = tcp.reverse;
    direction->has_syn = direction->peer->has_syn =
        tcp.forward && tcp.syn_port != 0 && (connection->opened.frame != 0 || !remains_of(tcp.stream)->has_ended);
    if (direction->has_syn && connection->opened.frame == 0) /* its SYN came before the port was known */
        connection->opened = kafka_moment_of((kafka_arrival){ tcp.first_frame, 0, tcp.first_time });
}

static void
bind_to_opening(kafka_direction *direction, const packet_info *pinfo, kafka_opening *opening)
{
    direction->connection->opening = opening;
    direction->opening = &opening->sides[kafka_direction_index(pinfo)];
    direction->peer->opening = &opening->sides[!kafka_direction_index(pinfo)];
}

/* Each of TCP's streams has its own relative sequence numbers, and a later pass visits the streams in any order. */
static void
use_flows_of_packet(kafka_direction *direction, packet_info *pinfo)
{
    kafka_tcp_conversation tcp = kafka_tcp_conversation_of(pinfo);

    if (tcp.forward) {
        direction->tcp = tcp.forward;
        direction->peer->tcp = tcp.reverse;
    }
}

/* TCP may withhold all segments of a connection that it takes for retransmissions of an earlier one. */
static void
continue_stream(kafka_connection *connection, const remains *earlier)
{
    connection->from_broker = &connection->directions[earlier->broker_index];
    connection->from_client = connection->from_broker->peer;
    connection->from_client->content = connection->from_broker->content = earlier->content;
    connection->matched_port = connection->from_broker->source_port;
    connection->is_dissected = earlier->content != KAFKA_CONTENT_UNKNOWN;
}

static kafka_connection *
allocate(const packet_info *pinfo)
{
    const kafka_endpoints key = kafka_endpoints_of(pinfo);
    kafka_connection *connection = g_malloc0(sizeof *connection + kafka_address_bytes(&key));

    connection->endpoints = kafka_copy_endpoints(&key, connection->addresses);
    for (unsigned i = 0; i < 2; i++) {
        connection->directions[i] = (kafka_direction){
            .connection = connection,
            .peer = &connection->directions[!i],
            .source = i == 0 ? connection->endpoints.source : connection->endpoints.destination,
            .source_port = key.ports[i],
            .last_segment = kafka_now.ns,
        };
    }
    return connection;
}

static void
replace(kafka_connection *connection)
{
    if (connection && connection->queue == &open_ones) {
        kafka_end_connection(connection);
        hooks->on_replaced(connection);
    }
}

/* Adds an entry for the packet's endpoints, and ends the connection that had them. */
static kafka_connection *
add_entry(const packet_info *pinfo)
{
    kafka_connection *connection = allocate(pinfo), *earlier = find_entry(pinfo);

    if (!by_endpoints) {
        by_endpoints = g_hash_table_new(kafka_hash_endpoints, kafka_equal_endpoints);
        by_id = g_hash_table_new(NULL, NULL);
        streams = g_array_new(false, true, sizeof(remains));
    }
    replace(look_up(pinfo));
    connection->first_seen = (kafka_moment){ pinfo->num, kafka_now.repeat, kafka_now.ns };
    connection->earlier = earlier;
    if (earlier)
        earlier->later = connection;
    g_hash_table_replace(by_endpoints, &connection->endpoints, connection);
    return connection;
}

static kafka_connection *
begin_connection(packet_info *pinfo, const kafka_tcp_segment *segment)
{
    kafka_connection *connection = add_entry(pinfo);
    bool is_syn = segment && segment->flags & TH_SYN;

    connection->id = ++kafka_last_connection_id;
    connection->link.data = connection;
    connection->begins_with_syn = is_syn;
    if (is_syn)
        connection->opened = kafka_moment_of(kafka_arrival_of(pinfo));
    g_hash_table_insert(by_id, GSIZE_TO_POINTER(connection->id), connection);
    enqueue(connection, &open_ones);

    kafka_direction *direction = &connection->directions[kafka_direction_index(pinfo)];
    bind_to_tcp(direction, pinfo);
    bind_to_opening(direction, pinfo, kafka_opening_for_connection(pinfo, segment));
    kafka_set_server(&connection->conversation, pinfo,
                     is_syn                 ? !(segment->flags & TH_ACK)
                     : connection->syn_port ? pinfo->destport == connection->syn_port
                                            : pinfo->destport <= pinfo->srcport);
    if (segment && remains_of(connection->stream)->has_ended)
        continue_stream(connection, remains_of(connection->stream));
    return connection;
}

/* -------------------------------------------------------------------------------------------------------- redirects */

/*
 * Adds the stream of the packet `added` to the connection of the packet `own`. Responses come from the address that the
 * client has dialed, unless they are captured before the translation is reversed: then only requests have Kafka's port.
 */
static void
join(kafka_connection *connection, packet_info *own, packet_info *added, bool adds_requests)
{
    kafka_connection *redirect = add_entry(added);
    packet_info *request = adds_requests ? added : own, *response = adds_requests ? own : added;
    bool requests_have_broker = kafka_has_port(request->destport) && !kafka_has_port(response->srcport);

    kafka_set_server(&connection->conversation, own, !adds_requests);
    kafka_set_server(&redirect->conversation, added, adds_requests);
    if (adds_requests == requests_have_broker) {
        const kafka_direction proxy = *connection->from_broker;
        connection->from_broker->source = redirect->from_broker->source;
        connection->from_broker->source_port = redirect->from_broker->source_port;
        redirect->from_broker->source = proxy.source;
        redirect->from_broker->source_port = proxy.source_port;
    }
    redirect->joined = connection;
    connection->redirect = redirect;
    connection->conversation.sure_of_server = true;
    connection->broker_side = NULL;
    if (adds_requests)
        bind_to_opening(connection->from_client, request, kafka_opening_for_connection(request, NULL));
    connection->from_client->tcp = kafka_tcp_flow_of(request);
    connection->from_broker->tcp = kafka_tcp_flow_of(response);
    connection->stream = kafka_tcp_conversation_of(request).stream;
    redirect->stream = kafka_tcp_conversation_of(response).stream;
    remains_of(connection->stream)->paired = redirect->stream + 1;
    remains_of(redirect->stream)->paired = connection->stream + 1;
}

uint32_t
kafka_paired_stream(uint32_t stream)
{
    return streams && remains_of(stream)->paired != 0 ? remains_of(stream)->paired - 1 : stream;
}

/* The connection whose other direction a segment is, although its server differs; NULL if there is none. */
static kafka_connection *
join_other_half(packet_info *pinfo, const kafka_tcp_segment *segment, bool may_begin)
{
    kafka_half half;

    if (!kafka_find_other_half(pinfo, segment, &half))
        return NULL;

    kafka_connection *connection = look_up(half.packet);
    if (connection && connection->last_seen.frame >= half.when.frame) {
        if (connection->queue != &open_ones || connection->redirect ||
            kafka_direction_in(connection, half.packet)->peer->segments > 0)
            return NULL;
        join(connection, half.packet, pinfo, !half.is_from_client);
        return connection;
    }
    if (!may_begin || !half.is_syn)
        return NULL;
    connection = begin_connection(pinfo, segment); /* the SYN came before anything showed that this is Kafka */
    join(connection, pinfo, half.packet, half.is_from_client);
    if (half.is_from_client)
        connection->opened = half.when;
    return connection;
}

/* ---------------------------------------------------------------------------------------------------------- packets */

static inline bool
is_current(const packet_info *pinfo)
{
    return current && current->connection->last_seen.frame == pinfo->num && !PINFO_FD_VISITED(pinfo) &&
           (kafka_is_in_direction(current, pinfo) ||
            (kafka_direction_in(current->connection, pinfo) == current && look_up(pinfo) == current->connection));
}

kafka_direction *
kafka_find_direction(packet_info *pinfo)
{
    if (is_current(pinfo))
        return current;

    kafka_connection *connection = look_up(pinfo);
    if (!connection)
        return NULL;
    return previous = kafka_direction_in(connection, pinfo);
}

/* On a reused port, TCP begins another stream with a SYN even if a later segment has overtaken it. */
static bool
begins_another(const kafka_direction *direction, packet_info *pinfo, const kafka_tcp_segment *segment)
{
    return kafka_is_of_later_connection(direction, segment) ||
           (segment->flags & TH_SYN && direction->connection->opened.frame == 0 && !direction->connection->redirect &&
            kafka_tcp_conversation_of(pinfo).stream != direction->connection->stream);
}

static kafka_direction *
add_packet(kafka_direction *direction, const kafka_tcp_segment *segment)
{
    kafka_connection *connection = direction->connection;

    if (kafka_now.ns / KAFKA_SECOND != connection->last_seen.ns / KAFKA_SECOND)
        enqueue(connection, connection->queue);
    connection->last_seen = kafka_now;
    if (kafka_now.ns - direction->last_segment >= KAFKA_MIN_BLIND_TIME && segment)
        kafka_anchor_after_pause(direction, segment);
    direction->last_segment = kafka_now.ns;
    new_bytes = segment ? kafka_apply_numbers(direction, segment) : 0;
    current_source = NULL;
    return current = previous = direction;
}

kafka_direction *
kafka_direction_of_segment(packet_info *pinfo, const kafka_tcp_segment *segment, bool may_begin)
{
    if (!may_begin && !kafka_has_connections())
        return NULL;
    if (is_current(pinfo))
        return current;

    kafka_connection *connection = look_up(pinfo);
    kafka_direction *direction = connection && connection->queue ? kafka_direction_in(connection, pinfo) : NULL;

    if (direction && !(segment && begins_another(direction, pinfo, segment))) {
        if (segment && segment->flags & TH_SYN && kafka_tcp_conversation_of(pinfo).stream != connection->stream)
            connection->has_later_stream = true;
        return add_packet(direction, segment);
    }

    /* A reused port leads to Kafka again, unless it goes to a proxy that takes all traffic. */
    if (direction && kafka_is_in_direction(direction, pinfo)) {
        may_begin = true;
    } else if (direction && segment->flags & TH_SYN) {
        replace(connection);
        find_entry(pinfo)->detached_frame = pinfo->num;
    }
    connection = segment ? join_other_half(pinfo, segment, may_begin) : NULL;
    if (!connection && may_begin)
        connection = begin_connection(pinfo, segment);
    return connection ? add_packet(kafka_direction_in(connection, pinfo), segment) : NULL;
}

kafka_direction *
kafka_continue_connection(packet_info *pinfo, tvbuff_t *frame, const kafka_tcp_segment *segment,
                          kafka_segment_test test)
{
    kafka_begin_frame(pinfo);

    kafka_direction *direction = kafka_find_direction(pinfo);
    if (!direction || !direction->connection->queue || !test(direction, segment) ||
        kafka_is_of_later_connection(direction, segment))
        return NULL;
    add_packet(direction, segment);
    current_segment = *segment;
    current_source = frame;
    return direction;
}

tvbuff_t *
kafka_segment_of(const packet_info *pinfo, kafka_tcp_segment *segment)
{
    if (!current_source || !is_current(pinfo))
        return kafka_find_tcp_segment(pinfo, segment);
    *segment = current_segment;
    return current_source;
}

kafka_direction *
kafka_direction_of(packet_info *pinfo)
{
    kafka_direction *direction = NULL;

    if (PINFO_FD_VISITED(pinfo)) {
        direction = kafka_find_direction(pinfo);
    } else {
        kafka_begin_frame(pinfo);
        if (is_current(pinfo))
            direction = current;
    }
    if (!direction) {
        tvbuff_t *source = kafka_find_tcp_segment(pinfo, &current_segment);
        direction = kafka_direction_of_segment(pinfo, source ? &current_segment : NULL, true);
        current_source = source;
    }

    kafka_connection *connection = direction->connection;
    if (connection->redirect) {
        connection->matched_port = connection->from_broker->source_port;
        direction->tcp = kafka_tcp_flow_of(pinfo); /* relative sequence numbers differ between the streams */
    } else if (!connection->is_dissected) {
        connection->matched_port = pinfo->match_uint;
        if (connection->first_seen.frame != pinfo->num) /* TCP may have begun another conversation at the SYN-ACK */
            bind_to_tcp(direction, pinfo);
    } else if (connection->has_later_stream) {
        use_flows_of_packet(direction, pinfo);
    }
    connection->is_dissected = true;
    return direction;
}

uint32_t
kafka_new_bytes(void)
{
    return new_bytes;
}

kafka_connection *
kafka_connection_with_id(uint64_t id)
{
    return by_id ? g_hash_table_lookup(by_id, GSIZE_TO_POINTER(id)) : NULL;
}

static int
compare_ids(const void *first, const void *second)
{
    uint64_t a = (*(const kafka_connection *const *)first)->id, b = (*(const kafka_connection *const *)second)->id;

    return (a > b) - (a < b);
}

GPtrArray *
kafka_list_connections(void)
{
    GPtrArray *all = g_ptr_array_sized_new(open_ones.length + ended_ones.length);

    for (const GList *link = open_ones.head; link; link = link->next)
        g_ptr_array_add(all, link->data);
    for (const GList *link = ended_ones.head; link; link = link->next)
        g_ptr_array_add(all, link->data);
    g_ptr_array_sort(all, compare_ids);
    return all;
}

/* ----------------------------------------------------------------------------------------------------------- ending */

void
kafka_end_connection(kafka_connection *connection)
{
    kafka_content content = connection->from_client->content;

    if (connection->queue != &open_ones)
        return;
    enqueue(connection, &ended_ones);
    if (connection->redirect) /* the next connection to the proxy may be for any server */
        return;
    *remains_of(connection->stream) =
        (remains){ true, connection->from_broker == &connection->directions[1],
                   content == KAFKA_CONTENT_KAFKA || content == KAFKA_CONTENT_TLS ? content : KAFKA_CONTENT_UNKNOWN,
                   0 };
}

static void
free_connection(kafka_connection *connection)
{
    previous = NULL;
    hooks->on_freed(connection);
    kafka_clear_conversation(&connection->conversation);
    kafka_free_path(&connection->from_client->path);
    kafka_free_path(&connection->from_broker->path);
    g_free(connection);
}

static void
remove_entry(kafka_connection *connection)
{
    kafka_connection *other = connection->later ? connection->later : connection->earlier;

    if (connection->earlier)
        connection->earlier->later = connection->later;
    if (connection->later)
        connection->later->earlier = connection->earlier;
    if (other)
        g_hash_table_replace(by_endpoints, &other->endpoints, other);
    else
        g_hash_table_remove(by_endpoints, &connection->endpoints);
    free_connection(connection);
}

static void
retire(kafka_connection *connection)
{
    kafka_end_connection(connection);
    hooks->on_retired(connection);
    kafka_release_owned(&connection->owner);
    kafka_clear_conversation(&connection->conversation);
    enqueue(connection, NULL);
    g_hash_table_remove(by_id, GSIZE_TO_POINTER(connection->id));
    if (!kafka_is_only_pass)
        return;
    if (connection->redirect)
        remove_entry(connection->redirect);
    remove_entry(connection);
}

static void
retire_idle(GQueue *queue, int64_t idle)
{
    for (kafka_connection *oldest; (oldest = g_queue_peek_head(queue)) && kafka_now.ns - oldest->last_seen.ns > idle;) {
        if (hooks->is_busy(oldest)) { /* the end of the capture will show its bytes */
            oldest->last_seen.ns = kafka_now.ns;
            enqueue(oldest, queue);
        } else {
            retire(oldest);
        }
    }
}

void
kafka_begin_frame(const packet_info *pinfo)
{
    if (!kafka_enter_frame(pinfo))
        return;
    current = NULL;
    kafka_settle_passes();
    kafka_roll_back();
    kafka_release_frame_exchanges();
    if (ended_ones.length > 0)
        retire_idle(&ended_ones, LINGER);
    if (open_ones.length > 0)
        retire_idle(&open_ones, MAX_IDLE);
    kafka_expire_entries();
}

static gboolean
free_all_with(void *key _U_, void *value, void *data _U_)
{
    kafka_connection *connection = value;

    while (connection->earlier)
        connection = connection->earlier;
    for (kafka_connection *later; connection; connection = later) {
        later = connection->later;
        free_connection(connection);
    }
    return true;
}

void
kafka_forget_connections(void)
{
    kafka_roll_back();
    kafka_release_frame_exchanges();
    if (by_endpoints)
        g_hash_table_foreach_steal(by_endpoints, free_all_with, NULL);
    g_clear_pointer(&by_endpoints, g_hash_table_unref);
    g_clear_pointer(&by_id, g_hash_table_unref);
    g_clear_pointer(&streams, g_array_unref);
    g_queue_init(&open_ones);
    g_queue_init(&ended_ones);
    current = NULL;
    kafka_last_connection_id = 0;
    kafka_forget_halves();
    kafka_forget_openings();
    kafka_reset_tables();
    kafka_reset_clock();
}

void
kafka_register_connections(const kafka_connection_hooks *all)
{
    hooks = all;
}
