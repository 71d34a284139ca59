/* stuck_offset.c
 * A consumer keeps going back to a record that it has already received
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/harm/ledger.h"
#include "diagnosis/rules/sampling.h"

#define ADVICE(suspects, group, partition, offset, loss)                                                               \
    suspects                                                                                                           \
        " Handle the error, or send the record to a dead letter topic and seek past it. To skip it, stop the group, "  \
        "run kafka-consumer-groups.sh --bootstrap-server HOST:PORT --group " group                                     \
        " --reset-offsets --topic " partition " --to-offset " offset                                                   \
        " --dry-run to see the plan, and repeat that with --execute in place of --dry-run. The group then loses " loss \
        ". Without the partition after the topic, all partitions would move."
#define IN_LOG     "The consumer's log should name the record that fails"
#define UP_TO_NEXT "that record, and any before it that it has not processed. NEXT_OFFSET is the record's offset plus 1"

static kafka_cause stuck_offset = {
    .on_wire = "A consumer keeps fetching the same records again, probably because it cannot process one of them",
    .chart = KAFKA_CHART_LAG,
    .name = "stuck_offset",
    .title = "Consumer is stuck at one offset",
    .severity = KAFKA_ERROR,
    .advice = ADVICE(IN_LOG ".", "GROUP", "TOPIC:PARTITION", "NEXT_OFFSET", UP_TO_NEXT),
    .filter = "kafka.api_key == 1",
    .explains = KAFKA_IDLE,
    .advice_discards_data = true,
};

static const char restart_advice[] =
    "Read in the consumer's log why it starts over before it has committed these records: it may fail on one of them "
    "or on all, be restarted, or lose its partitions or its transaction.";

static const char own_offsets_advice[] =
    IN_LOG ". Handle the error in the application, or let it skip that record. The capture shows restarts without an "
           "OffsetFetch, so the consumer probably keeps its offsets elsewhere, such as in a checkpoint. Resetting the "
           "offsets of its group then has no effect.";

static const char violation_advice[] =
    "Read in the consumer's log why it fails. The responses that carry these records break a rule of the protocol (see "
    "protocol_violation), so the records themselves may be sound.";

static const char unchecked_advice[] =
    "Read in the consumer's log why it fails. Some or all responses with these records were not checked, so the fault "
    "may be in them and not in a record. Run diagnose with --cause protocol_violation --cause stuck_offset to check "
    "those that were captured whole.";

static const char uncheckable_advice[] =
    "Read in the consumer's log why it fails. Some or all responses with these records could not be checked in full, "
    "so the fault may be in them and not in a record.";

/* The other partitions of the reader. */
typedef struct {
    unsigned count, stuck, advancing;
    const kafka_reading *example; /* of the stuck ones */
} neighbors;

static neighbors
examine_neighbors(const kafka_event *event, const kafka_failure *stuck)
{
    const kafka_subscription *topic = kafka_first_subscription(kafka_account_of_client(event->connection));
    int64_t since = stuck->series.first.ns;
    neighbors others = { 0 };

    for (; topic; topic = kafka_next_owned(topic))
        for (const kafka_reading *at = kafka_first_reading(topic); at; at = kafka_next_owned(at)) {
            if (!at->source_topic ||
                (at->source_topic == stuck->subject.topic && at->partition == event->episode->partition))
                continue;
            others.count++;
            others.advancing += at->last_commit.ns > since || (at->progress.ns > since && at->loop.last < since);
            if (kafka_is_stuck(at)) {
                others.stuck++;
                others.example = at;
            }
        }
    return others;
}

/* To be freed with g_free(). */
static char *
advice_for(const kafka_subject *subject, int32_t partition, const kafka_failure *stuck)
{
    const char *group = subject->group && kafka_is_plain_argument(subject->group) ? subject->group : "GROUP";
    const char *topic = kafka_topic_argument(subject->topic);

    if (stuck->last_offset == stuck->offset)
        return g_strdup_printf(ADVICE("Check in the consumer's log that it fails on the record at offset %" PRId64
                                      " (kafka.record.offset), and not on a later one of a batch that it retries.",
                                      "%s", "%s:%d", "%" PRId64, "that record"),
                               stuck->offset, group, topic, partition, stuck->offset + 1);
    return g_strdup_printf(ADVICE(IN_LOG ": it can be at any offset from %" PRId64 " to %" PRId64
                                         " (kafka.record.offset).",
                                  "%s", "%s:%d", "NEXT_OFFSET", UP_TO_NEXT),
                           stuck->offset, stuck->last_offset, group, topic, partition);
}

