/* streams_status.c
 * The coordinator reports why a Streams application does not run, or is set up wrongly (KIP-1071)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/* ASSIGNMENT_DELAYED, which is 5, ends by itself. */
enum {
    STALE_TOPOLOGY = 0,
    MISSING_SOURCE_TOPICS = 1,
    INCORRECTLY_PARTITIONED_TOPICS = 2,
    MISSING_INTERNAL_TOPICS = 3,
    SHUTDOWN_APPLICATION = 4,
    MISSING_CLIENT_TAGS = 6,
    STATUS_CODES
};

#define MAX_WAITING  (10 * KAFKA_SECOND) /* StreamThread waits two heartbeat intervals for its source topics */
#define MAX_CREATION (30 * KAFKA_SECOND) /* the broker creates internal topics within a heartbeat or two, if it can */
#define MAX_UPGRADE  (30 * KAFKA_SECOND) /* the instances of an application are not replaced all at once */
#define MAX_PAUSE    KAFKA_MINUTE /* between heartbeats: the longest session timeout that brokers allow by default */
#define MAX_DETAIL   200          /* bytes of the broker's explanation that are quoted */

static kafka_cause not_ready = {
    .on_wire = "In a Kafka Streams group, source topics are missing or wrongly partitioned, internal topics stay "
               "missing, a member requests a shutdown, keeps an old topology or lacks client tags (KIP-1071). It is "
               "only a note if a later heartbeat shows that the application has merely waited",
    .name = "streams_not_ready",
    .title = "Streams application does not run or is set up wrongly",
    .severity = KAFKA_WARNING,
    .advice = "Create the missing source topics, or correct their names in the application. Do not create its internal "
              "topics, such as those for repartitioning: the broker does that once all source topics exist.",
    .placement = KAFKA_ON_FIELD,
    .expert_group = PI_RESPONSE_CODE,
};

typedef struct {
    const char *present, *past; /* what the application does and did; nullptr: the status is not reported */
    const char *advice;         /* nullptr: that of the cause */
    int64_t min_duration;       /* before that, it is not reported */
    int64_t patience;           /* it is only a note if it ends sooner */
    bool is_of_member;          /* the heartbeats of other members do not have it */
} status_kind;

#define NOT_RUNNING .present = "does not run", .past = "did not run for a time"

static const status_kind kinds[STATUS_CODES] = {
    [STALE_TOPOLOGY] = { .present = "has a member with an outdated topology",
                         .past = "had a member with an outdated topology",
                         .advice = "This is normal during an upgrade, but the member does not update its topology by "
                                   "itself. Deploy the same version of the application on all instances.",
                         .min_duration = MAX_UPGRADE,
                         .patience = INT64_MAX,
                         .is_of_member = true },
    [MISSING_SOURCE_TOPICS] = { NOT_RUNNING, .patience = MAX_WAITING },
    [INCORRECTLY_PARTITIONED_TOPICS] = { NOT_RUNNING,
                                         .advice = "Give joined topics the same number of partitions. An internal "
                                                   "topic must have the number that follows from the source topics." },
    [MISSING_INTERNAL_TOPICS] = { NOT_RUNNING,
                                  .advice = "The broker creates internal topics on behalf of the application, which "
                                            "needs the permission to create them, and enough brokers for their "
                                            "replication.factor.",
                                  .min_duration = MAX_CREATION },
    [SHUTDOWN_APPLICATION] = { NOT_RUNNING,
                               .advice = "Look for the exception in the log of the member that has requested the "
                                         "shutdown." },
    [MISSING_CLIENT_TAGS] = { .present = "has a member without the required client tags",
                              .past = "had a member without the required client tags",
                              .advice = "The group needs these tags to place standby tasks in other racks. Set "
                                        "client.tag.NAME for each of them in that instance, and restart the instance.",
                              .patience = INT64_MAX,
                              .is_of_member = true },
};

/* A status of a group, or of a member. */
typedef struct {
    bool is_present;
    kafka_sighting ended; /* the last response that has ended it */
} condition;

/* The responses to one client that have a status. */
typedef struct {
    kafka_run run;
    kafka_key condition;
    kafka_occurrence last;
    const char *detail;
} series;

static kafka_table conditions = KAFKA_TABLE_OF(condition, "groups", .lifetime = 2 * KAFKA_DEFAULT_LIFETIME);

/* An application that is started again has new client IDs, so any member shows that a status of the group is over. */
static kafka_key
key_of_condition(const kafka_event *event, int64_t code)
{
    const char *group = event->group ? event->group->name : nullptr;

    if (!group || kinds[code].is_of_member)
        return (kafka_key){ group, event->connection->client, code };
    return (kafka_key){ group, kafka_cluster_at(event->connection), code };
}

/* Zero if no response has ended it. */
static kafka_sighting
end_of(const series *known)
{
    const condition *state = kafka_table_find(&conditions, known->condition);

    return state && state->ended.when.frame > known->run.last.frame ? state->ended : (kafka_sighting){};
}

