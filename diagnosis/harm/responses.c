/* responses.c
 * Whether a response is a success
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

#include "diagnosis/core/node_clients.h"
#include "pending.h"
#include "rejected_batches.h"
#include "summary/acknowledgements.h"
#include "transactors.h"
#include "wireshark/expert.h"

/* These errors are steps of the protocol. A rebalance, for one, may wait for a session timeout of 45 s. */
#define ROUTINE_PATIENCE KAFKA_MINUTE

typedef struct {
    bool names_topics; /* the last Metadata request */
    bool aborts;       /* the last EndTxn request */
} connection_state;

/*
 * These errors answer an admin client's question: the topic is there, or the group is of another type. Java's client
 * then asks with DescribeGroups (DescribeConsumerGroupsHandler), and lag monitors ask about every group in each way.
 */
static bool
is_answer(const kafka_exchange *exchange, int16_t code)
{
    switch (exchange->api_key) {
    case KAFKA_API_CONSUMER_GROUP_DESCRIBE:
        return code == KAFKA_CODE_GROUP_ID_NOT_FOUND || code == KAFKA_CODE_UNSUPPORTED_VERSION;
    case KAFKA_API_DESCRIBE_GROUPS:
    case KAFKA_API_SHARE_GROUP_DESCRIBE:
    case KAFKA_API_STREAMS_GROUP_DESCRIBE:
        return code == KAFKA_CODE_GROUP_ID_NOT_FOUND;
    default:
        return exchange->api_key == KAFKA_API_CREATE_TOPICS && code == KAFKA_CODE_TOPIC_ALREADY_EXISTS;
    }
}

/* ReplicaManager.handleProduceAppend() chooses this code so that all producers retry (KIP-890). */
bool
kafka_is_error_of_coordinator(const kafka_message_summary *response, const kafka_error_row *error)
{
    static const char start[] = "Unable to verify the partition has been added to the transaction";
    kafka_span text = kafka_span_of(response, error->message);

    return error->code == KAFKA_CODE_NOT_ENOUGH_REPLICAS && text.length >= strlen(start) &&
           memcmp(text.bytes, start, strlen(start)) == 0;
}

/* --------------------------------------------------------------------------------------------------------- failures */

/* What clients do after an error: Sender and TransactionManager in Kafka's producer, and the consumer's coordinators.
 */
static kafka_gravity
gravity_of(const kafka_event *event, kafka_activity activity, int16_t code)
{
    if (activity == KAFKA_REPLICATE)
        return KAFKA_RETRIED;
    if (code == KAFKA_CODE_UNKNOWN_SERVER_ERROR && activity == KAFKA_READ)
        return KAFKA_RETRIED; /* Java logs it, librdkafka tells the application, and both fetch again */
    if (code == KAFKA_CODE_TRANSACTION_ABORTABLE)
        return KAFKA_SUPERSEDED; /* the application aborts, and repeats the transaction */
    if (code == KAFKA_CODE_CORRUPT_MESSAGE && activity == KAFKA_WRITE)
        return KAFKA_SUPERSEDED; /* Java sends the batch again; librdkafka gives up */
    switch (kafka_expert_of_error(code)) {
    case KAFKA_FENCED:
        return code == KAFKA_CODE_UNKNOWN_MEMBER_ID || code == KAFKA_CODE_ILLEGAL_GENERATION ||
                       code == KAFKA_CODE_FENCED_MEMBER_EPOCH || activity == KAFKA_ADMINISTER
                   ? KAFKA_RETRIED
                   : KAFKA_SUPERSEDED;
    case KAFKA_ERROR_IN_RESPONSE:
        if (activity == KAFKA_ADMINISTER) /* tools provoke errors all the time */
            return KAFKA_RETRIED;
        if (code == KAFKA_CODE_MESSAGE_TOO_LARGE && (!event->request || event->request->records > 1))
            return KAFKA_SUPERSEDED; /* Java splits the batch; other clients give up */
        /* FALLTHROUGH */
    case KAFKA_ACCESS_DENIED:
        return event->message->exchange->api_key == KAFKA_API_PRODUCE ? KAFKA_LOSSY : KAFKA_FATAL;
    default:
        return KAFKA_RETRIED;
    }
}

