/* legs.c
 * Connections that a capture has twice: before and after NAT or a proxy
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "legs.h"

#include "cluster/brokers.h"
#include "cluster/connections.h"
#include "conversation/apis.h"
#include "conversation/bootstrap.h"
#include "conversation/connection_table.h"
#include "observer/observer.h"
#include "records/record_batch.h"

#define RECENT_BITS   12
#define ROUTE_BITS    8
#define WAYS          4   /* requests that share a slot of the table */
#define KEY_LENGTH    12  /* size, API key, version and correlation ID */
#define HASHED_LENGTH 256 /* of a request without records */
#define MAX_DELAY_MS  1000
#define MAX_RETRY_MS  4000 /* behind a PROXY header: HAProxy connects three more times, a second apart */
#define MIN_NESTED    2

typedef struct {
    uint64_t hash;
    uint64_t connection; /* its ID; 0: none */
    unsigned number;     /* of the request in its connection */
    uint32_t sequence;
    double time_ms;
} request;

/* A response that waits for the other connection's with the same correlation ID. */
typedef struct {
    uint64_t connection; /* its ID; 0: none */
    int32_t correlation_id;
    uint64_t origin; /* see origin_of() */
    bool has_error;
} sample;

typedef struct kafka_leg {
    request twin;     /* of the last request that had one, until the response arrives */
    uint64_t partner; /* the ID of that twin's connection */
    uint64_t copier;  /* the ID of the connection that has last repeated a SASL token of this one */
    uint64_t route;   /* see route_of() */
    uint64_t first;   /* the ID of the connection that has most of the twins */
    unsigned lead;    /* of that connection over all others, as in Boyer and Moore's majority vote */

    sample sample;            /* one at a time, so that pipelined requests need no more memory */
    uint64_t repeater;        /* the ID of the connection that has last repeated a request of this one */
    uint64_t strangers[WAYS]; /* the IDs of the last connections whose responses had another origin */

    uint32_t correlation_id;
    unsigned twins;
    unsigned nested;
    unsigned last_twinned; /* the number of the last request with a twin */
    unsigned working;      /* twins that are not among the requests with which every client starts */
    bool is_adjacent;      /* it begins on the host where the connection of its twins ends */
    bool is_relayed;       /* by a host that is evidently a proxy */
    bool is_proven;        /* by a request */
    bool is_refuted;       /* as a proxy: the first leg was once answered first*/
} kafka_leg;

static request *recent;                  /* by hash; a new request displaces the oldest one of its slot */
static uint64_t routes[1 << ROUTE_BITS]; /* of proxies, by hash; a new route displaces the one in its slot */

/* NULL if the request has no records. */
static const kafka_record_counts *
first_records(const kafka_message_summary *message)
{
    const kafka_partition_row *row = message->api && message->api->request->has_records ? message->partitions : NULL;

    while (row && !row->records)
        row = row->next;
    return row ? row->records : NULL;
}

static uint64_t
mix(uint64_t value)
{
    value *= UINT64_C(0x9e3779b97f4a7c15);
    return value ^ value >> 32;
}

/* A request with records is hashed up to the CRC of its first batch, which is there even if records are omitted. */
static uint64_t
hash_request(const kafka_reader *r, const kafka_record_counts *records)
{
    bool has_crc = records && records->at + KAFKA_BATCH_CODEC_OFFSET <= r->captured;
    uint32_t length = has_crc ? records->at + KAFKA_BATCH_CODEC_OFFSET : MIN(r->captured, HASHED_LENGTH);
    uint64_t hash = 0;

    for (uint32_t at = 0; at < length; at += sizeof hash)
        hash = mix(hash ^ pntoh64(r->data + MIN(at, length - sizeof hash)));
    return hash;
}

static bool
is_unanswered(const request *earlier)
{
    const kafka_connection *connection = kafka_connection_with_id(earlier->connection);

    return connection && connection->conversation.answered < earlier->number;
}

static bool
have_same_server(const kafka_connection *a, const kafka_connection *b)
{
    return a->from_broker->source_port == b->from_broker->source_port &&
           addresses_equal(&a->from_broker->source, &b->from_broker->source);
}

static bool
is_loopback(const address *host)
{
    static const uint8_t ipv6[16] = { [15] = 1 };

    return host->type == AT_IPv4 ? *(const uint8_t *)host->data == 127
                                 : host->type == AT_IPv6 && memcmp(host->data, ipv6, sizeof ipv6) == 0;
}

static bool
have_same_client(const kafka_connection *a, const kafka_connection *b)
{
    return addresses_equal(&a->from_client->source, &b->from_client->source);
}

