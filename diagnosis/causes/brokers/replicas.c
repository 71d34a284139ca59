/* replicas.c
 * Partitions with replicas that are offline or not in sync
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

static kafka_cause under_replicated = {
    .on_wire = "Metadata lists replicas that are offline or not in sync. This is reported once per connection",
    .name = "under_replicated",
    .title = "Replicas are offline or not in sync",
    .severity = KAFKA_NOTE,
    .advice = "This is expected during a restart or a reassignment. Otherwise find the broker that is down or lags "
              "behind with kafka-topics.sh --bootstrap-server HOST:PORT --describe --under-replicated-partitions.",
    .filter = "kafka.api_key == 3",
    .placement = KAFKA_ON_MESSAGE,
};

/*
 * Reports once for each connection, with the number of affected partitions and the first of them as an example. The
 * last partition of a partial message is not counted, because its list of in-sync replicas may be cut off.
 */
static void
on_response(const kafka_event *event)
{
    bool *is_reported = event->state;
    const kafka_partition_row *example = NULL;
    unsigned count = 0;

    for (const kafka_partition_row *row = event->message->partitions; row && !*is_reported; row = row->next) {
        bool may_lack_fields = event->message->is_partial && !row->next;
        if (row->replicas && kafka_missing_replicas(row->replicas) != 0 && !may_lack_fields && count++ == 0)
            example = row;
    }
    if (!example)
        return;
    *is_reported = true;

    const kafka_topic *topic = kafka_topic_of(example->topic);
    kafka_occurrence found = kafka_occurrence_at(event, &under_replicated);
    found.subject = (kafka_subject){ .variant = kafka_cluster_at(event->connection) };
    found.weight = count;
    kafka_add_evidence(&found, "%s reports this in the Metadata response in frame %u.",
                       event->connection->broker->label, event->now.frame);

    /* The expert info has this response's exact count. The finding says "at least", as the cluster may have more. */
    char *text = g_strdup_printf("%u partition%s with replicas that are offline or not in sync, such as %s-%d", count,
                                 KAFKA_PLURAL(count), topic ? kafka_mention_topic(topic) : "", example->partition);
    found.expert_text = text;
    kafka_report(&found, KAFKA_SAYS_NONE, "At least %s", text);
    g_free(text);
}

const kafka_analyzer kafka_replicas_analyzer = {
    .causes = KAFKA_CAUSES(&under_replicated),
    .apis = KAFKA_APIS(KAFKA_API_METADATA),
    .state_size = sizeof(bool),
    .on_response = on_response,
};
