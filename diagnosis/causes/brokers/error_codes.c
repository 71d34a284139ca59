/* error_codes.c
 * Error codes in responses, by the classes in schemas/names.json
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/causes/connecting/login_advice.h"
#include "diagnosis/harm/harm.h"
#include "diagnosis/harm/pending.h"
#include "diagnosis/harm/transactors.h"
#include "wireshark/expert.h"

#define MAX_MESSAGE 200 /* bytes of a broker's error message */

#define OF_ERROR_CODES                                                                                          \
    .chart = KAFKA_CHART_ERRORS, .explains = KAFKA_REJECTED, .is_by_outcome = true, .is_class_of_errors = true, \
    .placement = KAFKA_ELSEWHERE

static kafka_cause data_loss = {
    .on_wire = "An error says that records are missing or damaged",
    .name = "data_loss",
    .title = "Records are missing or damaged",
    .advice = "Check the broker's log and disks, the retention of the topic, and whether there was an unclean leader "
              "election. If a write was rejected, the fault can also be in the producer or on the way from it.",
    .filter = "(kafka.expert.data_loss || kafka.error == 45)",
    OF_ERROR_CODES,
};

static kafka_cause access_denied = {
    .on_wire = "The broker returns an authentication or authorization error",
    .name = "access_denied",
    .title = "Authentication or authorization failed",
    .advice = "For an authorization error, compare the client's principal with the output of kafka-acls.sh "
              "--bootstrap-server HOST:PORT --list. The broker's authorizer log names the denied operation. For other "
              "errors, compare the security settings of the client and of this broker.",
    .filter = "kafka.expert.access_denied",
    OF_ERROR_CODES,
};

static kafka_cause fenced = {
    .on_wire = "An error says that another instance has taken over",
    .name = "fenced",
    .title = "Sender is fenced or not a member",
    .advice =
        "The coordinator does not know the member, or the group has rebalanced in the meantime. Look in the logs of "
        "the client and the coordinator for missed heartbeats, or a poll that came later than max.poll.interval.ms.",
    .filter = "kafka.expert.fenced",
    OF_ERROR_CODES,
    .spans_errors = true,
};

static kafka_cause other_error = {
    .on_wire = "The broker returns an error that no other cause covers. The finding quotes its message, unless that "
               "might contain a secret",
    .name = "error_code",
    .title = "Request was rejected",
    .advice = "Look for the reason in the broker's log, and in the ErrorMessage field of the response if it has one.",
    .filter = "(kafka.expert.error_code || kafka.error == 1)",
    OF_ERROR_CODES,
};

static kafka_cause retriable = {
    .on_wire = "The broker returns an error that is often temporary",
    .name = "retriable_error",
    .title = "Retriable or recoverable error",
    .advice = "Such errors are often temporary, for example after a leader change or for a new topic. If this one "
              "lasts, read the broker's log, and check any topic that it concerns with kafka-topics.sh "
              "--bootstrap-server HOST:PORT --describe --topic TOPIC.",
    .filter = "(kafka.expert.retriable_error || kafka.error == 14)",
    OF_ERROR_CODES,
};

#define REPLICA_ADVICE                                                                                              \
    "Fewer replicas are in sync than min.insync.replicas requires. Look for a broker that is down or lags behind, " \
    "and check that the replication factor is above that setting."
#define PRODUCER_ADVICE                                                                                             \
    "If the producer is transactional, either its transaction took longer than transaction.timeout.ms, or another " \
    "instance uses the same transactional.id. The coordinator logs the first as a rollback due to timeout."
#define INSTANCE_ADVICE                                                                                   \
    "Give each instance its own group.instance.id, and stop the old one before the new one starts. With " \
    "group.protocol=consumer, an instance that has crashed keeps its ID until its session times out."
#define IAM_ADVICE                                                                                                   \
    "With AWS_MSK_IAM, Kafka's ACLs have no effect: check the client's AWS credentials, and that the IAM policy of " \
    "its role allows the kafka-cluster actions."

