/* pending.c
 * What ends work that is held up: a later success anywhere, or a new epoch
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "pending.h"

#include "conversation/connection_table.h"
#include "diagnosis/core/node_clients.h"

#define MIN_HELD_UP KAFKA_SECOND       /* A client that asks another broker sooner asks several at once. */
#define MAX_NOTICE  KAFKA_SECOND       /* A node may still turn to the former leader this long after a new epoch. */
#define MAX_RETRY   (5 * KAFKA_SECOND) /* from the refusal of a batch to the success of its retry */

/* Where a client asks for a piece of work. */
typedef struct {
    kafka_connection_ref home;
    kafka_moment asked;
    unsigned pieces;              /* that this request names */
    kafka_connection_ref held_up; /* an earlier connection on which the work still waits; zero: none */
    unsigned held_pieces;         /* that the waiting request names, if this is one of them; else 0 */
} place;

/* A connection on which work waits, or has waited. */
typedef struct {
    kafka_goal stall;        /* of its last setback in TCP; its client is NULL if it had none */
    kafka_activity activity; /* of the work that this stall holds up */
    kafka_moment since;      /* of that stall */
    uint32_t request;        /* the frame of the waiting request, */
    unsigned passed;         /* and how many of its pieces have succeeded on another connection */
    kafka_moment bypassed;   /* when its work has succeeded on another connection */
} obstacle;

/* The partition that followers have last asked of an endpoint, and the leader epoch that they expected. */
typedef struct {
    kafka_key partition;
    int32_t epoch;
} leadership;

/* The newest epoch in which a follower of a partition was served. */
typedef struct {
    int32_t number;
    kafka_moment began;
} epoch;

typedef struct {
    int64_t when;
    kafka_activity activity;
} referral;

typedef struct {
    int64_t refused;
    bool is_written;
} refused_batch;

static kafka_table places = KAFKA_TABLE_OF(place, "partitions of clients");  /* by goal */
static kafka_table obstacles = KAFKA_TABLE_OF(obstacle, "stalled requests"); /* by the ID of the connection */
static kafka_table leaderships = KAFKA_TABLE_OF(leadership, "endpoints");
static kafka_table epochs = KAFKA_TABLE_OF(epoch, "partitions");
/* The goals of nodes that have had a setback at a controller since the last new epoch. */
static kafka_table at_controllers = KAFKA_TABLE_OF(kafka_goal, "failing attempts");
static kafka_table referrals = KAFKA_TABLE_OF(referral, "partitions of clients", .has_owners = true);
static kafka_table batches = KAFKA_TABLE_OF(refused_batch, "batches", .lifetime = 2 * KAFKA_MAX_RETRYING);

/* ------------------------------------------------------------------------------------------------------------ waits */

static kafka_key
key_of_place(kafka_goal goal)
{
    kafka_key key = kafka_key_of_goal(goal);

    return goal.kind == KAFKA_GOAL_PARTITION ? kafka_with_earlier_topic(&places, key) : key;
}

/* A write stands for its first partition. */
static kafka_goal
piece_of_work(const kafka_connection *connection, const kafka_request *request)
{
    kafka_goal whole = kafka_goal_of(connection, request->exchange);

    if (request->topic && kafka_is_by_partition(whole.activity))
        return kafka_goal_of_partition(whole.activity, whole.client, request->topic, request->partition);
    return kafka_goal_at_broker(whole, connection);
}

/* A broker that stands still does not close its side. So a connection that the client has closed may end much later. */
static const kafka_request *
request_waiting_on(kafka_connection_ref ref)
{
    const kafka_connection *connection = kafka_connection_with_id(ref.id);

    return connection && !connection->is_concluded ? connection->outstanding : NULL;
}

static bool
is_held_up(const place *known)
{
    if (kafka_now.ns - known->asked.ns < MIN_HELD_UP)
        return false;
    return request_waiting_on(known->home) ||
           kafka_table_find(&obstacles, (kafka_key){ .number = (int64_t)known->home.id });
}

static void
hold_up(place *known, kafka_connection_ref connection)
{
    const kafka_request *request = request_waiting_on(connection);

    if (known->held_up.id == connection.id)
        return;
    known->held_up = connection;
    known->held_pieces = request && request->sent.frame == known->asked.frame ? known->pieces : 0;
    kafka_progress_of(connection.client)->has_pending = true;
}

