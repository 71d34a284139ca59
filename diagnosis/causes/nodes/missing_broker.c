/* missing_broker.c
 * A broker stops, and the capture shows only the other brokers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "broker_down.h"

/*
 * A dead broker remains in the ISR until the controller fences it. Writes with acks=all wait for it until then, and
 * Metadata stops listing it at the same time. A broker that shuts down gracefully leaves the ISR first.
 */
#define MAX_DISTANCE (5 * KAFKA_SECOND) /* between the end of such a write and the response that shows the failover */
#define MAX_MISSING  100                /* nodes that a write is compared with */

typedef struct {
    kafka_sighting sent, answered;
    uint64_t replicas; /* a bit for each node that it may have waited for: see bit_of() */
} long_write;

typedef struct {
    const kafka_node *node;
    kafka_sighting unlisted; /* the first Metadata response without it */
    int64_t replaced;        /* when one of its partitions was last seen to get a new leader */
    bool is_reported;
} absence;

/* Metadata has listed a node as alive, but not as in sync. */
typedef struct {
    int64_t first, last;
} lag_period;

static kafka_table lag_periods = KAFKA_TABLE_OF(lag_period, "brokers");   /* the last one of each node */
static kafka_table long_writes = KAFKA_TABLE_OF(long_write, "clusters");  /* the last one of each */
static kafka_table absences = KAFKA_TABLE_OF(absence, "stopped brokers"); /* by node */

static uint64_t
bit_of(int32_t node_id)
{
    return UINT64_C(1) << (uint32_t)node_id % 64;
}

static uint64_t
replicas_of_write(const kafka_event *event)
{
    uint64_t bits = 0;

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_partition *partition = kafka_partition_of(event->connection, row);
        if (!partition || partition->replicas.count == 0)
            return UINT64_MAX;
        for (unsigned i = 0; i < partition->replicas.count; i++)
            bits |= bit_of(partition->replicas.ids[i]);
    }
    return bits;
}

static bool
may_have_waited_for(const long_write *write, const kafka_node *node)
{
    const lag_period *lag = kafka_table_find(&lag_periods, (kafka_key){ .first = node });
    bool had_left_isr = lag && lag->first <= write->sent.when.ns && write->sent.when.ns - lag->last <= KAFKA_HANDOVER;

    return write->replicas & bit_of(node->id) && !had_left_isr;
}

static bool
ends_with_failover(const long_write *write, const absence *gone)
{
    int64_t end = write->answered.when.ns;

    return end >= gone->node->listed.ns - KAFKA_SECOND && write->sent.when.ns < gone->unlisted.when.ns &&
           (ABS(end - gone->unlisted.when.ns) <= MAX_DISTANCE || ABS(end - gone->replaced) <= MAX_DISTANCE);
}

static void
report(absence *gone, const long_write *write)
{
    const kafka_node *node = gone->node;

    if (gone->is_reported || node->unlisted.frame == 0)
        return;
    if (!ends_with_failover(write, gone) || !may_have_waited_for(write, node) || kafka_may_show_outage(node))
        return;
    gone->is_reported = true;

    kafka_occurrence found = kafka_occurrence_between(&kafka_broker_down, write->sent, write->answered);
    found.subject = (kafka_subject){ .broker = node->advertised, .variant = kafka_variant_of(gone->unlisted) };
    found.settled = gone->unlisted.when;
    found.settled.ns += KAFKA_MAX_AFTERMATH;
    found.advice = kafka_advice_for_failover(write->answered.connection.broker);
    kafka_add_example(&found, gone->unlisted);
    kafka_add_evidence(&found,
                       "Metadata no longer lists it in frame %u. A write with acks=all has waited from frame %u to "
                       "frame %u, as it does for a replica that has stopped. %s shows no traffic of that broker.",
                       gone->unlisted.when.frame, write->sent.when.frame, write->answered.when.frame,
                       kafka_next_clock_step(0) != 0 ? "This part of the capture" : "The capture");
    kafka_report(&found, KAFKA_SAYS_NONE, "Broker %s has left the cluster, probably without a controlled shutdown",
                 kafka_node_label(node).text);
}

static void
on_write(const kafka_event *event)
{
    const kafka_request *request = event->request;

    if (!request || !request->has_acks_all || event->now.ns - request->sent.ns < KAFKA_MIN_FAILOVER)
        return;

    const kafka_cluster *cluster = kafka_cluster_at(event->connection);
    long_write *write = kafka_table_get(&long_writes, (kafka_key){ .first = cluster });
    if (event->now.ns - write->answered.when.ns <= KAFKA_SECOND && request->sent.ns >= write->sent.when.ns)
        write->replicas |= replicas_of_write(event); /* It has waited for the same reason, and not as long. */
    else
        *write = (long_write){ kafka_sighting_of(event->connection, request->sent), kafka_sighting_at(event),
                               replicas_of_write(event) };

    absence *gone = kafka_table_first(&absences);
    for (unsigned i = 0; gone && i < MAX_MISSING; gone = kafka_table_next(gone), i++)
        if (gone->node->cluster == cluster)
            report(gone, write);
}

/* Another part of a joined file may have been captured at that broker. */
static bool
has_traffic(const kafka_node *node)
{
    const kafka_broker *endpoint = node->address;

    return endpoint && !kafka_clock_steps_between(MAX(endpoint->last_active, endpoint->last_dialed), kafka_now.frame);
}

static void
note_absence(const kafka_event *event, const kafka_node *node)
{
    if (node->listed.frame == kafka_now.frame) {
        lag_period *lag = kafka_table_get(&lag_periods, (kafka_key){ .first = node });
        if (event->now.ns - lag->last > KAFKA_HANDOVER)
            lag->first = event->now.ns;
        lag->last = event->now.ns;
    }
    if (node->unlisted.frame != kafka_now.frame || has_traffic(node) || !node->advertised)
        return;

    absence *gone = kafka_table_get(&absences, (kafka_key){ .first = node });
    if (gone->unlisted.when.frame == event->now.frame)
        return;
    *gone = (absence){ .node = node, .unlisted = kafka_sighting_at(event), .replaced = node->replaced.ns };

    const long_write *write = kafka_table_find(&long_writes, (kafka_key){ .first = node->cluster });
    if (write)
        report(gone, write);
}

static void
on_metadata(const kafka_event *event)
{
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        unsigned missing = row->replicas ? kafka_missing_replicas(row->replicas) : 0;
        for (unsigned i = 0; missing >> i != 0; i++)
            if (missing >> i & 1)
                note_absence(event, kafka_node_in(kafka_cluster_at(event->connection), row->replicas->ids[i]));
    }
}

static void
on_response(const kafka_event *event)
{
    if (event->message->exchange->api_key == KAFKA_API_METADATA)
        on_metadata(event);
    else
        on_write(event);
}

const kafka_analyzer kafka_missing_broker_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_METADATA, KAFKA_API_PRODUCE),
    .on_response = on_response,
};
