/* peers.c
 * Who talks to whom how much, from TCP alone
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

#include "conversation/tls_coverage.h"
#include "diagnosis/core/format.h"

#define MAX_ON_PAGE 5

static kafka_table peers =
    KAFKA_TABLE_OF(kafka_peer, "pairs of client host and broker", .lifetime = KAFKA_LASTING - 1);     /* by both */
static kafka_table second_legs = KAFKA_TABLE_OF(uint64_t, "captures", .lifetime = KAFKA_LASTING - 1); /* their number */

uint64_t
kafka_payload_of(const kafka_direction *direction)
{
    return direction->fin != 0 ? direction->fin - MIN(kafka_start_of_payload(direction), direction->fin)
                               : kafka_bytes_sent(direction);
}

static uint64_t
undecrypted_bytes(const kafka_connection *connection, uint64_t payload)
{
    if (kafka_has_failed_handshake(connection))
        return 0;
    if (kafka_is_wholly_encrypted(connection))
        return payload;
    return kafka_encrypted_bytes(connection->from_client).bytes + kafka_encrypted_bytes(connection->from_broker).bytes;
}

/* A plaintext listener takes a ClientHello for the size of a huge request, and closes the connection. */
static bool
is_failed_tls(const kafka_connection *connection)
{
    return kafka_has_seen_hello(connection) && connection->closed_by != KAFKA_NOBODY &&
           connection->from_broker->segments > 0 &&
           kafka_payload_of(connection->from_broker) <= 1; /* a FIN counts as one */
}

static void
on_retired(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_direction *client = connection->from_client, *broker = connection->from_broker;

    if (connection->is_second_leg) {
        *(uint64_t *)kafka_table_get(&second_legs, (kafka_key){ 0 }) += 1;
        return;
    }

    kafka_key key = { kafka_host_of(client), kafka_broker_of(connection), 0 };
    kafka_peer *peer = kafka_table_get(&peers, key);
    uint64_t undecrypted = undecrypted_bytes(connection, kafka_payload_of(client) + kafka_payload_of(broker));

    peer->host = key.first;
    peer->broker = key.second;
    peer->connections++;
    if (peer->connections == 1 || connection->first_seen.ns < peer->first.ns)
        peer->first = connection->first_seen;
    if (connection->last_seen.ns >= peer->last.ns)
        peer->last = connection->last_seen;
    if (connection->opened.frame != 0 && !connection->is_established && kafka_payload_of(client) == 0)
        peer->failed_connections++;
    peer->to_broker += kafka_payload_of(client);
    peer->from_broker += kafka_payload_of(broker);
    peer->undecrypted += undecrypted;
    peer->retransmissions += client->path.retransmissions + broker->path.retransmissions;
    if (is_failed_tls(connection))
        peer->failed_tls++;
    bool is_reset_by_broker =
        connection->is_established && connection->is_reset && connection->closed_by == KAFKA_BROKER;
    bool has_closed_tls = kafka_is_past_tls_handshake(connection) && broker->closing_alert.frame != 0;
    if (is_reset_by_broker && !has_closed_tls)
        peer->resets++;
    if (MAX(client->path.longest_stall, broker->path.longest_stall) > kafka_slow_ms * KAFKA_MILLISECOND)
        peer->stalls++;
    if ((connection->tls.is_used && !is_failed_tls(connection)) || undecrypted > 0)
        peer->is_encrypted = true;
    peer->is_synthetic |= connection->is_synthetic;
}

const kafka_analyzer kafka_peers_analyzer = { .on_retired = on_retired };

bool
kafka_are_peers(const char *host, const kafka_broker *broker)
{
    return kafka_table_find(&peers, (kafka_key){ host, broker, 0 }) != NULL;
}

static int
compare_peers(const void *first, const void *second)
{
    const kafka_peer *a = *(const kafka_peer *const *)first, *b = *(const kafka_peer *const *)second;
    uint64_t a_bytes = a->to_broker + a->from_broker, b_bytes = b->to_broker + b->from_broker;

    if (a_bytes != b_bytes)
        return a_bytes > b_bytes ? -1 : 1;
    return a->host != b->host ? strcmp(a->host, b->host) : strcmp(a->broker->label, b->broker->label);
}