static const string_string advice_by_error[] = {
    { "NOT_ENOUGH_REPLICAS",
      REPLICA_ADVICE " In a transaction, this code can also mean a temporary error at the coordinator." },
    { "NOT_ENOUGH_REPLICAS_AFTER_APPEND", REPLICA_ADVICE },
    { "COORDINATOR_NOT_AVAILABLE",
      "This is normal while the internal topic is created, or the coordinator moves. If it lasts, describe "
      "__consumer_offsets or __transaction_state: if the topic exists, look for a missing leader, too few in-sync "
      "replicas or writes that time out; if not, check whether offsets.topic.replication.factor or "
      "transaction.state.log.replication.factor exceeds the number of brokers." },
    { "COORDINATOR_LOAD_IN_PROGRESS",
      "A new coordinator reads its partition of the internal topic first. If that takes long, the partition may be too "
      "large: check that the log cleaner runs. For InitProducerId, the broker may instead be waiting for producer IDs "
      "from the controller." },
    { "KAFKA_STORAGE_ERROR", "A log directory of this broker has failed. Check it for a full or broken disk. "
                             "Another replica can become the leader, if the partition has one." },
    { "OFFSET_OUT_OF_RANGE",
      "The log does not contain this offset. Check the retention of the topic, and whether it was truncated or created "
      "again. A consumer goes on according to auto.offset.reset: latest, the default, skips all records that the log "
      "still has. A lagging follower that the consumer reads from also returns this error." },
    { "INVALID_RECORD",
      "Read the error messages in the response. A compacted topic, for example, rejects records without a key." },
    { "INVALID_RECORD_STATE",
      "The member does not hold these records, for example after a leader change or because their lock has expired. In "
      "the second case, process them sooner, or raise share.record.lock.duration.ms of the group." },
    { "INVALID_PRODUCER_ID_MAPPING",
      "The transactional ID has expired (transactional.id.expiration.ms), or now has another producer ID. Close the "
      "producer and create a new one. Send the records of the failed transaction again, unless an earlier attempt to "
      "commit it has succeeded: they would then be written twice." },
    { "INVALID_SESSION_TIMEOUT",
      "Set session.timeout.ms between the broker's group.min.session.timeout.ms and group.max.session.timeout.ms." },
    { "INCONSISTENT_GROUP_PROTOCOL", "All members of a group need a common partition.assignment.strategy, and the same "
                                     "protocol type: a Connect worker and a consumer cannot share a group.id." },
    { "INVALID_TRANSACTION_TIMEOUT",
      "Raise the broker's transaction.max.timeout.ms, or lower transaction.timeout.ms. Keep it above the longest time "
      "that a transaction stays open, including a restart if the application resumes its transactions: the records of "
      "a transaction that times out are lost." },
    { "GROUP_MAX_SIZE_REACHED",
      "The group is full. Raise the broker's group.max.size (group.consumer.max.size with "
      "group.protocol=consumer, group.share.max.size for a share group, group.streams.max.size with "
      "group.protocol=streams), or run fewer members." },
    { "STALE_BROKER_EPOCH",
      "The request is for an earlier registration of the broker. This is normal for a moment after a restart. If it "
      "lasts, check that no second process uses the same node.id or broker.id, and restart the broker." },
    { "DUPLICATE_BROKER_REGISTRATION",
      "After a crash, the controller keeps the session of the broker's earlier process until broker.session.timeout.ms "
      "has passed, and that is normal. If it lasts longer, a second process uses this node.id. Stop that one, or give "
      "each broker its own node.id." },
    { "STALE_CONTROLLER_EPOCH",
      "The broker already has this state, or a newer one. This is normal around a change of controller or "
      "leader. If it lasts, look in the controllers' logs for two that consider themselves active." },
    { "TRANSACTION_COORDINATOR_FENCED",
      "Another broker has become the coordinator of this transaction, and completes it. This is normal "
      "after a leader change in __transaction_state." },
    { "FENCED_STATE_EPOCH",
      "The share partition has newer state than this broker knows. This is normal after a leader change or "
      "a reset of the group's offsets. If it lasts, read the broker's log." },
    { "STREAMS_TOPOLOGY_FENCED",
      "This instance runs an older topology than its group. Deploy the same version of the application on "
      "all instances." },
    { "INELIGIBLE_REPLICA",
      "The controller keeps a broker that is fenced or shutting down out of the ISR. This is normal during "
      "a restart, and the leader tries again." },
    { "TRANSACTION_ABORTABLE",
      "The application must abort the transaction and send its records again. If this repeats, read the "
      "logs of the broker and the transaction coordinator." },
    { "GROUP_ID_NOT_FOUND",
      "This is the normal answer to ConsumerGroupDescribe for a classic group. Otherwise, check the ID and the type "
      "of the group, and read the ErrorMessage field of the response if it has one." },
    { "PRODUCER_FENCED", PRODUCER_ADVICE },
    { "INVALID_PRODUCER_EPOCH", PRODUCER_ADVICE },
    { "FENCED_INSTANCE_ID", INSTANCE_ADVICE },
    { "UNRELEASED_INSTANCE_ID", INSTANCE_ADVICE },
    { NULL, NULL },
};