/* Metadata of all topics, and partitions without a leader, harm only a client that needs them. */
static bool
is_needed_topic(const kafka_event *event, const kafka_error_row *error)
{
    const connection_state *state = event->state;
    unsigned working = KAFKA_WORK | 1U << KAFKA_JOIN;

    return state->names_topics &&
           (!error->partition ||
            (error->partition->leader < 0 && kafka_progress_of(event->connection->client)->attempted & working));
}

/* A client that waits for an error has been failing since its request. A long poll is no such wait. */
static void
date_from_request(const kafka_event *event, int16_t code, kafka_failure *failure)
{
    const kafka_request *request = event->request;

    if (!request || kafka_part_ends_between(request->sent.frame, event->now.frame))
        return;

    int64_t waited = MAX(event->now.ns - request->sent.ns, 0);
    bool is_late = request->wait_ms != KAFKA_ABSENT && waited > request->allowed + (kafka_slow_ms * KAFKA_MILLISECOND);
    if (is_late || code == KAFKA_CODE_REQUEST_TIMED_OUT) {
        failure->since = request->sent;
        failure->excused = waited; /* waits.c rates that time */
    }
}

/* Unlike a tool, a node needs its requests for its work. But it verifies a partition on behalf of a producer. */
static bool
stops_node(const kafka_event *event, const kafka_error_row *error)
{
    const kafka_exchange *exchange = event->message->exchange;

    if (error->partition && exchange->api_key == KAFKA_API_ADD_PARTITIONS_TO_TXN)
        return false;
    return kafka_is_between_nodes(event->connection, exchange);
}

static void
note_rejection(const kafka_event *event, kafka_goal goal, const kafka_error_row *error, bool has_served_some)
{
    const kafka_exchange *exchange = event->message->exchange;
    const char *transaction = kafka_parties_of(exchange)->transactional_id;
    kafka_failure failure = kafka_failure_of(event, exchange, KAFKA_REJECTED);
    kafka_expert kind = kafka_expert_of_error(error->code);
    bool is_acknowledging = kafka_is_of_acknowledgement(exchange, error);

    date_from_request(event, error->code, &failure);
    if (is_acknowledging) {
        goal = kafka_goal_of_acknowledging(event->connection, exchange);
        failure.subject.topic = error->topic ? kafka_topic_of(error->topic) : NULL;
        /* After one late acknowledgement, the broker delivers those records again, and the member goes on. */
        const kafka_episode *open = kafka_open_episode(goal);
        bool is_first = !open || open->began.frame == event->now.frame || open->began.frame == failure.since.frame;
        failure.has_ceiling = is_first && error->code == KAFKA_CODE_INVALID_RECORD_STATE;
    }
    failure.error_name = kafka_error_name(event->message, error->code);
    failure.gravity = gravity_of(event, goal.activity, error->code);
    if (kafka_overtaker_of(event, error).response.when.frame != 0) /* No retry can succeed in the same epoch. */
        failure.gravity = KAFKA_SUPERSEDED;
    if (error->topic && goal.activity != KAFKA_COMMIT && goal.activity != KAFKA_TRANSACT)
        failure.subject.topic = kafka_topic_of(error->topic);
    if (kind == KAFKA_ROUTINE_ERROR && error->code != KAFKA_CODE_COORDINATOR_LOAD_IN_PROGRESS)
        failure.patience = ROUTINE_PATIENCE;
    if (goal.activity == KAFKA_ADMINISTER && !has_served_some && stops_node(event, error))
        failure.has_ceiling = false;
    else if (goal.activity == KAFKA_ADMINISTER && kind == KAFKA_ERROR_IN_RESPONSE)
        failure.ceiling = KAFKA_NOTE;

    bool ends_transaction = kind == KAFKA_FENCED || error->code == KAFKA_CODE_TRANSACTION_ABORTABLE;
    if (ends_transaction && transaction && goal.activity == KAFKA_WRITE) {
        goal = (kafka_goal){ KAFKA_TRANSACT, NULL, transaction, 0, KAFKA_GOAL_REQUEST };
        failure.name = kafka_keep_string(transaction);
        failure.subject.topic = NULL;
    } else if (error->partition && kafka_is_by_partition(goal.activity)) {
        const kafka_fetched_partition *fetched = kafka_fetched(event->connection, error->partition);
        goal = kafka_goal_of_row(goal, error->partition);
        failure.offset = fetched ? fetched->fetch_offset : KAFKA_ABSENT;
    } else if (failure.subject.topic && goal.activity == KAFKA_CONNECT) {
        if (!is_needed_topic(event, error))
            return;
        goal.object = failure.subject.topic;
        goal.kind = KAFKA_GOAL_TOPIC;
        failure.detail = error->partition ? "has a partition without a leader" : NULL;
    }

    kafka_episode *episode = kafka_open_episode(goal);
    if (!episode || episode->last.when.frame != event->now.frame || episode->last.when.ns != event->now.ns ||
        error->partition)
        kafka_fail_at(goal, &failure);
    kafka_count_rejected_batch(event, goal, &failure, error->partition);
    episode = goal.kind == KAFKA_GOAL_TOPIC ? kafka_open_episode(goal) : NULL;
    if (episode) {
        int32_t partition = error->partition ? error->partition->partition : KAFKA_ABSENT;
        episode->partition = episode->attempts == 1 || episode->partition == partition ? partition : KAFKA_ABSENT;
    }
}