GPtrArray *
kafka_list_peers(void)
{
    GPtrArray *all = g_ptr_array_new();

    for (kafka_peer *peer = kafka_table_first(&peers); peer; peer = kafka_table_next(peer))
        g_ptr_array_add(all, peer);
    g_ptr_array_sort(all, compare_peers);
    return all;
}

static void
append_peer(GString *page, const kafka_peer *peer)
{
    g_string_append_printf(page, "   %s -> %s: %" PRIu64 " connection%s", peer->host, peer->broker->label,
                           peer->connections, KAFKA_PLURAL(peer->connections));
    if (peer->failed_connections > 0)
        g_string_append_printf(page, " (%" PRIu64 " failed)", peer->failed_connections);
    if (peer->failed_tls > 0)
        g_string_append_printf(page, " (%" PRIu64 " failed TLS attempt%s)", peer->failed_tls,
                               KAFKA_PLURAL(peer->failed_tls));
    if (!peer->is_encrypted && peer->failed_tls == 0 && peer->to_broker + peer->from_broker > 0)
        g_string_append(page, ", not encrypted");
    g_string_append_printf(page, ", %s out, %s in", kafka_format_size(peer->to_broker).text,
                           kafka_format_size(peer->from_broker).text);
    if (peer->retransmissions > 0)
        g_string_append_printf(page, ", %" PRIu64 " retransmission%s", peer->retransmissions,
                               KAFKA_PLURAL(peer->retransmissions));
    g_string_append_c(page, '\n');
}

static void
append_count(GString *faults, uint64_t count, const char *name)
{
    if (count > 0)
        g_string_append_printf(faults, "%s%" PRIu64 " %s%s", faults->len ? ", " : "", count, name, KAFKA_PLURAL(count));
}

static void
append_health(GString *page, const kafka_peer *sum)
{
    GString *faults = g_string_new(NULL);

    append_count(faults, sum->retransmissions, "retransmission");
    append_count(faults, sum->stalls, "stalled connection");
    append_count(faults, sum->failed_connections, "failed connection");
    append_count(faults, sum->failed_tls, "failed TLS attempt");
    append_count(faults, sum->resets, "broker-side reset");
    if (faults->len > 0)
        g_string_append_printf(page, "TCP shows %s.\n", faults->str);
    else if (sum->to_broker == 0 || sum->from_broker == 0)
        g_string_append(page, "The capture has data in one direction only.\n");
    else if (sum->is_synthetic)
        g_string_append(page, "No broker refused or reset a connection.\n");
    else
        g_string_append(page, "TCP shows no lost segments or refused connections.\n");
    g_string_free(faults, true);
}

void
kafka_append_encrypted_peers(GString *page)
{
    GPtrArray *all = kafka_list_peers();
    kafka_peer sum = { 0 };

    for (unsigned i = 0; i < all->len; i++) {
        const kafka_peer *peer = all->pdata[i];
        sum.to_broker += peer->to_broker;
        sum.from_broker += peer->from_broker;
        sum.undecrypted += peer->undecrypted;
        sum.retransmissions += peer->retransmissions;
        sum.stalls += peer->stalls;
        sum.failed_connections += peer->failed_connections;
        sum.failed_tls += peer->failed_tls;
        sum.resets += peer->resets;
        sum.is_synthetic |= peer->is_synthetic;
    }
    if (sum.undecrypted > (sum.to_broker + sum.from_broker) / 2) {
        g_string_append(page, "\nMost traffic is encrypted. ");
        append_health(page, &sum);
        for (unsigned i = 0; i < MIN(all->len, MAX_ON_PAGE); i++)
            append_peer(page, all->pdata[i]);
        if (all->len > MAX_ON_PAGE)
            g_string_append_printf(page,
                                   "   And %u more. To list all, run kafkashark tshark -q -r FILE -z kafka,outcomes.\n",
                                   all->len - MAX_ON_PAGE);

        const uint64_t *copies = kafka_table_first(&second_legs);
        if (copies)
            g_string_append_printf(
                page, "   This leaves out %" PRIu64 " connection%s on which a proxy or NAT repeats others.\n", *copies,
                KAFKA_PLURAL(*copies));
    }
    g_ptr_array_unref(all);
}