/* What an operator would call the error. */
static const value_string meanings[] = {
    { KAFKA_CODE_TOPIC_AUTHORIZATION_FAILED, "Access to the topic is denied" },
    { KAFKA_CODE_GROUP_AUTHORIZATION_FAILED, "Access to the group is denied" },
    { KAFKA_CODE_CLUSTER_AUTHORIZATION_FAILED, "Access to the cluster is denied" },
    { KAFKA_CODE_TRANSACTIONAL_ID_AUTHORIZATION_FAILED, "Access to the transactional ID is denied" },
    { KAFKA_CODE_SASL_AUTHENTICATION_FAILED, "The login fails" },
    { KAFKA_CODE_GROUP_MAX_SIZE_REACHED, "The group is full" },
    { KAFKA_CODE_KAFKA_STORAGE_ERROR, "A log directory of the broker has failed" },
    { KAFKA_CODE_INVALID_TRANSACTION_TIMEOUT, "The transaction timeout exceeds the broker's limit" },
    { KAFKA_CODE_INVALID_SESSION_TIMEOUT, "The session timeout is outside the broker's limits" },
    { KAFKA_CODE_FENCED_INSTANCE_ID, "Another member uses the same group.instance.id" },
    { KAFKA_CODE_INVALID_RECORD_STATE,
      "The member acknowledges records that it no longer holds, so they may be processed twice" },
    { KAFKA_CODE_STALE_BROKER_EPOCH, "The broker's registration is out of date" },
    { KAFKA_CODE_DUPLICATE_BROKER_REGISTRATION,
      "An earlier or a second process is still registered with this node.id" },
    { 0, NULL },
};

static const char outsider_advice[] =
    "A consumer that uses assign() can commit only for a group without active members. Give it a group.id"
    " of its own, and copy its offsets there first, or it starts according to auto.offset.reset. A tool "
    "that sets offsets needs the group to be stopped.";

static const char verification_advice[] =
    "Despite its name, this error is not about the replicas of the partition. It is normal while the transaction's "
    "coordinator moves to another broker, and producers retry. If it lasts, describe the topic __transaction_state, "
    "and check that its partitions have leaders which this broker can reach.";

static const char repeated_commit_advice[] =
    "Nothing to do: the capture shows that the coordinator has accepted this commit before, with the same producer ID "
    "and epoch. An application that restarts from a checkpoint repeats its commits, and may log this as a loss of "
    "data.";

/* Batches in flight behind a rejected one are out of order too, and are sent again (TransactionManager.canRetry). */
static bool
follows_accepted_batch(const kafka_event *event, const kafka_error_row *error)
{
    const kafka_connection *connection = event->connection;
    const bool *has_written = event->state;

    return error->partition && !kafka_follows_failed_batch(event, error->partition) && *has_written &&
           connection->last_gap == 0 && connection->from_client->faults.missing.bytes == 0;
}

/* NULL for errors that are part of the protocol's routine, and for those that sequences.c reports. */
static kafka_cause *
cause_of(const kafka_event *event, const kafka_error_row *error)
{
    const kafka_exchange *exchange = event->message->exchange;

    if (error->is_forwarded || kafka_is_expected_error(exchange, error->code))
        return NULL;
    if (kafka_overtaker_of(event, error).response.when.frame != 0)
        return NULL;
    if (error->code == KAFKA_CODE_OUT_OF_ORDER_SEQUENCE_NUMBER && follows_accepted_batch(event, error))
        return &data_loss;
    if (error->code == KAFKA_CODE_OFFSET_OUT_OF_RANGE && !event->message->api->response->has_records)
        return &other_error; /* a bad argument */
    if (error->code == KAFKA_CODE_COORDINATOR_LOAD_IN_PROGRESS)
        return &retriable; /* routine for a moment, but it can last for minutes */
    switch (kafka_expert_of_error(error->code)) {
    case KAFKA_DATA_LOSS:
        return &data_loss;
    case KAFKA_ACCESS_DENIED:
        return &access_denied;
    case KAFKA_FENCED:
        return &fenced;
    case KAFKA_RETRIABLE_ERROR:
        return &retriable;
    case KAFKA_ERROR_IN_RESPONSE:
        return &other_error;
    default:
        return NULL;
    }
}