/* Only a redirect leads from another address to a loopback address. That shows before the broker's first segment. */
static bool
is_redirected(const kafka_connection *connection)
{
    return connection->redirect ||
           (is_loopback(&connection->from_broker->source) && !is_loopback(&connection->from_client->source));
}

/* A redirect spares only the connections of its proxy. At a broker, Istio's proxy connects from a loopback address. */
static bool
is_of_sidecar(const kafka_connection *first, const kafka_connection *second)
{
    if (have_same_client(first, second))
        return is_redirected(first) && !is_redirected(second);
    return is_loopback(&second->from_client->source) && !is_loopback(&first->from_client->source) &&
           (is_redirected(first) || have_same_server(first, second));
}

/* The model's clusters count only for one client's connections, because a proxy's address may lead to several. */
static bool
are_strangers(const kafka_connection *first, const kafka_connection *second)
{
    for (unsigned i = 0; second->leg && i < WAYS; i++)
        if (second->leg->strangers[i] == first->id)
            return true;
    return first->broker && have_same_client(first, second) && !is_redirected(first) &&
           kafka_clusters_differ(kafka_broker_of(first), kafka_broker_of(second));
}

static bool
is_twin(const request *earlier, const request *later, const kafka_connection *second)
{
    double max_delay = second->opening->has_proxy_header && later->number == 1 ? MAX_RETRY_MS : MAX_DELAY_MS;

    if (earlier->hash != later->hash || ABS(later->time_ms - earlier->time_ms) > max_delay || !is_unanswered(earlier))
        return false;

    const kafka_connection *first = kafka_connection_with_id(earlier->connection);
    if (are_strangers(first, second))
        return false;

    /* A proxy still forwards the last requests of a client that has closed its connection. */
    if (first->closed_by != KAFKA_NOBODY && !(second->leg && second->leg->partner == first->id))
        return false;
    return !have_same_client(first, second) || !have_same_server(first, second) || is_of_sidecar(first, second);
}

/*
 * Without a producer ID, equal batches also come from an application that writes to two clusters, and from instances of
 * one application that write to the same broker.
 */
static bool
is_proof(const kafka_connection *first, const kafka_connection *second, bool has_same_sequence,
         const kafka_record_counts *records)
{
    if (is_of_sidecar(first, second) ||
        (has_same_sequence && first->from_client->source_port == second->from_client->source_port))
        return true;
    if (!records || records->batches == 0)
        return false;
    if (records->producer.id >= 0)
        return true;
    return !have_same_client(first, second) && (has_same_sequence || !have_same_server(first, second));
}

static bool
is_adjacent(const kafka_connection *first, const kafka_connection *second)
{
    return !have_same_server(first, second) &&
           (is_loopback(&first->from_broker->source) ||
            addresses_equal(&first->from_broker->source, &second->from_client->source));
}

/* A hash of both servers and of the host between them; 0 if the endpoints do not look like those of a proxy. */
static uint64_t
route_of(const kafka_connection *first, const kafka_connection *second)
{
    if (have_same_server(first, second) || (have_same_client(first, second) && !is_adjacent(first, second)))
        return 0;

    unsigned hosts = add_address_to_hash(0, &first->from_broker->source);
    hosts = add_address_to_hash(hosts, &second->from_client->source);
    hosts = add_address_to_hash(hosts, &second->from_broker->source);

    uint32_t ports = first->from_broker->source_port << 16 | second->from_broker->source_port;
    return ((uint64_t)hosts << 32 | ports) * UINT64_C(0x9e3779b97f4a7c15);
}

static uint64_t *
slot_of(uint64_t route)
{
    return &routes[route >> (64 - ROUTE_BITS)];
}

static bool
is_known_route(uint64_t route)
{
    return route != 0 && *slot_of(route) == route;
}

/* Two new clusters assign the same offsets. Only a common cluster ID tells a transparent proxy from such a client. */
static bool
may_write_to_both(const kafka_connection *first, const kafka_connection *second)
{
    if (!have_same_client(first, second) || is_adjacent(first, second) || !first->broker)
        return false;

    const kafka_cluster *cluster = kafka_broker_of(first)->cluster;
    return !cluster || cluster != kafka_broker_of(second)->cluster;
}

/* Is a single twin enough to show a proxy? A client on the host of one broker may send the same request to another. */
static bool
is_relayed(const kafka_connection *first, const kafka_connection *second, bool is_working)
{
    if (is_known_route(route_of(first, second)))
        return true;
    if (!is_adjacent(first, second))
        return false;
    if (second->opening->has_proxy_header && !first->opening->has_proxy_header)
        return true;
    return is_working && !is_loopback(&first->from_broker->source) && !have_same_client(first, second);
}