static void
report(const series *known, bool is_provisional)
{
    const status_kind *kind = &kinds[known->condition.number];
    int64_t duration = known->run.last.ns - known->run.first.ns;
    kafka_sighting end = end_of(known);
    bool has_ended = end.when.frame != 0;

    if (duration < kind->min_duration)
        return;

    kafka_occurrence found = known->last;
    char ending[60] = "";
    found.is_provisional = is_provisional;
    found.since = (kafka_sighting){ known->run.first, known->run.first_connection };
    found.total = known->run.count;
    found.has_several_connections = known->run.has_several_connections;
    found.weight = has_ended ? 0 : 1;
    if (has_ended) {
        snprintf(ending, sizeof ending, " The response in frame %u no longer has it.", end.when.frame);
        kafka_rate(&found, duration < kind->patience ? KAFKA_NOTE : KAFKA_WARNING);
    }
    if (duration >= KAFKA_SECOND)
        kafka_add_evidence(&found, "The heartbeat responses had this status for at least %.0f s.%s",
                           kafka_seconds_of(&found), ending);
    else
        kafka_add_evidence(&found, "The heartbeat response in frame %u has this status.%s", found.when.frame, ending);

    const char *name = found.subject.variant;
    const char *quote = known->detail;
    /* The verdict says that it affects the client if there is one, so the sentence must then name the application. */
    const char *application = found.subject.client ? found.subject.group : nullptr;
    kafka_report(&found, application ? KAFKA_SAYS_GROUP : KAFKA_SAYS_NONE, "The Streams application %s%s%s: %s%s%s%s%s",
                 application ? application : "", application ? " " : "", has_ended ? kind->past : kind->present,
                 *quote ? "\"" : "", quote, *quote ? "\" (" : "", name, *quote ? ")" : "");
}

/* In a capture that is still growing, the next heartbeat may yet show that the application has only waited. */
static void
judge(void *entry)
{
    const series *known = entry;
    int64_t patience = MIN(kinds[known->condition.number].patience, MAX_WAITING);

    if (!kafka_is_interim || kafka_now.ns - known->run.first.ns >= patience)
        report(known, false);
}

static kafka_table all_series = KAFKA_TABLE_OF(series, "groups", .conclude = judge); /* by client, group and status */

static void
note_status(const kafka_event *event, const kafka_field *status)
{
    int64_t code = status->value.number;
    const char *group = event->group ? event->group->name : nullptr;
    series *known = kafka_table_get(&all_series, (kafka_key){ event->connection->client, group, code });

    if (known->run.count > 0 && (end_of(known).when.frame != 0 || event->now.ns - known->run.last.ns > MAX_PAUSE ||
                                 kafka_part_ends_between(known->run.last.frame, event->now.frame))) {
        report(known, false);
        *known = (series){};
    }
    kafka_extend_run(&known->run, event->connection, event->now);
    known->condition = key_of_condition(event, code);
    ((condition *)kafka_table_get(&conditions, known->condition))->is_present = true;

    known->last = kafka_occurrence_at(event, &not_ready);
    known->last.subject.group = group;
    known->last.subject.variant = val_to_str_ext_const((uint32_t)code, &kafka_streams_status_values, "");
    /* While the topics are not ready, its client asks for them in vain. A shutdown explains no missing topic. */
    if (code == SHUTDOWN_APPLICATION)
        known->last.subject.client = nullptr;
    known->last.at = status->value.offset;
    known->last.advice = kinds[code].advice;

    bool has_detail = status->next && status->next->role == KAFKA_STREAMS_STATUS_DETAIL;
    kafka_span detail = kafka_span_of(event->message, has_detail ? status->next : nullptr);
    char *quote = kafka_span_label(nullptr, detail, MAX_DETAIL);
    known->detail = kafka_keep_text(quote);
    wmem_free(nullptr, quote);
    report(known, true);
}

/* A member that gives up leaves its group, and the response to that has no status although nothing is mended. */
static void
end_absent_conditions(const kafka_event *event, unsigned present)
{
    const kafka_message_summary *response = event->message;

    if (!kafka_table_first(&conditions) || response->errors || response->is_partial || !event->request)
        return;
    for (unsigned code = 0; code < STATUS_CODES; code++) {
        if ((present & (1U << code)) != 0 || (event->request->generation < 0 && code != STALE_TOPOLOGY))
            continue;

        condition *state = kafka_table_find(&conditions, key_of_condition(event, code));
        if (state && state->is_present)
            *state = (condition){ .ended = kafka_sighting_at(event) };
    }
}

static void
on_response(const kafka_event *event)
{
    unsigned present = 0;

    for (const kafka_field *field = kafka_find_field(event->message->fields, KAFKA_STREAMS_STATUS); field;
         field = kafka_find_field(field->next, KAFKA_STREAMS_STATUS)) {
        int64_t code = field->value.number;
        if (code >= 0 && code < STATUS_CODES && kinds[code].present) {
            present |= 1U << code;
            note_status(event, field);
        }
    }
    end_absent_conditions(event, present);
}

const kafka_analyzer kafka_streams_status_analyzer = {
    .causes = KAFKA_CAUSES(&not_ready),
    .apis = KAFKA_APIS(KAFKA_API_STREAMS_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_STREAMS_STATUS, KAFKA_STREAMS_STATUS_DETAIL),
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&all_series),
};