/* Brokers echo rejected values, so only the messages of APIs without settings, credentials or tokens are quoted. */
static bool
may_quote(int16_t api)
{
    return api == KAFKA_API_PRODUCE || api == KAFKA_API_FIND_COORDINATOR || api == KAFKA_API_SASL_AUTHENTICATE ||
           api == KAFKA_API_SHARE_FETCH || api == KAFKA_API_SHARE_ACKNOWLEDGE || api == KAFKA_API_DELETE_TOPICS ||
           api == KAFKA_API_CREATE_PARTITIONS || kafka_is_epoch_heartbeat(api);
}

/* The first error message after the code. */
static kafka_span
message_of(const kafka_message_summary *message, const kafka_error_row *error)
{
    const kafka_field *field = may_quote(message->exchange->api_key) ? message->fields : NULL;

    for (; field; field = field->next) {
        bool is_message = field->role == KAFKA_ERROR_MESSAGE || field->role == KAFKA_BATCH_INDEX_ERROR_MESSAGE;
        if (is_message && field->value.length > 0 && field->value.offset > error->at)
            break;
    }

    bool is_of_next_error = field && error->next && field->value.offset >= error->next->at;
    return kafka_span_of(message, is_of_next_error ? NULL : field);
}

/* What the evidence says beyond the broker and the frame. Each text but `quote` may be NULL. */
typedef struct {
    int16_t code;
    const char *user, *transactional_id, *instance;
    const char *quote;   /* the broker's message, which may be empty */
    const char *service; /* of a refused Kerberos ticket */
} rejection;

static rejection
rejection_of(const kafka_event *event, const kafka_error_row *error, const char *quote)
{
    return (rejection){
        .code = error->code,
        .transactional_id = kafka_keep_string(kafka_parties_of(event->message->exchange)->transactional_id),
        .instance = event->request && event->request->is_static_member ? event->request->member : NULL,
        .quote = quote,
    };
}

static void
add_evidence(kafka_occurrence *found, const rejection *facts)
{
    const char *user = facts->user, *quote = facts->quote;
    const char *id = facts->transactional_id ? facts->transactional_id : facts->instance;
    const char *party = facts->transactional_id ? " for the transactional ID " : " for the group.instance.id ";

    kafka_add_evidence(found, "%s returns this error (code %d) in frame %u%s%s%s%s%s%s%s.%s",
                       found->connection.broker->label, kafka_as_sent(&kafka_replaced_codes, facts->code),
                       found->when.frame, user ? " to the user " : "", user ? user : "", id ? party : "", id ? id : "",
                       *quote ? ", with the message \"" : "", quote, *quote ? "\"" : "",
                       kafka_describe_ticket(facts->service));
}

static void
describe(const kafka_event *event, const kafka_error_row *error, kafka_occurrence *found)
{
    const kafka_sasl_state *sasl = &event->connection->conversation.sasl;
    char *quote = kafka_span_label(NULL, message_of(event->message, error), MAX_MESSAGE);
    bool refuses_login = error->code == KAFKA_CODE_SASL_AUTHENTICATION_FAILED || sasl->refusal;
    rejection facts = rejection_of(event, error, quote);

    facts.user = found->cause == &access_denied ? kafka_keep_string(sasl->user) : NULL;
    facts.service = refuses_login ? sasl->service : NULL;
    add_evidence(found, &facts);
    wmem_free(NULL, quote);
    if (found->cause == &access_denied && sasl->mechanism && strcmp(sasl->mechanism, "AWS_MSK_IAM") == 0)
        found->advice = IAM_ADVICE;
    else if (refuses_login)
        found->advice = kafka_login_advice(found->subject.client, sasl);
    else if (found->error_name)
        found->advice = kafka_fit_advice(found->subject.client, try_str_to_str(found->error_name, advice_by_error));
}

static kafka_table sentences = KAFKA_TABLE_OF(const char *, NULL, .lifetime = KAFKA_LASTING);

/* A response can repeat an error for each of its topics, so each sentence is formatted once. Both texts may be NULL. */
static const char *
sentence_of(const char *meaning, const char *name, int16_t api)
{
    const char **sentence = kafka_table_get(&sentences, (kafka_key){ meaning, name, api });

    if (!*sentence)
        *sentence = wmem_strdup_printf(kafka_text_scope(), "%s%s%s in response to %s", meaning ? meaning : "",
                                       meaning ? ": " : "", name ? name : "Unknown error", kafka_api_name(api));
    return *sentence;
}

/* A batch that is out of order, although the one before it was not seen to fail. Its retry may still be accepted. */
typedef struct {
    kafka_occurrence found;
    rejection facts;
} suspected_loss;

