/* error_codes.c
 * Error codes in responses, by the classes in schemas/names.json
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis/analyzer.h"

/* Clients get over a leader election or a new topic within seconds. An error that outlasts this is not transient. */
#define MIN_REPEATS  10
#define MIN_DURATION (10 * KAFKA_SECOND)

#define ERROR_CAUSE(cause_name, cause_title, cause_severity, cause_advice) \
    { .name = (cause_name),                                                \
      .title = (cause_title),                                              \
      .severity = (cause_severity),                                        \
      .advice = (cause_advice),                                            \
      .filter = "kafka.expert." cause_name,                                \
      .placement = KAFKA_ELSEWHERE }

static kafka_cause data_loss = ERROR_CAUSE(
    "data_loss", "Records are missing or damaged", KAFKA_ERROR,
    "Check the broker's log and disks, the retention of the topic, and whether there was an unclean leader election.");
static kafka_cause access_denied = ERROR_CAUSE("access_denied", "Authentication or authorization failed", KAFKA_ERROR,
                                               "Compare the client's principal with the output of kafka-acls.sh "
                                               "--list. The broker's authorizer log names the denied operation.");
static kafka_cause fenced = ERROR_CAUSE(
    "fenced", "Client was fenced", KAFKA_WARNING,
    "Give each instance its own transactional.id or group.instance.id. If it has one, it was too slow: check "
    "transaction.timeout.ms, session.timeout.ms and max.poll.interval.ms.");
static kafka_cause other_error =
    ERROR_CAUSE("error_code", "Request was rejected", KAFKA_NOTE,
                "Clients do not retry this. Read ErrorMessage in the response, if it has one, and the broker's log.");
static kafka_cause retriable = ERROR_CAUSE("retriable_error", "Retriable error", KAFKA_NOTE,
                                           "Clients retry this, and it is normal for a moment after a leader change or "
                                           "for a new topic. If it lasts, check the "
                                           "topic with kafka-topics.sh --describe.");

#define REPLICA_ADVICE                                                                                              \
    "Fewer replicas are in sync than min.insync.replicas requires. Bring the missing brokers back, and check that " \
    "the replication factor is above that setting."

static const string_string advice_by_error[] = {
    { "NOT_ENOUGH_REPLICAS", REPLICA_ADVICE },
    { "NOT_ENOUGH_REPLICAS_AFTER_APPEND", REPLICA_ADVICE },
    { "SASL_AUTHENTICATION_FAILED", "Check the credentials in sasl.jaas.config (librdkafka: sasl.username and "
                                    "sasl.password), and that the user exists for this mechanism." },
    { "COORDINATOR_NOT_AVAILABLE",
      "This is normal while the internal topic is created. If it lasts, offsets.topic.replication.factor or "
      "transaction.state.log.replication.factor exceeds the number of brokers." },
    { "OFFSET_OUT_OF_RANGE", "The log does not contain this offset. Check the retention of the topic, and "
                             "auto.offset.reset of the consumer." },
    { "INVALID_RECORD",
      "Read the error messages in the response. A compacted topic, for example, rejects records without a key." },
    { "INVALID_SESSION_TIMEOUT",
      "Set session.timeout.ms between the broker's group.min.session.timeout.ms and group.max.session.timeout.ms." },
    { "INCONSISTENT_GROUP_PROTOCOL", "All members of a group need a common partition.assignment.strategy." },
    { "INVALID_TRANSACTION_TIMEOUT",
      "Lower transaction.timeout.ms, or raise the broker's transaction.max.timeout.ms." },
    { NULL, NULL },
};

/* NULL for errors that are part of the protocol's routine. */
static kafka_cause *
cause_of(const kafka_exchange *exchange, int16_t code)
{
    if (exchange->api_key == KAFKA_API_API_VERSIONS ||
        (exchange->is_of_follower && code == KAFKA_CODE_OFFSET_OUT_OF_RANGE))
        return NULL;
    switch (kafka_expert_of_error(code)) {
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

/* Administration tools provoke errors all the time; a client cannot work with an error in these. */
static bool
is_essential(int16_t api)
{
    return api == KAFKA_API_PRODUCE || api == KAFKA_API_FETCH || api == KAFKA_API_JOIN_GROUP ||
           api == KAFKA_API_OFFSET_COMMIT || api == KAFKA_API_INIT_PRODUCER_ID || api == KAFKA_API_END_TXN ||
           kafka_is_epoch_heartbeat(api);
}

static void
report(const kafka_event *event, const kafka_error_row *error, kafka_cause *cause)
{
    const char *name = kafka_error_name(event->message, error->code);
    int16_t api = event->message->exchange->api_key;
    kafka_occurrence found = kafka_occurrence_at(event, cause);

    found.subject.topic = error->topic ? kafka_topic_of(error->topic) : NULL;
    found.subject.group = error->group   ? kafka_keep_name(kafka_span_of(event->message, error->group))
                          : event->group ? event->group->name
                                         : NULL;
    found.subject.variant = name;
    found.weight = is_essential(api);
    kafka_finding *finding =
        kafka_report(&found, "%s in response to %s", name ? name : "Unknown error", kafka_api_name(api));
    if (!finding)
        return;
    kafka_set_evidence(finding, "%s returns the error code %d in frame %u.", event->connection->broker->label,
                       error->code, event->now.frame);
    finding->error_name = name;
    if (name && try_str_to_str(name, advice_by_error))
        finding->advice = try_str_to_str(name, advice_by_error);
    if ((cause == &other_error && is_essential(api)) || error->code == KAFKA_CODE_NOT_ENOUGH_REPLICAS)
        finding->severity = KAFKA_WARNING;
}

static void
on_response(const kafka_event *event)
{
    const kafka_error_row *previous = NULL;

    if (event->message->is_malformed)
        return;
    for (const kafka_error_row *error = event->message->errors; error; previous = error, error = error->next) {
        kafka_cause *cause = error->is_forwarded ? NULL : cause_of(event->message->exchange, error->code);
        if (cause && !(previous && previous->code == error->code && previous->topic == error->topic &&
                       previous->group == error->group))
            report(event, error, cause);
    }
}

static void
on_capture_end(const kafka_event *event _U_)
{
    for (kafka_finding *finding = kafka_first_finding(); finding; finding = kafka_table_next(finding))
        if (finding->cause == &retriable && finding->count >= MIN_REPEATS &&
            finding->last.ns - finding->first.ns >= MIN_DURATION)
            finding->severity = KAFKA_WARNING;
}

const kafka_analyzer kafka_error_codes_analyzer = {
    .causes = KAFKA_CAUSES(&access_denied, &data_loss, &fenced, &other_error, &retriable),
    .roles = KAFKA_ROLES(KAFKA_TOPIC_NAME, KAFKA_TOPIC_ID),
    .on_response = on_response,
    .on_capture_end = on_capture_end,
};