/* -------------------------------------------------------------------------------------------------------- successes */

/* After OFFSET_OUT_OF_RANGE, the same offset may be served by the leader (KIP-392); another one follows a reset. */
static void
succeed_in_partition(const kafka_event *event, kafka_goal goal, const kafka_partition_row *row)
{
    kafka_episode *episode = kafka_open_episode(goal);

    if (!episode || episode->last.kind == KAFKA_IDLE)
        return;
    if (goal.activity == KAFKA_READ && episode->last.offset >= 0 &&
        episode->last.error_name == kafka_error_name(event->message, KAFKA_CODE_OFFSET_OUT_OF_RANGE)) {
        const kafka_fetched_partition *fetched = kafka_fetched(event->connection, row);
        if (fetched && fetched->fetch_offset >= 0 && fetched->fetch_offset != episode->last.offset)
            episode->gravity = KAFKA_LOSSY;
    }
    kafka_succeed_at(goal, event->now);
}

/* A partition may deliver records although its acknowledgements are refused. Advances `*errors` to the row. */
static int16_t
own_error_of(const kafka_exchange *exchange, const kafka_partition_row *row, const kafka_error_row **errors)
{
    if (row->error == 0 || exchange->api_key != KAFKA_API_SHARE_FETCH)
        return row->error;
    while (*errors && (*errors)->partition != row)
        *errors = (*errors)->next;
    return *errors && kafka_is_of_acknowledgement(exchange, *errors) ? 0 : row->error;
}

/* Returns whether any partition has succeeded. */
static bool
note_partitions(const kafka_event *event, kafka_goal whole, const kafka_progress *progress)
{
    const kafka_exchange *exchange = event->message->exchange;
    const kafka_error_row *errors = event->message->errors;
    bool has_success = false;

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        if (!kafka_is_expected_error(exchange, own_error_of(exchange, row, &errors)) || row->topic->error != 0)
            continue;
        if (progress->open_episodes == 0 && !progress->has_pending)
            return true;
        has_success = true;
        kafka_goal goal = kafka_goal_of_row(whole, row);
        kafka_finish_work(event, goal, row);
        succeed_in_partition(event, goal, row);

        const kafka_topic *topic = goal.object;
        if (topic && topic->predecessor) { /* It may have failed before the capture showed the topic's name. */
            goal.object = topic->predecessor;
            succeed_in_partition(event, goal, row);
        }
    }
    return has_success;
}

static void
note_found_topics(const kafka_event *event)
{
    for (const kafka_topic_row *topic = event->message->topics; topic; topic = topic->next) {
        kafka_goal goal = { KAFKA_CONNECT, event->connection->client, kafka_topic_of(topic), 0, KAFKA_GOAL_TOPIC };
        const kafka_episode *episode = kafka_open_episode(goal);
        if (episode && episode->last.when.frame != event->now.frame && topic->error == 0 && !event->message->is_partial)
            kafka_succeed_at(goal, event->now);
    }
}

