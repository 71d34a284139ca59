/* missed_leaders.c
 * Clients that work with a topic, but cannot connect to one of its leaders
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/*
 * A SYN has no client ID, and a client need not use all partitions of its topic. The one that is cut off shows itself
 * by asking for the leaders again and again while its host dials, and by hearing nothing from that leader.
 */
#define MIN_DIALS     3
#define MIN_REFERRALS 3
#define MAX_REFRESH   (15 * KAFKA_SECOND) /* on average between two of them; a healthy client takes minutes */
#define MIN_CUT_OFF   (15 * KAFKA_SECOND) /* the leaders of a dead broker move sooner */

/* Metadata responses that name a leader, since the client last heard from it. */
typedef struct {
    kafka_run referrals;
    kafka_moment first_in_vain; /* of them, since its host has begun to dial that leader */
    const kafka_topic *topic;
    kafka_activity activity;
} need;

typedef struct {
    const kafka_topic *topic; /* that was last noted as used */
    int64_t next_contact;     /* when a response is noted again */
} connection_state;

static void judge(void *entry);

static kafka_table needs = KAFKA_TABLE_OF(need, "clients", .conclude = judge); /* by client and node */
static kafka_table uses = KAFKA_TABLE_OF(kafka_activity, "topics of clients"); /* by client and topic */
static kafka_table dials = KAFKA_TABLE_OF(kafka_run, "failed endpoints");      /* by client host and node */

static void
note_referrals(const kafka_event *event)
{
    const kafka_client *client = event->connection->client;
    const kafka_cluster *cluster = kafka_cluster_at(event->connection);

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_topic *topic = kafka_topic_of(row->topic);
        const kafka_activity *activity = kafka_table_find(&uses, (kafka_key){ client, topic, 0 });
        if (!activity || row->leader < 0)
            continue;

        need *known = kafka_table_get(&needs, (kafka_key){ client, kafka_node_in(cluster, row->leader), 0 });
        if (known->referrals.last.frame == event->now.frame)
            continue;
        kafka_extend_run(&known->referrals, event->connection, event->now);
        const kafka_run *failed = kafka_table_find(&dials, (kafka_key){ client->host, kafka_key_of(known)->second, 0 });
        if (known->referrals.count == 1 || (failed && known->first_in_vain.ns < failed->first.ns))
            known->first_in_vain = event->now;
        known->topic = topic;
        known->activity = *activity;
    }
}

static void
on_response(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_message_summary *message = event->message;
    connection_state *state = event->state;
    int16_t api = message->exchange->api_key;

    if (api == KAFKA_API_METADATA)
        note_referrals(event);
    if (event->now.ns < state->next_contact && state->topic)
        return;
    state->next_contact = event->now.ns + KAFKA_SECOND;

    kafka_table_remove(kafka_table_find(&needs, (kafka_key){ connection->client, kafka_node_of(connection), 0 }));
    if ((api != KAFKA_API_PRODUCE && api != KAFKA_API_FETCH) || message->exchange->is_of_follower)
        return;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        if ((state->topic = kafka_topic_of(row->topic)))
            *(kafka_activity *)kafka_table_get(&uses, (kafka_key){ connection->client, state->topic, 0 }) =
                api == KAFKA_API_PRODUCE ? KAFKA_WRITE : KAFKA_READ;
}

static void
on_setback(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;

    if (event->episode->goal.kind != KAFKA_GOAL_DIALING || connection->is_established)
        return;

    const kafka_node *node = kafka_node_of(connection) ? kafka_node_of(connection) : connection->dialed->node;
    if (!node || event->setback->has_alternative)
        return;

    kafka_run *failed = kafka_table_get(&dials, (kafka_key){ connection->host, node, 0 });
    if (event->episode->attempts == 1)
        *failed = (kafka_run){ 0 };
    kafka_add_span_to_run(failed, kafka_ref(connection), connection->opened, event->setback->until);
}

static void
judge(void *entry)
{
    const need *known = entry;
    const kafka_client *client = kafka_key_of(known)->first;
    const kafka_node *leader = kafka_key_of(known)->second;
    const kafka_run *referrals = &known->referrals;
    const kafka_run *failed = kafka_table_find(&dials, (kafka_key){ client->host, leader, 0 });

    if (!failed || failed->count < MIN_DIALS || referrals->count < MIN_REFERRALS ||
        leader->replaced.frame > referrals->last.frame || leader->unlisted.frame != 0 ||
        failed->last_connection.broker->last_active > failed->last.frame)
        return;

    int64_t overlap = kafka_overlap(failed->first.ns, failed->last.ns, referrals->first.ns, referrals->last.ns);
    if (overlap < MIN_CUT_OFF || overlap / (int64_t)referrals->count > MAX_REFRESH)
        return;

    kafka_failure failure = {
        .kind = KAFKA_UNREACHABLE,
        .subject = { .client = client, .broker = failed->last_connection.broker, .topic = known->topic },
        .connection = referrals->last_connection,
        .since = known->first_in_vain,
        .when = referrals->last,
        .series = *referrals,
        .detail = "refers the client once more to a leader to which its host cannot connect",
        .api_key = KAFKA_ABSENT,
    };
    kafka_fail_at((kafka_goal){ known->activity, client, leader, 0, KAFKA_GOAL_LEADER }, &failure);
}

const kafka_analyzer kafka_missed_leaders_analyzer = {
    .state_size = sizeof(connection_state),
    .on_response = on_response,
    .on_setback = on_setback,
    .concluded = KAFKA_TABLES(&needs),
};