/* Does the order of responses show a proxy? `has_twin` is about the connection's last request. */
static bool
is_proxied(const kafka_leg *leg, unsigned nested, bool has_twin)
{
    return nested >= MIN_NESTED && !leg->is_refuted && (leg->working >= MIN_NESTED || (leg->is_adjacent && has_twin));
}

static kafka_leg *
leg_of(kafka_connection *connection)
{
    if (!connection->leg)
        connection->leg = g_new0(kafka_leg, 1);
    return connection->leg;
}

static void
add_twin(kafka_connection *second, const request *twin, const request *later, const kafka_record_counts *records,
         bool is_working)
{
    const kafka_connection *first = kafka_connection_with_id(twin->connection);
    kafka_leg *leg = leg_of(second);

    if (records && may_write_to_both(first, second))
        is_working = false;
    if (leg->lead == 0)
        leg->first = first->id;
    leg->lead = leg->first == first->id ? leg->lead + 1 : leg->lead - 1;
    leg->twin = *twin;
    leg->twins++;
    leg->last_twinned = later->number;
    if (is_working)
        leg->working++;
    if (leg->partner != first->id)
        leg->sample.connection = 0;
    leg->partner = first->id;
    leg->route = route_of(first, second);
    leg->is_adjacent = is_adjacent(first, second);
    leg->is_relayed = is_relayed(first, second, is_working);
    if (is_proof(first, second, twin->sequence == later->sequence, records))
        leg->is_proven = true;
}

static void
compare_request(const kafka_dissection *m, kafka_connection *connection, uint32_t sequence)
{
    const kafka_reader *r = &m->reader;
    const kafka_record_counts *records = first_records(&m->builder.summary);
    request later = { hash_request(r, records), connection->id, m->earlier_requests + 1, sequence,
                      nstime_to_msec(&r->pinfo->abs_ts) };

    kafka_identify_connection(connection);
    if (!recent)
        recent = g_new0(request, WAYS << RECENT_BITS);

    request *slot = &recent[WAYS * (later.hash >> (64 - RECENT_BITS))], *twin = slot;
    while (twin < slot + WAYS && !is_twin(twin, &later, connection))
        twin++;
    if (twin < slot + WAYS) {
        add_twin(connection, twin, &later, records, !kafka_is_bootstrap_api(tvb_get_ntohis(r->tvb, KAFKA_SIZE_LENGTH)));
        connection->leg->correlation_id = tvb_get_ntohl(r->tvb, KEY_LENGTH - sizeof(uint32_t));
        kafka_leg *first = leg_of(kafka_connection_with_id(twin->connection));
        first->repeater = connection->id;
        if (kafka_has_raw_tokens(m->exchange))
            first->copier = connection->id;
    }
    memmove(slot + 1, slot, (WAYS - 1) * sizeof *slot);
    *slot = later;
}

static void
compare_response(kafka_leg *leg, tvbuff_t *tvb)
{
    if (leg->twin.connection == 0 || tvb_get_ntohl(tvb, KAFKA_SIZE_LENGTH) != leg->correlation_id)
        return;
    leg->nested = is_unanswered(&leg->twin) ? leg->nested + 1 : 0;
    leg->is_refuted = leg->is_refuted || leg->nested == 0;
    leg->twin.connection = 0;
    if (leg->is_refuted && is_known_route(leg->route))
        *slot_of(leg->route) = 0;
    else if (leg->route != 0 && is_proxied(leg, leg->nested, true))
        *slot_of(leg->route) = leg->route;
}

/* A hash of the base offsets, or else of the cluster ID; 0 if there is neither. A proxy may change all other fields. */
static uint64_t
origin_of(const kafka_message_summary *response)
{
    uint64_t hash = 0;

    if (!response->api->request->has_records) {
        kafka_span cluster = kafka_string_in(response, KAFKA_CLUSTER_ID);
        for (uint32_t i = 0; i < cluster.length; i++)
            hash = mix(hash + (uint8_t)cluster.bytes[i]);
        return hash;
    }
    for (const kafka_partition_row *row = response->partitions; row; row = row->next) {
        if (row->error != 0 || row->offset < 0)
            return 0;
        hash += mix(mix((uint64_t)row->offset + 1) + (uint32_t)row->partition);
    }
    return hash;
}

