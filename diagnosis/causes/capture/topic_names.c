/* topic_names.c
 * Topics that the capture knows only by their IDs
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "conversation/topic_ids.h"
#include "wireshark/passes.h"

static kafka_cause unnamed_topics = {
    .on_wire = "The capture does not have [the name of a topic ID](capturing.md#topic-names)",
    .name = "topic_ids_without_names",
    .title = "Topic IDs without names",
    .advice =
        "Save the output of kafka-topics.sh --bootstrap-server HOST:PORT --describe and pass it with "
        "--topic-names FILE (tshark: -o kafka.topic_names:FILE), or capture until the clients refresh their metadata.",
};

static const char window_advice[] =
    "Save the output of kafka-topics.sh --bootstrap-server HOST:PORT --describe and choose it in Preferences > "
    "Protocols > Kafka > Topic names file, or capture until the clients refresh their metadata.";

static kafka_table topics = KAFKA_TABLE_OF(kafka_run, "topics", .lifetime = KAFKA_LASTING); /* the first message */

static void
on_message(const kafka_event *event)
{
    for (const kafka_topic_row *row = event->message->topics; row; row = row->next) {
        const kafka_topic *topic = row->id && row->name.length == 0 ? kafka_topic_of(row) : NULL;
        kafka_run *first = topic ? kafka_table_get(&topics, (kafka_key){ .first = topic }) : NULL;
        if (first && first->count == 0)
            kafka_extend_run(first, event->connection, event->now);
    }
}

static void
on_capture_end(const kafka_event *event _U_)
{
    kafka_run run = { 0 };
    const kafka_topic *example = NULL;

    for (const kafka_run *first = kafka_table_first(&topics); first; first = kafka_table_next(first)) {
        const kafka_topic *topic = kafka_key_of(first)->first;
        if (!kafka_topic_name(topic->id)) {
            kafka_join_runs(&run, first);
            if (run.last.frame == first->last.frame) /* the evidence cites that frame */
                example = topic;
        }
    }
    if (!example)
        return;

    kafka_occurrence found = kafka_occurrence_of_run(&run, &unnamed_topics);
    found.subject.client = NULL;
    found.is_usual = true;
    found.advice = kafka_has_gui() ? window_advice : NULL;
    found.total = 1; /* the run counts topics, not occurrences */
    kafka_add_evidence(&found,
                       "Frame %u refers to %s only by its ID. Fetches of such topics are "
                       "compared with commits only where their offsets show which topic is which.",
                       run.last.frame, example->name);
    kafka_report(&found, KAFKA_SAYS_NONE, "No name is known for %" PRIu64 " topic ID%s in writes or reads: see %s",
                 run.count, KAFKA_PLURAL(run.count),
                 kafka_has_gui() ? "the Kafka preference \"Topic names file\""
                                 : "--topic-names (the preference kafka.topic_names)");
}

const kafka_analyzer kafka_topic_names_analyzer = {
    .causes = KAFKA_CAUSES(&unnamed_topics),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_FETCH, KAFKA_API_SHARE_FETCH),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES),
    .on_request = on_message,
    .on_response = on_message,
    .on_capture_end = on_capture_end,
};
