/* unavailable.c
 * Partitions that have no leader, or too few replicas in sync
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <glib.h> /* Wireshark 4.2 needs it before bits_count_ones.h */
#include <wsutil/bits_count_ones.h>

#include "diagnosis/core/runs.h"
#include "diagnosis/harm/harm.h"

#define MIN_REJECTIONS 3                  /* in a row; the ISR may be too small for a moment while a leader moves */
#define MIN_OFFLINE    (3 * KAFKA_SECOND) /* an election among replicas that are in sync takes less */

#define CHECK_REPLICAS "Check that the brokers with its replicas are running, and that their log directories work."

static kafka_cause offline_partition = {
    .on_wire = "Metadata shows a partition without a leader. This is reported if the partition has offline replicas, "
               "or has no leader for several seconds",
    .chart = KAFKA_CHART_ERRORS,
    .name = "offline_partition",
    .title = "Partition without a leader",
    .severity = KAFKA_WARNING,
    .advice = CHECK_REPLICAS,
    .filter = "kafka.api_key == 3",
    .advice_discards_data = true,
    .follows_its_errors = true,
};

static kafka_cause not_enough_replicas = {
    .on_wire = "Writes to a partition repeatedly get NOT_ENOUGH_REPLICAS. The finding lists the missing replicas",
    .chart = KAFKA_CHART_ERRORS,
    .name = "not_enough_replicas",
    .title = "Too few replicas in sync for acks=all",
    .severity = KAFKA_WARNING,
    .advice =
        "Bring any missing replicas back, and keep the replication factor above min.insync.replicas so that one broker "
        "may fail. Lowering that setting, or acks=1, lets writes through but can lose acknowledged records.",
    .filter = "kafka.api_key == 0",
    .explains = KAFKA_REJECTED,
    .is_by_outcome = true,
};

static const char unclean_advice[] =
    CHECK_REPLICAS " An unclean election makes another replica the leader, but loses the records that this replica "
                   "lacks. As a last resort, run kafka-leader-election.sh --bootstrap-server HOST:PORT "
                   "--election-type unclean --topic TOPIC --partition PARTITION.";

static const char single_advice[] = CHECK_REPLICAS " With more than one replica, another broker could take over.";

static const char storage_advice[] =
    "Check that broker for a full or failed disk; its log names the directory, with a "
    "KafkaStorageException. Free space or replace the disk, then restart the broker. A new disk has none "
    "of the records, unless another replica has them.";

/* By cluster, topic and partition */
static kafka_table storage_errors = KAFKA_TABLE_OF(bool, "refused partitions");
static kafka_table leaderless = KAFKA_TABLE_OF(kafka_run, "offline partitions");
/* By client, because the writes of others may succeed with acks=1 */
static kafka_table rejections = KAFKA_TABLE_OF(kafka_run, "refused partitions");

/* Extends the series of a partition and returns it, or ends it and returns NULL. */
static const kafka_run *
count(kafka_table *table, const kafka_event *event, const kafka_partition_row *row, bool has_failed)
{
    if ((!has_failed && !kafka_table_first(table)) || !kafka_topic_of(row->topic))
        return NULL;

    const void *client = event->connection->client;
    kafka_key key = kafka_key_of_row(table == &rejections ? client : kafka_cluster_at(event->connection), row);
    kafka_run *run = has_failed ? kafka_table_get(table, key) : kafka_table_find(table, key);
    if (has_failed)
        kafka_extend_run(run, event->connection, event->now);
    else if (run && row->error == 0)
        kafka_table_remove(run);
    return has_failed ? run : NULL;
}

static kafka_occurrence
occurrence_of(const kafka_run *run, kafka_cause *cause, const kafka_partition_row *row)
{
    kafka_occurrence found = kafka_occurrence_of_run(run, cause);

    found.subject = (kafka_subject){ .topic = kafka_topic_of(row->topic) };
    return found;
}

/* A bit for each replica whose broker the current response lists. */
static unsigned
on_live_brokers(const kafka_cluster *cluster, const kafka_replicas *replicas)
{
    unsigned live = 0;

    for (unsigned i = 0; i < replicas->count; i++)
        if (kafka_node_in(cluster, replicas->ids[i])->listed.frame == kafka_now.frame)
            live |= 1U << i;
    return live;
}

/* An unclean election helps only if a replica is available, and is needed only if none of those is in sync. */
static const char *
advice_for(const kafka_replicas *replicas, unsigned live, bool is_lasting)
{
    if (!replicas)
        return nullptr;
    if (replicas->count == 1)
        return single_advice;

    unsigned available = live & ~(unsigned)replicas->offline;
    bool has_lost_replica = (replicas->listed & ~available) != 0;
    if (is_lasting && has_lost_replica && available != 0 && (available & replicas->in_sync) == 0)
        return unclean_advice;
    return nullptr;
}