static void
note_place(const kafka_event *event, kafka_goal goal, unsigned pieces)
{
    const kafka_connection *connection = event->connection;
    place *known = kafka_table_get(&places, key_of_place(goal));

    if (known->home.id != connection->id) {
        if (known->home.id != 0 && is_held_up(known))
            hold_up(known, known->home);
        known->home = kafka_ref(connection);
    }
    known->asked = event->request->sent;
    known->pieces = pieces;
}

static void
note_stall(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_goal *last_work = event->state;
    kafka_goal goal = connection->outstanding ? piece_of_work(connection, connection->outstanding) : *last_work;

    if (!goal.client)
        return;

    obstacle *known = kafka_table_get(&obstacles, (kafka_key){ .number = (int64_t)connection->id });
    known->stall = event->episode->goal;
    known->activity = goal.activity;
    known->since = event->episode->began;
    /* Once a piece of the request has succeeded elsewhere, a retransmission must not make it count again. */
    if (!connection->outstanding || known->request != connection->outstanding->sent.frame)
        hold_up(kafka_table_get(&places, key_of_place(goal)), kafka_ref(connection));
}

/* Processes may share a client ID. So an older connection to the same broker may be that of another one. */
static bool
replaces(const kafka_connection *connection, kafka_connection_ref former, kafka_moment since)
{
    return kafka_broker_of(connection) != former.broker || connection->opened.frame > since.frame;
}

/* Returns whether nothing waits for the goal on that connection any more. */
static bool
bypass(const kafka_event *event, kafka_goal goal, const place *work)
{
    kafka_connection_ref former = work->held_up;
    const kafka_request *request = request_waiting_on(former);
    kafka_key key = { .number = (int64_t)former.id };
    obstacle *known = kafka_table_find(&obstacles, key);
    const kafka_episode *stall = known ? kafka_open_episode(known->stall) : NULL;
    bool is_stalled = stall && stall->began.frame == known->since.frame;

    if (!is_stalled && !request)
        return true;

    kafka_activity waiting =
        is_stalled ? known->activity : kafka_goal_of(event->connection, request->exchange).activity;
    kafka_moment since = is_stalled ? known->since : request->sent;
    if (waiting != goal.activity)
        return true;
    if (!replaces(event->connection, former, since))
        return false;
    known = kafka_table_get(&obstacles, key);
    if (request && work->held_pieces > 1) { /* Another of its partitions may have no other replica. */
        known->passed = known->request == request->sent.frame ? known->passed + 1 : 1;
        known->request = request->sent.frame;
        if (known->passed < work->held_pieces)
            return true;
    }
    if (is_stalled)
        kafka_succeed_at(known->stall, event->now);
    if (known->bypassed.frame <= since.frame)
        known->bypassed = event->now;
    return true;
}

/* ----------------------------------------------------------------------------------------------------------- epochs */

/* One partition of each request is enough to tell that the followers have left an endpoint. */
static void
note_leadership(const kafka_event *event)
{
    const kafka_partition_row *row = event->message->partitions;

    if (row && row->leader_epoch >= 0 && !row->topic->is_forgotten)
        *(leadership *)kafka_table_get(&leaderships, (kafka_key){ .first = kafka_broker_of(event->connection) }) =
            (leadership){ kafka_key_of_row(kafka_cluster_at(event->connection), row), row->leader_epoch };
}

static bool
is_retried_at_controller(const kafka_failure *setback)
{
    const kafka_broker *endpoint = setback->subject.broker;

    return setback->gravity == KAFKA_RETRIED && endpoint && endpoint->liveness && endpoint->liveness->is_controller;
}

/* A goal may have succeeded since its setback, or have failed for a reason that no election removes. */
static void
supersede_setbacks_at_controllers(const kafka_cluster *cluster)
{
    for (kafka_goal *goal = kafka_table_first(&at_controllers), *next; goal; goal = next) {
        const kafka_episode *episode = kafka_open_episode(*goal);

        next = kafka_table_next(goal);
        if (episode && is_retried_at_controller(&episode->last)) {
            if (kafka_cluster_of(episode->last.subject.broker) != cluster)
                continue;
            kafka_supersede(*goal);
        }
        kafka_table_remove(goal);
    }
}

