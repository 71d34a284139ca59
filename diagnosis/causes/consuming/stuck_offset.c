/* stuck_offset.c
 * A consumer keeps going back to a record that it has already received
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/harm/ledger.h"
#include "diagnosis/rules/sampling.h"

/* On the wire, a record that cannot be processed looks like an outage that begins at that record. */
#define MAY_FAIL_ON_ALL \
    "The consumer may fail on one record, or on every record, for example because a service that it needs is down. "
#define HANDLE   "handle the error in the application, for example by sending the record to a dead letter topic."
#define READ_LOG MAY_FAIL_ON_ALL "Read the error in its log. If it is about the content of one record, " HANDLE

static kafka_cause stuck_offset = {
    .on_wire = "For a second or more, a consumer keeps fetching the same records again, probably because it cannot "
               "process one of them. If it asks for more bytes each time, its library cannot read their batch",
    .chart = KAFKA_CHART_LAG,
    .name = "stuck_offset",
    .title = "Consumer is stuck at one offset",
    .severity = KAFKA_ERROR,
    .advice = READ_LOG,
    .filter = "kafka.api_key == 1",
    .explains = KAFKA_IDLE,
    .advice_discards_data = true,
};

static const char restart_advice[] =
    "Read in the consumer's log why it starts over before it has committed these records: it may fail on one of them "
    "or on all, be restarted, or lose its partitions or its transaction.";

static const char own_offsets_advice[] = READ_LOG
    " The capture shows restarts without an "
    "OffsetFetch, so the consumer probably keeps its offsets elsewhere, such as in a checkpoint. Resetting the "
    "offsets of its group then has no effect.";

static const char no_group_advice[] = READ_LOG " The capture shows no group of this consumer, so it may choose its "
                                               "offsets itself, and may even read these records again on purpose.";

static const char library_advice[] =
    "The consumer's library takes a whole batch for a partial one, so the application never receives these records. "
    "Upgrade the library or report this to its authors, and check whether another consumer can read the batch. Leave "
    "the offsets of the group alone: the next offset is usually in the same batch. With a limit on its fetch size "
    "(Sarama: Consumer.Fetch.Max), a library may step over the records. They remain in the topic until its retention "
    "ends.";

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

/*
 * One record may be at fault if the consumer returns to exactly that one, and has processed others: those of its other
 * partitions, or the earlier ones of its only partition. Only its log can prove it.
 */
static bool
points_at_record(const kafka_failure *stuck, const neighbors *others)
{
    if (stuck->has_largest_size)
        return false;
    return stuck->last_offset == stuck->offset && (others->count > 0 || stuck->has_passed_others);
}

static const char *
advice_for_record(const kafka_subject *subject, int32_t partition, const kafka_failure *stuck, const neighbors *others)
{
    const char *group = subject->group && kafka_is_plain_argument(subject->group) ? subject->group : "GROUP";
    g_autofree char *advice = nullptr;

    if (!subject->client->group)
        return no_group_advice;
    if (points_at_record(stuck, others))
        advice = g_strdup_printf(
            MAY_FAIL_ON_ALL
            "Check that the error in its log is about the content of the record at offset %" PRId64
            " (kafka.record.offset). If it is about anything else, such as a connection, a timeout or a later record, "
            "skip nothing. If that record is at fault, " HANDLE
            " To skip the faulty record instead, stop the group, run kafka-consumer-groups.sh --bootstrap-server "
            "HOST:PORT --group %s "
            "--reset-offsets --topic %s:%d --to-offset %" PRId64
            " --dry-run to see the plan, and repeat that with --execute in place of --dry-run. The group then loses "
            "that record. Keep the partition number in --topic, or the command resets every partition of the topic.",
            stuck->offset, group, kafka_topic_argument(subject->topic), partition, stuck->offset + 1);
    else if (stuck->last_offset > stuck->offset)
        advice = g_strdup_printf(READ_LOG " That record can be at any offset from %" PRId64 " to %" PRId64
                                          " (kafka.record.offset).",
                                 stuck->offset, stuck->last_offset);
    else
        return stuck_offset.advice;
    return kafka_keep_text(advice);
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
report_steps(const kafka_event *event, const kafka_failure *steps)
{
    kafka_occurrence found = kafka_occurrence_of_habit(steps, &stuck_offset);

    found.subject.topic = steps->subject.topic;
    found.subject.group = kafka_only_group(found.subject.client);
    found.weight = INT64_MAX / 2 + (steps->last_offset - steps->offset); /* Lost records outweigh any loop. */
    found.advice = steps->has_violation ? violation_advice : library_advice;
    kafka_add_evidence(&found,
                       "The consumer has raised its fetch size from %d to %d bytes, although each response had a whole "
                       "batch. It then keeps that size and asks for one offset after the other, up to frame %u, and "
                       "receives the same batch each time.",
                       steps->first_size, steps->last_size, found.when.frame);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC,
                 "%s probably loses the records from offset %" PRId64 " to at least offset %" PRId64
                 " of %s-%d: its library steps over a batch that it cannot read",
                 found.subject.client->label, steps->offset, steps->last_offset,
                 kafka_mention_topic(found.subject.topic), event->episode->partition);
}

static void
on_setback(const kafka_event *event)
{
    const kafka_failure *stuck = event->setback;
    int32_t number = event->episode->partition;

    if (stuck->habit == KAFKA_REPEATING_LAST)
        report_last_offset(event, stuck);
    if (stuck->habit == KAFKA_STEPPING_OVER)
        report_steps(event, stuck);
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
    char also[400] = "", more[50] = "", sizes[120] = "";
    if (stuck->has_violation) {
        found.advice = violation_advice;
    } else if (stuck->last_size > 0) {
        found.advice = library_advice;
    } else if (!is_one_record || stuck->is_by_outcome) {
        found.advice = restart_advice;
    } else if (stuck->is_unchecked) {
        found.advice = kafka_checks_all_records ? uncheckable_advice : unchecked_advice;
    } else if (stuck->keeps_offsets) {
        found.advice = own_offsets_advice;
    } else {
        found.advice = advice_for_record(&found.subject, number, stuck, &others);
    }
    if (stuck->last_size > 0)
        snprintf(sizes, sizeof sizes,
                 " The consumer has raised its fetch size from %d to %d bytes, although the batch was whole.",
                 stuck->first_size, stuck->last_size);
    if (others.stuck > 0) {
        snprintf(also, sizeof also, " Another is %.249s-%d at offset %" PRId64 ".",
                 kafka_mention_topic(others.example->source_topic), others.example->partition,
                 others.example->loop.offset);
        snprintf(more, sizeof more, "; at least %u partitions are stuck", others.stuck + 1);
    }
    kafka_add_evidence(&found,
                       "This offset was fetched again at least %" PRIu64
                       " times in %.1f s, although it was delivered each time. The high watermark is %" PRId64
                       " in frame %u.%s%s",
                       found.total, kafka_seconds_of(&found), partition->high_watermark, found.when.frame, sizes, also);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC,
                 "%s is stuck at offset %" PRId64 " of %s-%d, which it fetches again and again%s%s",
                 found.subject.client->label, stuck->offset, kafka_mention_topic(partition->topic), number,
                 stuck->last_size > 0 ? ": its library takes a whole batch for a partial one" : "", more);
}

const kafka_analyzer kafka_stuck_offset_analyzer = {
    .causes = KAFKA_CAUSES(&stuck_offset),
    .on_setback = on_setback,
};
