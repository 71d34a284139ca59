/* leaked_address.c
 * A proxy rewrites the brokers' addresses in Metadata, but not in NodeEndpoints: a part of advertised.c
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "advertised_parts.h"

#define MIN_RESTART (2 * KAFKA_SECOND) /* no broker comes back at another address and leads a partition sooner */

/* The address of a node in a response. A broker takes both kinds from the listener of the request (KIP-951). */
typedef struct {
    const kafka_broker *endpoint;
    kafka_sighting response;
} listing;

typedef struct {
    kafka_occurrence found; /* at the first response with the other address in its NodeEndpoints */
    listing metadata;       /* the first one after that response, or else the last one before it */
} leak;

static void
judge(void *entry)
{
    const listing *metadata = &((const leak *)entry)->metadata;
    kafka_occurrence found = ((const leak *)entry)->found;
    const kafka_broker *leaked = found.subject.broker, *dialed = leaked->alias ? leaked->alias : leaked;
    bool is_confirmed = metadata->response.when.frame > found.when.frame;

    if (!is_confirmed && (dialed->has_responded || found.when.ns - metadata->response.when.ns >= MIN_RESTART))
        return;
    if (!dialed->liveness || dialed->has_responded) /* else it answers, but never with Kafka: as with a TLS alert */
        kafka_rate(&found, KAFKA_NOTE);
    found.advice = "Make the proxy rewrite NodeEndpoints (KIP-951) in Produce, Fetch, ShareFetch and ShareAcknowledge "
                   "responses, or limit the versions that it offers to Produce v9 and Fetch v15. Clients use that "
                   "address after a leader change, and bypass the proxy.";
    kafka_add_example(&found, metadata->response);
    kafka_add_evidence(&found, "Node %d is %s in Metadata (frame %u), but %s in NodeEndpoints (frame %u).%s",
                       (int)kafka_key_of(entry)->number, metadata->endpoint->label, metadata->response.when.frame,
                       leaked->label, found.when.frame, is_confirmed ? "" : " The broker may also have moved.");
    kafka_report(&found, KAFKA_SAYS_CLIENT, "A proxy %ssends %s to %s, because it does not rewrite NodeEndpoints",
                 is_confirmed ? "" : "probably ", found.connection.client->label, leaked->label);
}

static kafka_table listings = KAFKA_TABLE_OF(listing, "brokers of clients"); /* by client, cluster and node ID */
kafka_table kafka_leaked_addresses = KAFKA_TABLE_OF(leak, "brokers of clients", .conclude = judge); /* likewise */

/* Did that Metadata response come from the connection's endpoint, or advertise it? */
static bool
is_of_same_listener(const listing *known, const kafka_connection *connection)
{
    const kafka_node *node = kafka_node_of(connection);
    const listing *own =
        node ? kafka_table_find(&listings, (kafka_key){ connection->client, node->cluster, node->id }) : NULL;

    return known->response.connection.broker == kafka_broker_of(connection) ||
           (own && own->response.when.frame == known->response.when.frame &&
            (own->endpoint == connection->dialed || own->endpoint == connection->broker));
}

void
kafka_compare_node_endpoints(const kafka_event *event, kafka_cause *cause)
{
    int16_t api = event->message->exchange->api_key;
    bool names_new_leaders = api == KAFKA_API_PRODUCE || api == KAFKA_API_FETCH || api == KAFKA_API_SHARE_FETCH ||
                             api == KAFKA_API_SHARE_ACKNOWLEDGE;

    for (const kafka_broker_row *row = event->message->brokers; row && !event->message->is_malformed; row = row->next) {
        kafka_key key = { event->connection->client, kafka_cluster_at(event->connection), row->node_id };
        listing seen = { kafka_advertised_broker(row), kafka_sighting_at(event) };
        const listing *known = kafka_table_find(&listings, key);
        leak *earlier = kafka_table_find(&kafka_leaked_addresses, key);

        if (!seen.endpoint)
            continue;

        bool differs = known && seen.endpoint != known->endpoint;
        if (api == KAFKA_API_METADATA) {
            *(listing *)kafka_table_get(&listings, key) = seen;
            if (earlier && seen.endpoint == earlier->found.subject.broker) /* the broker has moved */
                kafka_table_remove(earlier);
            else if (earlier && seen.endpoint == earlier->metadata.endpoint &&
                     earlier->metadata.response.when.frame < earlier->found.when.frame)
                earlier->metadata = seen;
        } else if (names_new_leaders && differs && !earlier && is_of_same_listener(known, event->connection)) {
            leak *added = kafka_table_get(&kafka_leaked_addresses, key);
            *added = (leak){ kafka_occurrence_at(event, cause), *known };
            added->found.subject = (kafka_subject){ .broker = seen.endpoint }; /* the client may have other addresses */
        }
    }
}