/* An epoch counts once its leader serves a follower. Elections that find no leader end no wait. */
static void
note_epoch(const kafka_event *event)
{
    const kafka_broker *endpoint = kafka_broker_of(event->connection);
    const leadership *own = kafka_table_find(&leaderships, (kafka_key){ .first = endpoint });

    if (!own || !event->request || event->message->errors || event->message->is_partial)
        return;

    epoch *newest = kafka_table_get(&epochs, own->partition);
    bool is_first = newest->began.frame == 0;
    if (!is_first && own->epoch <= newest->number)
        return;
    *newest = (epoch){ own->epoch, event->now };
    if (!is_first && endpoint->liveness->is_controller)
        supersede_setbacks_at_controllers(kafka_cluster_of(endpoint));
}

/* When another epoch has begun than the one that followers expect of the endpoint; zero if none has. */
static kafka_moment
end_of_leadership(const kafka_broker *endpoint)
{
    const leadership *own = kafka_table_find(&leaderships, (kafka_key){ .first = endpoint });
    const epoch *newest = own ? kafka_table_find(&epochs, own->partition) : NULL;

    return newest && newest->number > own->epoch ? newest->began : (kafka_moment){ 0 };
}

static void
note_setback_at_controller(const kafka_event *event)
{
    kafka_goal goal = event->episode->goal;

    if (goal.activity != KAFKA_CONNECT && is_retried_at_controller(event->setback) &&
        kafka_node_of_client(event->setback->subject.client))
        *(kafka_goal *)kafka_table_get(&at_controllers, kafka_key_of_goal(goal)) = goal;
}

kafka_relief
kafka_relief_of(const kafka_connection *connection, kafka_moment since)
{
    const obstacle *known = kafka_table_find(&obstacles, (kafka_key){ .number = (int64_t)connection->id });

    if (known && known->bypassed.frame > since.frame)
        return (kafka_relief){ known->bypassed, .has_succeeded = true };

    const kafka_sending_node *node = kafka_node_of_client(connection->client);
    if (!node)
        return (kafka_relief){ 0 };

    kafka_moment ended = end_of_leadership(kafka_broker_of(connection));
    /* The new leader keeps trying to tell the former one of its epoch, but works without it. */
    bool only_greets = connection->responses == 0 && node->raft_client == connection->client;
    if (ended.frame == 0 || (since.ns > ended.ns + MAX_NOTICE && !only_greets))
        return (kafka_relief){ 0 };
    return (kafka_relief){ kafka_later(ended, since), .has_succeeded = false };
}

void
kafka_relieve(kafka_goal goal, kafka_relief relief)
{
    if (relief.has_succeeded)
        kafka_succeed_at(goal, relief.when);
    else if (relief.when.frame != 0)
        kafka_supersede(goal);
}

/* The share coordinator knows a higher leader epoch only from the new leader, which stores the state from then on. */
bool
kafka_refuses_former_leader(const kafka_exchange *exchange, const kafka_error_row *error)
{
    return error->code == KAFKA_CODE_FENCED_LEADER_EPOCH && (exchange->api_key == KAFKA_API_WRITE_SHARE_GROUP_STATE ||
                                                             exchange->api_key == KAFKA_API_READ_SHARE_GROUP_STATE);
}

/* -------------------------------------------------------------------------------------------------------- referrals */

static kafka_key
key_of_referral(kafka_goal goal)
{
    kafka_key key = kafka_key_of_goal(goal);

    key.first = kafka_owner_of(kafka_progress_of(goal.client));
    return kafka_with_earlier_topic(&referrals, key);
}

int64_t
kafka_open_referral(const kafka_client *client, kafka_activity activity)
{
    const kafka_owner *owner = kafka_owner_of(kafka_progress_of(client));
    int64_t last = 0;

    for (const referral *at = kafka_first_owned(&referrals, owner); at; at = kafka_next_owned(at))
        if (at->activity == activity)
            last = MAX(last, at->when);
    return last;
}

/* ------------------------------------------------------------------------------------------------- sequence numbers */

/* A batch is known by the sequence number that follows it, so that the next batch can find it. */
static kafka_key
key_before(const kafka_sent_batch *batch, uint32_t sequence)
{
    uint64_t producer = (uint64_t)batch->producer.id << 16 | (uint16_t)batch->producer.epoch;
    uint64_t position = (uint64_t)(uint32_t)batch->partition << 32 | (sequence & INT32_MAX);

    return kafka_with_earlier_topic(&batches,
                                    (kafka_key){ GSIZE_TO_POINTER(producer), batch->topic, (int64_t)position });
}