/* Equal clients send equal requests, so a connection that repeats a stranger's may be another one's second leg. */
static void
add_stranger(kafka_connection *second, uint64_t stranger)
{
    kafka_leg *leg = second->leg;

    memmove(leg->strangers + 1, leg->strangers, (WAYS - 1) * sizeof *leg->strangers);
    leg->strangers[0] = stranger;
    if (leg->first != stranger)
        return;
    if (is_known_route(leg->route))
        *slot_of(leg->route) = 0;
    leg->twin.connection = 0;
    leg->lead = leg->nested = leg->working = 0;
    leg->is_proven = leg->is_relayed = second->is_second_leg = false;
}

/* `response` is on `second`, which may be NULL, or on the connection that it repeats. */
static void
compare_origins(kafka_connection *second, const kafka_connection *own, const kafka_message_summary *response)
{
    if (!second || !second->leg || !response->api || response->is_partial)
        return;
    if (own != second && own->id != second->leg->partner)
        return;

    sample *kept = &second->leg->sample;
    sample now = { own->id, response->correlation_id, origin_of(response), response->errors != NULL };
    bool is_pair = kept->connection != own->id;
    bool is_same_request = kept->correlation_id == now.correlation_id;
    bool is_after_kept = is_pair && kept->correlation_id < now.correlation_id;
    bool is_retry = !is_pair && is_same_request; /* After a retry, the last response counts. */
    if (kept->connection == 0 || is_after_kept || is_retry) {
        *kept = now;
    } else if (is_pair && is_same_request) {
        if (kept->origin != 0 && now.origin != 0 && kept->origin != now.origin)
            add_stranger(second, second->leg->partner);
        else if (own != second && kept->has_error && !now.has_error) /* A proxy can do this only by a retry. */
            second->leg->nested = 0;
        kept->connection = 0;
    }
}

/* A proxy cannot answer a token before the broker has. The other broker may never answer, if it refuses the login. */
static void
compare_server_token(const kafka_leg *leg)
{
    kafka_connection *second = leg && leg->copier != 0 ? kafka_connection_with_id(leg->copier) : NULL;

    if (!second || !second->leg || second->leg->is_proven)
        return;
    if (!second->conversation.sasl.unanswered || g_queue_is_empty(second->conversation.sasl.unanswered))
        return;
    second->leg->is_refuted = true;
    second->is_second_leg = false;
}

void
kafka_compare_legs(const kafka_dissection *m, const kafka_transport *transport)
{
    kafka_connection *connection = kafka_connection_of(m->conversation);

    if (!m->is_request && kafka_has_raw_tokens(m->exchange))
        compare_server_token(connection->leg);
    if (m->reader.captured < KEY_LENGTH)
        return;
    if (m->is_request) {
        compare_request(m, connection, transport->sequence);
    } else if (connection->leg) {
        compare_response(connection->leg, m->reader.tvb);
        if (connection->leg->twins > 0)
            compare_origins(connection, connection, &m->builder.summary);
        compare_origins(kafka_connection_with_id(connection->leg->repeater), connection, &m->builder.summary);
    }
}

static bool
repeats_connection(const kafka_dissection *m)
{
    const kafka_leg *leg = kafka_connection_of(m->conversation)->leg;

    if (!leg || leg->twins <= m->earlier_requests / 2)
        return false;
    if (leg->is_proven)
        return true;

    bool has_twin = leg->last_twinned >= m->conversation->requests;
    if (has_twin && leg->is_relayed && !leg->is_refuted)
        return true;

    /*
     * The response will be judged like its request, so on a possible route it is expected to be nested as well.
     * But a client begins its connections to all brokers with the same requests.
     */
    bool is_pending = has_twin && leg->twin.connection != 0 && leg->route != 0 && leg->working > 0;
    return is_proxied(leg, is_pending ? leg->nested + 1 : leg->nested, has_twin);
}

/* Later passes judge all messages of a connection alike, by what is known at its end. */
bool
kafka_is_second_leg(const kafka_dissection *m)
{
    kafka_exchange *exchange = m->exchange;

    if (!exchange || exchange->request_frame == 0 || PINFO_FD_VISITED(m->reader.pinfo))
        return repeats_connection(m);
    if (m->is_request)
        exchange->is_second_leg = repeats_connection(m);
    return exchange->is_second_leg;
}

uint64_t
kafka_first_leg_of(const kafka_connection *second)
{
    return second->leg->first;
}

void
kafka_forget_legs(void)
{
    g_clear_pointer(&recent, g_free);
    memset(routes, 0, sizeof routes);
}
