/* resumption.c
 * After a rebalance or restart, a group reads records again, or skips some
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/model/traits.h"
#include "diagnosis/core/analyzer.h"
#include "diagnosis/model/positions.h"
#include "auto_commit.h"

/*
 * Clients fetch ahead, so records that are delivered twice were not always processed twice. They were if the member
 * tried to commit them, and probably if it committed nothing for three intervals of auto.commit.interval.ms.
 */
#define MIN_UNCOMMITTED (15 * KAFKA_SECOND)
#define MIN_REPEATED    100 /* records; at-least-once delivery repeats a few in many rebalances */

#define COMMIT_ADVICE \
    "Unless the group is meant to start over, commit its offsets after processing and when partitions are revoked. "

static kafka_cause reprocessing = {
    .id = KAFKA_CAUSE_REPROCESSING,
    .area = KAFKA_AREA_CONSUMING,
    .on_wire = "After OffsetFetch, a group fetches records that it had received and not committed, or whose commit "
               "was refused. A note if they are few",
    .chart = KAFKA_CHART_RECORDS,
    .name = "reprocessing",
    .title = "Group reads records again",
    .severity = KAFKA_WARNING,
    .advice = COMMIT_ADVICE KAFKA_AUTO_COMMIT_ADVICE,
    .filter = "kafka.api_key == 1",
};

static const char refused_advice[] =
    "Commit while the consumer still owns its partitions: within max.poll.interval.ms, and at the latest when they are "
    "revoked. Processing should tolerate duplicates, because a commit can always fail.";

static kafka_cause skipped = {
    .area = KAFKA_AREA_CONSUMING,
    .on_wire = "A group has no offset for a partition, and starts at its end. An error if the partition was added "
               "during the capture, or was being read by a group that commits; else a note",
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
    SKIPPED,
    PERHAPS_SKIPPED
} kind;

static kafka_cause *const cause_of[] = { &reprocessing, &reprocessing, &skipped, &skipped };

static kafka_table totals = KAFKA_TABLE_OF(int64_t, "consumed topics"); /* records, by group, topic and kind */

/* Adds to the records of a finding, and returns an occurrence with their sum as its weight. */
static kafka_occurrence
count_records(const kafka_event *event, const kafka_resumption *resumed, kind what, int64_t records)
{
    int64_t *total = kafka_table_get(&totals, (kafka_key){ resumed->group, resumed->topic, what });
    kafka_occurrence found = kafka_occurrence_at(event, cause_of[what]);

    *total += MIN(records, INT64_MAX - *total);
    found.subject = (kafka_subject){ .topic = resumed->topic, .group = resumed->group, .variant = &cause_of[what] };
    found.weight = *total;
    return found;
}

static void
check_repeated(const kafka_event *event, const kafka_resumption *resumed)
{
    const kafka_position *before = &resumed->before;
    bool is_refused = before->refused > resumed->offset;
    int64_t from = MAX(resumed->offset, before->start),
            to = is_refused ? MIN(before->refused, before->end) : before->end;

    if (before->first_delivery.frame == 0 || to <= from)
        return;
    if (!is_refused && (before->has_committed || resumed->committed != before->resumed_from ||
                        event->now.ns - before->first_delivery.ns < MIN_UNCOMMITTED))
        return;

    kafka_occurrence found = count_records(event, resumed, is_refused ? REFUSED : UNCOMMITTED, to - from);
    found.since = before->last_delivery;
    found.first_connection = before->reader;

    char reason[160];
    if (is_refused)
        snprintf(reason, sizeof reason, "The commit of offset %" PRId64 " was refused in frame %u.", before->refused,
                 before->refusal.frame);
    else
        snprintf(reason, sizeof reason,
                 "No offset was committed for %.0f s. Some records may only have been prefetched.",
                 kafka_seconds(event->now.ns - before->first_delivery.ns));
    kafka_rate(&found, found.weight >= MIN_REPEATED ? KAFKA_WARNING : KAFKA_NOTE);
    found.advice = is_refused ? refused_advice
                              : kafka_for_library(before->reader.client, COMMIT_ADVICE KAFKA_AUTO_COMMIT_JAVA ".",
                                                  COMMIT_ADVICE KAFKA_AUTO_COMMIT_LIBRDKAFKA ".", NULL);
    kafka_add_evidence(&found,
                       "%s %s had received %s-%d up to offset %" PRId64
                       ". After OffsetFetch in frame %u, %s fetched it again from %" PRId64
                       ". The count covers all partitions.",
                       reason, before->reader.client->label, resumed->topic->name, resumed->partition, before->end,
                       resumed->asked.frame, event->connection->client->label, resumed->offset);
    kafka_report(&found, "Group %s read %" PRId64 " records of %s again, because %s", resumed->group, found.weight,
                 resumed->topic->name, is_refused ? "their commit failed" : "it had not committed them");
}

/* A new group may start at the end on purpose, and a group that never commits may not care what it misses. */
static void
check_skipped(const kafka_event *event, const kafka_resumption *resumed)
{
    const kafka_position *before = &resumed->before;
    bool was_read = before->known_at != 0;
    int64_t from = was_read ? before->end : 0;

    if (!resumed->is_latest || resumed->offset <= from ||
        (was_read ? kafka_has_gap_after(before->reader, before->known_at)
                  : !resumed->has_other_offsets && !(resumed->is_added && resumed->was_topic_read)))
        return;

    bool is_certain = was_read ? resumed->has_other_offsets : resumed->is_added;
    const char *history = was_read ? "The group had already been reading the partition."
                          : resumed->is_added
                              ? "The partition was added while the group read the topic."
                              : "The group has offsets for other partitions, so this one is probably new; it "
                                "could also have had no records since the group started.";
    kafka_occurrence found =
        count_records(event, resumed, is_certain ? SKIPPED : PERHAPS_SKIPPED, resumed->offset - from);
    kafka_rate(&found, is_certain ? KAFKA_ERROR : KAFKA_NOTE);
    kafka_add_evidence(&found,
                       "%s OffsetFetch in frame %u found no offset for %s-%d, so %s started at the latest one, %" PRId64
                       ", instead of %" PRId64 ". The count covers all partitions, and includes transaction markers.",
                       history, resumed->asked.frame, resumed->topic->name, resumed->partition,
                       event->connection->client->label, resumed->offset, from);
    kafka_report(&found,
                 "Group %s %sskipped %" PRId64 " records of %s: it had no committed offset and started at the end",
                 resumed->group, is_certain || was_read ? "" : "probably ", found.weight, resumed->topic->name);
}

static void
on_message(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    kafka_resumption resumed;

    if (message->exchange->api_key != KAFKA_API_FETCH || !message->is_request) {
        kafka_update_positions(event->connection, message, event->group);
        return;
    }
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        if (kafka_resume_position(event->connection, row, event->now, &resumed)) {
            check_repeated(event, &resumed);
            check_skipped(event, &resumed);
        }
    }
}

const kafka_analyzer kafka_resumption_analyzer = {
    .causes = KAFKA_CAUSES(&skipped, &reprocessing),
    .apis = KAFKA_APIS(KAFKA_API_FETCH, KAFKA_API_METADATA, KAFKA_API_OFFSET_FETCH, KAFKA_API_LIST_OFFSETS,
                       KAFKA_API_OFFSET_COMMIT),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_OFFSET, KAFKA_OFFSET_TIME),
    .on_request = on_message,
    .on_response = on_message,
};
