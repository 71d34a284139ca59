/* stuck_offset.c
 * A consumer keeps going back to a record that it has already received
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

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

typedef struct {
    int64_t offset, last_offset;
    const char *text;
} known_advice;

static kafka_table advice = KAFKA_TABLE_OF(known_advice, "stuck partitions"); /* by goal */

/* A name from the wire becomes part of a command only if neither a shell nor the tool can misread it. */
static const char *
argument(const char *name, const char *placeholder)
{
    bool is_plain = name && *name != '-' && name[strspn(name, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "._-")] == '\0';

    return is_plain ? name : placeholder;
}

static const char *
advice_for(const kafka_subject *subject, int32_t partition, const kafka_failure *stuck)
{
    const char *group = argument(subject->group, "GROUP");
    const char *topic = argument(subject->topic->has_name ? subject->topic->name : NULL, "TOPIC");

    if (stuck->last_offset == stuck->offset)
        return wmem_strdup_printf(kafka_text_scope(),
                                  ADVICE("Check in the consumer's log that it fails on the record at offset %" PRId64
                                         " (kafka.record.offset), and not on a later one of a batch that it retries.",
                                         "%s", "%s:%d", "%" PRId64, "that record"),
                                  stuck->offset, group, topic, partition, stuck->offset + 1);
    return wmem_strdup_printf(kafka_text_scope(),
                              ADVICE(IN_LOG ": it can be at any offset from %" PRId64 " to %" PRId64
                                            " (kafka.record.offset).",
                                     "%s", "%s:%d", "NEXT_OFFSET", UP_TO_NEXT),
                              stuck->offset, stuck->last_offset, group, topic, partition);
}

static const char last_offset_advice[] =
    "Commit the offset of the next record to read, which is that of the last processed record plus 1. Until the "
    "application does, each restart or rebalance repeats one record of each partition, and the lag never reaches 0.";

static void
report_last_offset(const kafka_event *event, const kafka_failure *repeat)
{
    kafka_run starts = kafka_run_of_setback(repeat);
    kafka_occurrence found = kafka_occurrence_of_run(&starts, &stuck_offset);

    found.subject.topic = repeat->subject.topic;
    found.subject.group = kafka_only_group(found.subject.client);
    found.subject.variant = found.advice = last_offset_advice;
    kafka_rate(&found, KAFKA_WARNING);
    kafka_add_evidence(&found,
                       "%" PRIu64 " times in a row, the group committed the offset of the last record that it had "
                       "received from %s-%d, and later resumed with that record. The last time, it was offset %" PRId64
                       ". If only one record of one partition is repeated, the application may instead fail on it.",
                       starts.count, repeat->subject.topic->name, event->episode->goal.number, repeat->offset);
    kafka_report(&found, "%s commits the last offset that it has read from %s instead of the next one",
                 found.subject.client->label, repeat->subject.topic->name);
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
    known_advice *known = kafka_table_get(&advice, kafka_key_of_goal(event->episode->goal));
    kafka_run returns = kafka_run_of_setback(stuck);
    kafka_occurrence found = kafka_occurrence_of_run(&returns, &stuck_offset);
    found.subject.topic = partition->topic;
    found.subject.group = kafka_only_group(found.subject.client);
    if (!known->text || known->offset != stuck->offset || known->last_offset != stuck->last_offset)
        *known = (known_advice){ stuck->offset, stuck->last_offset, advice_for(&found.subject, number, stuck) };
    found.advice = known->text;
    if (stuck->is_by_outcome) { /* too few repetitions to advise skipping a record */
        kafka_rate(&found, KAFKA_NOTE);
        found.advice = "Read in the consumer's log why it starts over before it has committed these records: it may "
                       "fail on one of them, be restarted, or lose its partitions or its transaction.";
    }
    kafka_add_evidence(
        &found,
        "It fetched this offset again %" PRIu64
        " times in %.1f s, although it was delivered each time. The high watermark is %" PRId64
        ", so its real lag is %" PRId64
        ". The application probably fails on this record%s; one that rereads on purpose would look the same.",
        returns.count, kafka_run_seconds(&returns), partition->high_watermark,
        MAX(partition->high_watermark, stuck->offset) - stuck->offset,
        stuck->last_offset == stuck->offset ? "" : " or a later one");
    kafka_report(&found, "%s is stuck at offset %" PRId64 " of %s-%d, which it fetches again and again",
                 found.subject.client->label, stuck->offset, partition->topic->name, number);
}

const kafka_analyzer kafka_stuck_offset_analyzer = {
    .causes = KAFKA_CAUSES(&stuck_offset),
    .on_setback = on_setback,
};
