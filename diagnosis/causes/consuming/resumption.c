/* resumption.c
 * After a rebalance or restart, a group reads records again, or skips some
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/harm/resuming.h"
#include "auto_commit.h"

/*
 * Clients fetch ahead, so records that are delivered twice were not always processed twice. They were if the member
 * tried to commit them, and probably if it committed nothing for three intervals of auto.commit.interval.ms, or
 * has no offset at all although it was already reading when the capture began.
 */
#define MIN_UNCOMMITTED (15 * KAFKA_SECOND)
#define MIN_REPEATED    100 /* records; at-least-once delivery repeats a few in many rebalances */
#define MIN_NOTED       10  /* records, if the group does commit: clients always fetch a few ahead */

#define PREFETCHED "Some records may only have been prefetched."

static kafka_cause reprocessing = {
    .on_wire = "After a rebalance or restart, a group fetches records again because their commit was missing or "
               "refused. It is only a note if they are few, or if their regular commit was not due yet",
    .chart = KAFKA_CHART_RECORDS,
    .name = "reprocessing",
    .title = "Group reads records again",
    .severity = KAFKA_WARNING,
    .advice = "Unless the group is meant to start over, commit its offsets after processing and when partitions are "
              "revoked. " KAFKA_AUTO_COMMIT_ADVICE,
    .filter = "kafka.api_key == 1",
};

static const char refused_advice[] =
    "Commit while the consumer still owns its partitions: within max.poll.interval.ms, and at the latest when they are "
    "revoked. Processing should tolerate duplicates, because a commit can always fail.";

static const char behind_advice[] =
    "Nothing to do if processing tolerates duplicates, or if these records were only prefetched. Otherwise, finish and "
    "commit the records in progress when partitions are revoked, and rebalance less often.";

static kafka_cause skipped = {
    .on_wire =
        "A group starts at the end of a partition because it has no committed offset there. This is an error if the "
        "partition is new, or if the group has read it before and has offsets for other partitions. Otherwise, it is "
        "a note",
    .chart = KAFKA_CHART_RECORDS,
    .name = "skipped_to_latest",
    .title = "Group skips records of a partition without a committed offset",
    .severity = KAFKA_ERROR,
    .advice = "Set auto.offset.reset=earliest for groups that must read every record; a new group then reads the whole "
              "topic. The skipped records remain until their retention ends: read them with another consumer. Moving "
              "the group's offset back would also repeat the later ones.",
    .filter = "kafka.api_key == 1",
};

/* What is counted and reported separately. */
typedef enum {
    UNCOMMITTED,
    REFUSED,
    BEHIND,
    SKIPPED,
    PERHAPS_SKIPPED
} kind;

static kafka_cause *const cause_of[] = { &reprocessing, &reprocessing, &reprocessing, &skipped, &skipped };

static kafka_table totals = KAFKA_TABLE_OF(int64_t, "consumed topics"); /* records, by group, topic and kind */
static kafka_table first_sizes = KAFKA_TABLE_OF(int64_t, "topics");     /* partitions, by topic and cluster */

/* Adds to the records of a finding, and returns an occurrence with their sum as its weight. */
static kafka_occurrence
count_records(const kafka_event *event, const kafka_resumption *resumed, kind what, int64_t records)
{
    int64_t *total = kafka_table_get(&totals, (kafka_key){ resumed->group, resumed->topic, what });
    kafka_occurrence found = kafka_occurrence_at(event, cause_of[what]);

    *total += MIN(records, INT64_MAX - *total);
    found.subject = (kafka_subject){ .topic = resumed->topic, .group = resumed->group, .variant = &cause_of[what] };
    found.weight = *total;
    found.sums_up = true;
    return found;
}