/* A new topic has no leader for a moment either, but none of its replicas is offline. */
static void
check_leader(const kafka_event *event, const kafka_partition_row *row)
{
    bool is_offline = row->leader < 0 && row->error == KAFKA_CODE_LEADER_NOT_AVAILABLE;
    const kafka_run *run = count(&leaderless, event, row, is_offline);
    unsigned offline = run && row->replicas ? row->replicas->offline : 0;

    if (!run || (offline == 0 && run->last.ns - run->first.ns < 2 * MIN_OFFLINE))
        return;

    kafka_occurrence found = occurrence_of(run, &offline_partition, row);
    const kafka_cluster *cluster = kafka_cluster_at(event->connection);
    bool is_lasting = run->last.ns - run->first.ns >= MIN_OFFLINE;
    kafka_rate(&found, is_lasting ? KAFKA_WARNING : KAFKA_NOTE);
    unsigned live = row->replicas ? on_live_brokers(cluster, row->replicas) : 0;
    /* A replica is offline although its broker is listed only if its log directory has failed (KIP-112). */
    unsigned failed = offline & live;
    bool has_storage_error =
        kafka_table_find(&storage_errors, (kafka_key){ cluster, found.subject.topic, row->partition });
    found.advice = failed ? storage_advice : advice_for(row->replicas, live, is_lasting);
    kafka_add_evidence(&found,
                       "At least %" PRIu64 " Metadata response%s in %.1f s: leader -1 and LEADER_NOT_AVAILABLE.%s",
                       run->count, KAFKA_PLURAL(run->count), kafka_seconds_of(&found),
                       failed ? " The broker is listed as alive, but its replica as offline." : "");
    if (failed)
        kafka_report(&found, KAFKA_SAYS_TOPIC,
                     "Partition %s-%d has no leader: broker %s is up, but its log directory has failed%s",
                     kafka_mention_topic(found.subject.topic), row->partition,
                     kafka_replica_labels(cluster, row->replicas, failed).text,
                     has_storage_error ? " (KAFKA_STORAGE_ERROR)" : "");
    else
        kafka_report(&found, KAFKA_SAYS_TOPIC, "Partition %s-%d has no leader%s%s",
                     kafka_mention_topic(found.subject.topic), row->partition, offline ? "; offline: broker " : "",
                     offline ? kafka_replica_labels(cluster, row->replicas, offline).text : "");
}

static bool
lacks_replicas(const kafka_message_summary *response, const kafka_partition_row *row)
{
    if (row->error != KAFKA_CODE_NOT_ENOUGH_REPLICAS)
        return row->error == KAFKA_CODE_NOT_ENOUGH_REPLICAS_AFTER_APPEND;
    for (const kafka_error_row *error = response->errors; error; error = error->next)
        if (error->partition == row)
            return !kafka_is_error_of_coordinator(response, error);
    return true;
}

/* Before version 8, a response has no message that tells an error of a transaction's coordinator apart. */
static void
check_write(const kafka_event *event, const kafka_partition_row *row)
{
    const kafka_run *run = count(&rejections, event, row, lacks_replicas(event->message, row));

    if (row->error == KAFKA_CODE_KAFKA_STORAGE_ERROR)
        kafka_table_add(&storage_errors, kafka_key_of_row(kafka_cluster_at(event->connection), row));
    if (!run || run->count < MIN_REJECTIONS)
        return;

    const kafka_partition *partition = kafka_partition_of(event->connection, row);
    const kafka_replicas *replicas = partition && partition->replicas.count > 0 ? &partition->replicas : NULL;
    unsigned missing = replicas ? kafka_missing_replicas(replicas) : 0;
    if (missing == 0 && kafka_parties_of(event->message->exchange)->transactional_id)
        return;

    const kafka_broker *leader = kafka_broker_of(event->connection);
    kafka_occurrence found = occurrence_of(run, &not_enough_replicas, row);
    char known[240] = "";
    if (replicas)
        snprintf(known, sizeof known, " In earlier Metadata, %d of %u replicas are in sync%s.",
                 replicas->count - ws_count_ones(missing), replicas->count,
                 missing ? ""
                         : ", so it is probably out of date. Only brokers before Kafka 3.7 also refuse writes if "
                           "min.insync.replicas exceeds the replication factor");
    kafka_add_evidence(&found,
                       "At least %" PRIu64
                       " writes of %s to that partition fail in a row over %.1f s, the last with %s from %s.%s",
                       run->count, event->connection->client->label, kafka_seconds_of(&found),
                       kafka_error_name(event->message, row->error), leader->label, known);
    kafka_report(&found, KAFKA_SAYS_TOPIC,
                 "Partition %s-%d refuses writes with acks=all: too few replicas are in sync%s%s",
                 kafka_mention_topic(found.subject.topic), row->partition, missing ? "; missing: broker " : "",
                 missing ? kafka_replica_labels(kafka_cluster_of(leader), replicas, missing).text : "");
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;

    for (const kafka_partition_row *row = message->partitions; row && (row->next || !message->is_partial);
         row = row->next)
        (message->exchange->api_key == KAFKA_API_METADATA ? check_leader : check_write)(event, row);
}

const kafka_analyzer kafka_unavailable_analyzer = {
    .causes = KAFKA_CAUSES(&offline_partition, &not_enough_replicas),
    .apis = KAFKA_APIS(KAFKA_API_METADATA, KAFKA_API_PRODUCE),
    .on_response = on_response,
};
