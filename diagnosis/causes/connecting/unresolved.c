/* unresolved.c
 * Advertised host names for which DNS has no address: a part of advertised.c
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "advertised_parts.h"

#include "diagnosis/model/host_names.h"

/*
 * One failure may be followed by an answer for another search domain, which the capture may lack. Java caches a failure
 * for ten seconds, and meanwhile refreshes its metadata again and again.
 */
#define MIN_LOOKUPS   2
#define MIN_REFERRALS 3
#define MIN_RECOVERED 3    /* lookups that fail before one succeeds */
#define LEADER_BITS   1024 /* node IDs that are equal modulo this are not told apart */

static const value_string codes[] = {
    { KAFKA_DNS_NOERROR, "no address" },
    { KAFKA_DNS_SERVFAIL, "SERVFAIL" },
    { KAFKA_DNS_NXDOMAIN, "NXDOMAIN" },
    { KAFKA_DNS_REFUSED, "REFUSED" },
    { 0, NULL },
};

kafka_cause kafka_unresolvable = {
    .on_wire = "DNS has no address for an advertised name. If DNS was not captured, the sign is a client that keeps "
               "requesting Metadata and never contacts the leader",
    .chart = KAFKA_CHART_RESPONSES,
    .name = "advertised_unresolvable",
    .title = "Advertised host name does not resolve",
    .severity = KAFKA_ERROR,
    .advice =
        LISTENER_ADVICE "If the name is right, check its DNS record with getent hosts NAME where the client runs.",
    .explains = KAFKA_IDLE,
};

typedef struct {
    const kafka_lookups *lookups;
    kafka_run advertised; /* the last response before the failures, and those during them */
    uint64_t referrals;   /* how many of the latter name it as a leader or coordinator */
    bool is_needed;       /* according to the last response */
} name_state;

static void judge(void *entry);

/* By endpoint */
kafka_table kafka_advertised_names =
    KAFKA_TABLE_OF(name_state, "endpoints", .lifetime = KAFKA_LASTING, .conclude = judge);

static void
note_name(const kafka_event *event, const kafka_broker *endpoint, bool is_needed)
{
    name_state *name = kafka_table_get(&kafka_advertised_names, (kafka_key){ .first = endpoint });

    if (!name->lookups)
        name->lookups = kafka_lookups_of(endpoint);

    bool is_failing = name->lookups->current.lookups > 0;
    if (!is_failing && name->referrals > 0 && name->lookups->longest.lookups >= MIN_RECOVERED)
        return; /* keep the outage that is over */
    if (!is_failing)
        *name = (name_state){ .lookups = name->lookups };
    if (!is_failing || is_needed || name->referrals == 0)
        kafka_extend_run(&name->advertised, event->connection, event->now);
    name->referrals += is_failing && is_needed;
    name->is_needed = is_needed;
}

void
kafka_note_needed_names(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    bool is_coordinator = message->exchange->api_key == KAFKA_API_FIND_COORDINATOR;
    bool leads[LEADER_BITS] = { false };

    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        if (row->leader >= 0)
            leads[row->leader % LEADER_BITS] = true;
    for (const kafka_broker_row *row = message->brokers; row; row = row->next) {
        const kafka_broker *endpoint = kafka_advertised_broker(row);
        if (endpoint && !g_hostname_is_ip_address(endpoint->host))
            note_name(event, endpoint, is_coordinator || (row->node_id >= 0 && leads[row->node_id % LEADER_BITS]));
    }
}

/* A client also tries brokers that it does not need, for metadata, and one that restarts may lose its name meanwhile.
 */
static void
judge(void *entry)
{
    const name_state *name = entry;
    const kafka_broker *endpoint = kafka_key_of(name)->first;
    const kafka_dns_failures *failures = &name->lookups->current;
    bool is_lasting =
        (failures->lookups >= MIN_LOOKUPS || (failures->lookups > 0 && name->referrals >= MIN_REFERRALS)) &&
        endpoint->last_dialed < failures->last.frame;

    if (!is_lasting)
        failures = &name->lookups->longest;
    if (!is_lasting && (failures->lookups < MIN_RECOVERED || name->referrals == 0))
        return;

    bool is_needed =
        is_lasting ? name->is_needed || name->referrals >= MIN_REFERRALS : name->referrals >= MIN_REFERRALS;
    kafka_occurrence found = kafka_occurrence_of_run(&name->advertised, &kafka_unresolvable);
    found.subject.broker = endpoint;
    found.subject.client = kafka_client_of(found.connection.host, NULL); /* a lookup has no client ID */
    found.weight = INT64_MAX; /* DNS is better evidence than the client's behavior */
    found.total = failures->lookups;

    kafka_rate(&found, !is_needed ? KAFKA_NOTE : is_lasting ? KAFKA_ERROR : KAFKA_WARNING);
    kafka_add_evidence(&found, "Lookups of the name%s fail from frame %u to frame %u, where DNS answers with %s.%s%s",
                       failures->is_exact ? "" : " in its search domains", failures->first.frame, failures->last.frame,
                       val_to_str_const(failures->code, codes, "an error"),
                       is_needed ? " The cluster has named it as a leader or coordinator." : "",
                       is_lasting ? "" : " The name is resolved later.");
    /* The lookups may be those of another host. */
    kafka_report(&found, KAFKA_SAYS_CLIENT, "DNS cannot resolve %s, which the cluster advertises to %s",
                 endpoint->label, found.subject.client->label);
}