static void
check_repeated(const kafka_event *event, const kafka_resumption *resumed)
{
    static const char *const reasons[] = { [UNCOMMITTED] = "it had not committed them",
                                           [REFUSED] = "their commit failed",
                                           [BEHIND] = "its commits were behind its fetches" };
    const kafka_tenure *before = &resumed->before;
    bool has_committed = before->accepted >= 0 && before->accepted != before->resumed_from;
    kind what = before->refused > resumed->offset ? REFUSED : has_committed ? BEHIND : UNCOMMITTED;
    int64_t from = MAX(resumed->offset, before->start),
            to = what == REFUSED ? MIN(before->refused, before->end) : before->end;
    int64_t held = event->now.ns - before->first_delivery.ns;
    bool is_long = held >= MIN_UNCOMMITTED || (resumed->committed < 0 && resumed->offset < before->start);

    /* If the offset is not the one that the capture shows, a member outside it or an operator has moved it. */
    if (before->first_delivery.frame == 0 || to <= from || (what == BEHIND && resumed->committed != before->accepted) ||
        (what == UNCOMMITTED && (resumed->committed != before->resumed_from || !is_long)))
        return;

    kafka_occurrence found = count_records(event, resumed, what, to - from);
    const kafka_client *reader = before->last.connection.client;
    if (what == BEHIND && found.weight < MIN_NOTED)
        return;
    kafka_add_example(&found, before->last);

    char reason[160] = PREFETCHED;
    if (what == REFUSED)
        snprintf(reason, sizeof reason, "The commit of offset %" PRId64 " was refused in frame %u.", before->refused,
                 before->refusal.frame);
    else if (what == UNCOMMITTED)
        snprintf(reason, sizeof reason,
                 "The partition's committed offset did not advance in the %.0f s after frame %u. " PREFETCHED,
                 kafka_seconds(held), before->first_delivery.frame);
    kafka_rate(&found, found.weight >= MIN_REPEATED && what != BEHIND ? KAFKA_WARNING : KAFKA_NOTE);
    found.advice = what == REFUSED  ? refused_advice
                   : what == BEHIND ? behind_advice
                                    : kafka_fit_advice(reader, reprocessing.advice);
    kafka_add_evidence(&found,
                       "%s %s had received %s-%d up to offset %" PRId64
                       ". After OffsetFetch in frame %u, %s fetched it again from %" PRId64
                       ". The count may include other partitions and restarts.",
                       reason, reader->label, kafka_mention_topic(resumed->topic), resumed->partition, before->end - 1,
                       resumed->asked.frame, event->connection->client->label, resumed->offset);
    kafka_report(&found, KAFKA_SAYS_GROUP | KAFKA_SAYS_TOPIC,
                 "Group %s fetches at least %" PRId64 " offset%s of %s again, because %s", resumed->group, found.weight,
                 KAFKA_PLURAL(found.weight), kafka_mention_topic(resumed->topic), reasons[what]);
}

/* A new group may start at the end on purpose, and a group that never commits may not care what it misses. */
static void
check_skipped(const kafka_event *event, const kafka_resumption *resumed)
{
    const kafka_tenure *before = &resumed->before;
    const int64_t *first_size =
        kafka_table_find(&first_sizes, (kafka_key){ resumed->topic, kafka_cluster_at(event->connection), 0 });
    bool was_read = before->last.when.frame != 0, is_added = first_size && resumed->partition >= *first_size;
    int64_t from = was_read ? before->end : 0;

    if (!resumed->is_latest || resumed->offset <= from ||
        (was_read ? kafka_has_gap_after(before->last.connection, before->last.when.frame)
                  : !resumed->has_other_offsets && !(is_added && resumed->was_topic_read)))
        return;

    bool is_certain = was_read ? resumed->has_other_offsets : is_added;
    const char *history = was_read   ? "The group had already been reading the partition."
                          : is_added ? "The partition was added while the group read the topic."
                                     : "The group has offsets for other partitions, so this one is probably new; it "
                                       "could also have had no records since the group started.";
    kafka_occurrence found =
        count_records(event, resumed, is_certain ? SKIPPED : PERHAPS_SKIPPED, resumed->offset - from);
    kafka_rate(&found, is_certain ? KAFKA_ERROR : KAFKA_NOTE);
    kafka_add_evidence(&found,
                       "%s OffsetFetch in frame %u found no offset for %s-%d, so %s started at the latest one, %" PRId64
                       ", instead of %" PRId64 ". The count may include other partitions.",
                       history, resumed->asked.frame, kafka_mention_topic(resumed->topic), resumed->partition,
                       event->connection->client->label, resumed->offset, from);
    kafka_report(&found, KAFKA_SAYS_GROUP | KAFKA_SAYS_TOPIC,
                 "Group %s %s %" PRId64 " offset%s of %s: it had no committed offset and started at the end",
                 resumed->group, is_certain || was_read ? "skipped at least" : "probably skipped", found.weight,
                 KAFKA_PLURAL(found.weight), kafka_mention_topic(resumed->topic));
}

static void
on_request(const kafka_event *event)
{
    kafka_resumption resumed;

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        if (kafka_take_resumption(event, row, &resumed)) {
            check_repeated(event, &resumed);
            check_skipped(event, &resumed);
        }
    }
}

static void
on_response(const kafka_event *event)
{
    if (event->message->exchange->api_key != KAFKA_API_METADATA || event->message->is_partial)
        return;
    for (const kafka_topic_row *topic = event->message->topics; topic; topic = topic->next) {
        kafka_key key = { kafka_topic_of(topic), kafka_cluster_at(event->connection), 0 };
        int64_t *size = topic->partitions ? kafka_table_get(&first_sizes, key) : NULL;
        if (!size || *size > 0)
            continue;
        for (const kafka_partition_row *row = topic->partitions; row && row->topic == topic; row = row->next)
            ++*size;
    }
}

const kafka_analyzer kafka_resumption_analyzer = {
    .causes = KAFKA_CAUSES(&skipped, &reprocessing),
    .apis = KAFKA_APIS(KAFKA_API_FETCH, KAFKA_API_METADATA),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES),
    .on_request = on_request,
    .on_response = on_response,
};