static void
judge_loss(void *entry)
{
    const suspected_loss *suspected = entry;
    kafka_occurrence found = suspected->found;

    if (kafka_may_be_written(*kafka_key_of(entry)))
        found.cause = &retriable;
    else
        kafka_rate(&found, KAFKA_ERROR);
    add_evidence(&found, &suspected->facts);
    kafka_report_sentence(&found, KAFKA_SAYS_NONE, sentence_of(NULL, found.error_name, KAFKA_API_PRODUCE));
}

static kafka_table losses =
    KAFKA_TABLE_OF(suspected_loss, "batches", .lifetime = KAFKA_MAX_RETRYING, .conclude = judge_loss);

static void
suspect_loss(const kafka_event *event, const kafka_error_row *error, const kafka_occurrence *found)
{
    suspected_loss *suspected = kafka_table_get(&losses, kafka_key_of_batch(event, error->partition));
    char *quote = kafka_span_label(NULL, message_of(event->message, error), MAX_MESSAGE);

    *suspected = (suspected_loss){ *found, rejection_of(event, error, kafka_keep_text(quote)) };
    wmem_free(NULL, quote);
}

static void
report(const kafka_event *event, const kafka_error_row *error, kafka_cause *cause)
{
    const char *name = kafka_error_name(event->message, error->code);
    int16_t api = event->message->exchange->api_key;
    kafka_occurrence found = kafka_occurrence_at(event, cause);

    found.subject.topic = error->topic ? kafka_topic_of(error->topic) : NULL;
    if (error->group)
        found.subject.group = kafka_keep_name(kafka_span_of(event->message, error->group));
    else
        found.subject.group = event->group ? event->group->name : NULL;
    found.subject.variant = name;
    found.weight = kafka_is_bootstrap_api(api) ? 0 : 1;

    found.error_name = name;
    found.answers_misread_request = event->request && event->request->is_misread;
    if (cause == &data_loss && error->code == KAFKA_CODE_OUT_OF_ORDER_SEQUENCE_NUMBER) {
        suspect_loss(event, error, &found);
        return;
    }
    if (kafka_would_represent(&found))
        describe(event, error, &found);

    const char *meaning = name ? try_val_to_str((uint32_t)error->code, meanings) : NULL;
    bool is_of_outsider = event->request && !event->request->member && event->request->generation <= 0;
    if (error->code == KAFKA_CODE_UNKNOWN_MEMBER_ID && api == KAFKA_API_OFFSET_COMMIT && is_of_outsider) {
        meaning = "The client commits for a group of which it is not a member";
        found.advice = outsider_advice;
    }

    if (kafka_is_error_of_coordinator(event->message, error)) {
        meaning = "The broker cannot verify a transaction with its coordinator";
        found.subject.variant = found.advice = verification_advice;
    }

    const char *transaction = kafka_parties_of(event->message->exchange)->transactional_id;
    bool is_fenced = error->code == KAFKA_CODE_INVALID_PRODUCER_EPOCH || error->code == KAFKA_CODE_PRODUCER_FENCED;
    if (is_fenced && transaction && *transaction)
        meaning = "The producer is fenced, because another one uses its transactional ID or its transaction timed out";
    if (kafka_refuses_repeated_commit(event)) {
        meaning = "A commit that had already succeeded was repeated";
        found.subject.variant = found.advice = repeated_commit_advice;
        found.error_name = NULL; /* It explains no failure with the same code. */
        kafka_rate(&found, KAFKA_NOTE);
    }
    kafka_report_sentence(&found, KAFKA_SAYS_NONE, sentence_of(meaning, name, api));
}

static void
on_response(const kafka_event *event)
{
    const kafka_error_row *previous = NULL;
    bool *has_written = event->state;

    if (event->message->is_malformed)
        return;
    if (!event->message->errors && event->message->exchange->api_key == KAFKA_API_PRODUCE)
        *has_written = true;
    for (const kafka_error_row *error = event->message->errors; error; previous = error, error = error->next) {
        kafka_cause *cause = cause_of(event, error);
        bool repeats_previous = previous && previous->code == error->code && previous->topic == error->topic &&
                                previous->group == error->group;
        if (cause && !repeats_previous)
            report(event, error, cause);
    }
}

const kafka_analyzer kafka_error_codes_analyzer = {
    .causes = KAFKA_CAUSES(&access_denied, &data_loss, &fenced, &other_error, &retriable),
    .roles = KAFKA_ROLES(KAFKA_TOPIC_NAME, KAFKA_TOPIC_ID, KAFKA_ERROR_MESSAGE, KAFKA_BATCH_INDEX_ERROR_MESSAGE),
    .state_size = sizeof(bool), /* has a Produce response had no error? */
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&losses),
};