static const char last_offset_advice[] =
    "Commit the offset of the next record to read, which is that of the last processed record plus 1. Until the "
    "application does, each restart or rebalance repeats one record of each partition, and the lag never reaches 0. "
    "If only one record of one partition is repeated, check whether the application fails on it.";

static void
report_last_offset(const kafka_event *event, const kafka_failure *repeat)
{
    kafka_occurrence found = kafka_occurrence_of_habit(repeat, &stuck_offset);

    found.subject.topic = repeat->subject.topic;
    found.subject.group = kafka_only_group(found.subject.client);
    found.subject.variant = found.advice = last_offset_advice;
    kafka_rate(&found, KAFKA_WARNING);
    kafka_add_evidence(&found,
                       "At least %" PRIu64 " times, the group resumed %s-%d with the last record that it had already "
                       "received. One such record has the offset %" PRId64 ".",
                       found.total, kafka_mention_topic(repeat->subject.topic), event->episode->goal.number,
                       repeat->offset);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC,
                 "%s commits the last offset that it has read from %s instead of the next one",
                 found.subject.client->label, kafka_mention_topic(repeat->subject.topic));
}

static void
on_setback(const kafka_event *event)
{
    const kafka_failure *stuck = event->setback;
    int32_t number = event->episode->partition;

    if (stuck->habit == KAFKA_REPEATING_LAST)
        report_last_offset(event, stuck);
    if (stuck->habit != KAFKA_REFETCHING)
        return;

    const kafka_fetched_partition *partition = kafka_find_fetched(event->connection, stuck->subject.topic, number);
    kafka_occurrence found = kafka_occurrence_of_habit(stuck, &stuck_offset);
    found.subject.topic = partition->topic;
    found.subject.group = kafka_only_group(found.subject.client);
    found.weight = found.when.ns - found.since.when.ns;
    kafka_rate(&found, stuck->is_by_outcome ? KAFKA_NOTE : KAFKA_ERROR);

    /* Skipping a record helps only if the application can process others. */
    neighbors others = kafka_would_represent(&found) ? examine_neighbors(event, stuck) : (neighbors){ .count = 1 };
    bool is_one_record = others.count == 0 || (others.stuck == 0 && others.advancing > 0);
    char also[400] = "", more[50] = "";
    if (stuck->has_violation) {
        found.advice = violation_advice;
    } else if (!is_one_record || stuck->is_by_outcome) {
        found.advice = restart_advice;
    } else if (stuck->is_unchecked) {
        found.advice = kafka_checks_all_records ? uncheckable_advice : unchecked_advice;
    } else if (stuck->keeps_offsets) {
        found.advice = own_offsets_advice;
    } else {
        char *skipping = advice_for(&found.subject, number, stuck);
        found.advice = kafka_keep_text(skipping);
        g_free(skipping);
    }
    if (others.stuck > 0) {
        snprintf(also, sizeof also, " Another is %.249s-%d at offset %" PRId64 ".",
                 kafka_mention_topic(others.example->source_topic), others.example->partition,
                 others.example->loop.offset);
        snprintf(more, sizeof more, "; at least %u partitions are stuck", others.stuck + 1);
    }
    kafka_add_evidence(&found,
                       "This offset was fetched again at least %" PRIu64
                       " times in %.1f s, although it was delivered each time. The high watermark is %" PRId64
                       " in frame %u.%s",
                       found.total, kafka_seconds_of(&found), partition->high_watermark, found.when.frame, also);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC,
                 "%s is stuck at offset %" PRId64 " of %s-%d, which it fetches again and again%s",
                 found.subject.client->label, stuck->offset, kafka_mention_topic(partition->topic), number, more);
}

const kafka_analyzer kafka_stuck_offset_analyzer = {
    .causes = KAFKA_CAUSES(&stuck_offset),
    .on_setback = on_setback,
};