static bool
ends_episode(const kafka_event *event, const kafka_episode *episode)
{
    const kafka_exchange *exchange = event->message->exchange;
    const kafka_failure *last = &episode->last;

    /* Lookups on an older connection do not show that new ones work again. */
    if (last->api_key == KAFKA_API_API_VERSIONS && kafka_is_bootstrap_api(exchange->api_key) &&
        event->connection->opened.frame < episode->began.frame)
        return false;
    /* A client can go on working with the leaders that it knows while its lookups are refused. */
    if (last->api_key == KAFKA_API_METADATA && last->kind == KAFKA_REJECTED)
        return exchange->api_key == KAFKA_API_METADATA;
    /* An abort is what follows a failed transaction. */
    if (exchange->api_key == KAFKA_API_END_TXN && ((const connection_state *)event->state)->aborts)
        return last->api_key == KAFKA_API_END_TXN && episode->gravity == KAFKA_RETRIED;
    /* A login has several steps, of which only the last may fail. */
    return kafka_achieves_goal(exchange) ||
           (last->api_key == exchange->api_key && !exchange->sasl && episode->activity != KAFKA_CONNECT);
}

static void
note_success(const kafka_event *event, kafka_goal goal)
{
    const kafka_episode *episode = kafka_open_episode(goal);

    if (episode && ends_episode(event, episode))
        kafka_succeed_at(goal, event->now);
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_exchange *exchange = message->exchange;
    bool has_failed = false;
    bool is_unfinished =
        message->incomplete == KAFKA_INCOMPLETE_CLOSED || message->incomplete == KAFKA_INCOMPLETE_CAPTURE_END;

    if (message->is_malformed || is_unfinished || (event->request && event->request->only_closes))
        return;

    kafka_goal goal = kafka_goal_of(event->connection, exchange);
    kafka_progress *progress = kafka_progress_of(event->connection->client);
    bool has_served_some = message->errors && kafka_has_served_some(message);
    for (const kafka_error_row *error = message->errors; error; error = error->next) {
        if (error->is_forwarded || kafka_is_expected_error(exchange, error->code) || is_answer(exchange, error->code))
            continue;

        /* A lookup has a goal for each topic. One without a name has none, and counts only if the whole lookup fails.
         */
        bool is_nameless = goal.activity == KAFKA_CONNECT && error->topic && !kafka_topic_of(error->topic);
        if (is_nameless && has_served_some)
            continue;
        if (goal.activity != KAFKA_CONNECT || !error->topic || is_nameless)
            has_failed = true;
        if (!kafka_refuses_repeated_commit(event) && !kafka_refuses_former_leader(exchange, error))
            note_rejection(event, goal, error, has_served_some);
    }
    if (progress->open_episodes > 0 && exchange->api_key == KAFKA_API_METADATA)
        note_found_topics(event);
    if (kafka_is_by_partition(goal.activity) && note_partitions(event, goal, progress))
        has_failed = false;
    if (has_failed)
        return;
    if (kafka_achieves_goal(exchange))
        kafka_make_progress(progress, goal.activity, event->now);
    if (progress->open_episodes > 0 || !goal.client)
        note_success(event, goal);
    if (progress->open_episodes > 0 && kafka_achieves_goal(exchange))
        note_success(event, (kafka_goal){ KAFKA_CONNECT, goal.client, kafka_broker_of(event->connection), 0,
                                          KAFKA_GOAL_REQUEST });
    if (progress->has_pending && kafka_achieves_goal(exchange))
        kafka_finish_work(event, kafka_goal_at_broker(goal, event->connection), NULL);
}

static void
on_request(const kafka_event *event)
{
    const kafka_exchange *exchange = event->message->exchange;

    if (exchange->api_key == KAFKA_API_METADATA) {
        ((connection_state *)event->state)->names_topics = event->message->topics != NULL;
    } else if (exchange->api_key == KAFKA_API_END_TXN) {
        ((connection_state *)event->state)->aborts = kafka_number_in(event->message, KAFKA_TRANSACTION_RESULT, 1) == 0;
    } else if (exchange->no_response && !event->request->is_cut_by_close) {
        kafka_progress *progress = kafka_progress_of(event->connection->client);
        kafka_make_progress(progress, KAFKA_WRITE, event->now);
        progress->is_unconfirmed = true;
    }
}

const kafka_analyzer kafka_responses_analyzer = {
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS, KAFKA_TRANSACTION_RESULT),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
};