static const kafka_sent_batch *
sequenced_batch_in(const kafka_event *event, const kafka_partition_row *row)
{
    const kafka_sent_batch *batch = event->request ? kafka_batch_in(event->request, row) : NULL;

    return batch && batch->producer.id >= 0 && batch->producer.sequence >= 0 ? batch : NULL;
}

kafka_key
kafka_key_of_batch(const kafka_event *event, const kafka_partition_row *row)
{
    const kafka_sent_batch *batch = sequenced_batch_in(event, row);

    if (!batch)
        return (kafka_key){ &batches, kafka_topic_of(row->topic),
                            (int64_t)event->now.frame << 32 | (uint32_t)row->partition };
    return key_before(batch, (uint32_t)batch->producer.sequence + (uint32_t)batch->count);
}

bool
kafka_follows_failed_batch(const kafka_event *event, const kafka_partition_row *row)
{
    const kafka_sent_batch *batch = sequenced_batch_in(event, row);
    const refused_batch *previous =
        batch ? kafka_table_find(&batches, key_before(batch, (uint32_t)batch->producer.sequence)) : NULL;
    const kafka_episode *episode = kafka_open_episode(
        kafka_goal_of_partition(KAFKA_WRITE, event->connection->client, kafka_topic_of(row->topic), row->partition));

    return (previous && !previous->is_written) || (episode && episode->attempts > 1);
}

bool
kafka_may_be_written(kafka_key batch)
{
    const refused_batch *known = kafka_table_find(&batches, batch);

    return known && (known->is_written || (kafka_is_interim && kafka_now.ns - known->refused < MAX_RETRY));
}

/* ----------------------------------------------------------------------------------------------------------- events */

void
kafka_finish_work(const kafka_event *event, kafka_goal goal, const kafka_partition_row *row)
{
    place *known = kafka_table_find(&places, key_of_place(goal));

    if (known && known->held_up.id != 0 && bypass(event, goal, known))
        known->held_up = (kafka_connection_ref){ 0 };
    if (!row)
        return;
    kafka_table_remove(kafka_table_find(&referrals, key_of_referral(goal)));

    refused_batch *batch =
        goal.activity == KAFKA_WRITE ? kafka_table_find(&batches, kafka_key_of_batch(event, row)) : NULL;
    if (batch)
        batch->is_written = true;
}

static void
on_request(const kafka_event *event)
{
    const kafka_exchange *exchange = event->message->exchange;
    kafka_goal goal = *(kafka_goal *)event->state = piece_of_work(event->connection, event->request);

    if (exchange->is_of_follower)
        note_leadership(event);
    if (goal.activity == KAFKA_CONNECT || exchange->no_response || !kafka_achieves_goal(exchange))
        return;
    if (!kafka_is_by_partition(goal.activity)) {
        note_place(event, goal, 1);
        return;
    }

    unsigned pieces = 0;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next)
        if (!row->topic->is_forgotten)
            pieces++;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next)
        if (!row->topic->is_forgotten)
            note_place(event, kafka_goal_of_row(goal, row), pieces);
}

static void
note_refusal(const kafka_event *event, const kafka_partition_row *row)
{
    kafka_goal whole = kafka_goal_of(event->connection, event->message->exchange);

    if (!kafka_is_by_partition(whole.activity))
        return;
    kafka_progress_of(whole.client)->has_pending = true;
    if (kafka_is_referral(row))
        *(referral *)kafka_table_get(&referrals, key_of_referral(kafka_goal_of_row(whole, row))) =
            (referral){ event->now.ns, whole.activity };
    if (sequenced_batch_in(event, row))
        *(refused_batch *)kafka_table_get(&batches, kafka_key_of_batch(event, row)) =
            (refused_batch){ .refused = event->now.ns };
}

/* responses.c has reported the successes of this response already. */
static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;

    if (message->is_malformed)
        return;
    if (message->exchange->is_of_follower)
        note_epoch(event);
    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        if (row->is_redirected || (row->error != 0 && !kafka_is_expected_error(message->exchange, row->error)))
            note_refusal(event, row);
}

static void
on_setback(const kafka_event *event)
{
    if (event->setback->kind == KAFKA_UNDELIVERED && event->state)
        note_stall(event);
    note_setback_at_controller(event);
}

const kafka_analyzer kafka_pending_analyzer = {
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS),
    .state_size = sizeof(kafka_goal), /* of the last request, whose response may still be on its way */
    .on_request = on_request,
    .on_response = on_response,
    .on_setback = on_setback,
};
