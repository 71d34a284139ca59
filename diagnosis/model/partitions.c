/* partitions.c
 * The leaders and replicas of partitions
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "partitions.h"

#include "messages.h"

#define FIRST_FOLLOWER_FETCH 11 /* the version from which consumers may fetch from a follower (KIP-392) */

typedef struct {
    uint64_t number; /* of the response */
    const kafka_partition *first;
    kafka_partition *last;
} change_list;

static kafka_table partitions = KAFKA_TABLE_OF(kafka_partition, "partitions");       /* by cluster, topic and number */
static kafka_table rackless = KAFKA_TABLE_OF(bool, "consumers", .has_owners = true); /* they fetch from leaders */
static kafka_table broker_counts = KAFKA_TABLE_OF(unsigned, "clusters", .lifetime = KAFKA_LASTING);
static kafka_table changes = KAFKA_TABLE_OF(change_list, "changes", .lifetime = KAFKA_LASTING); /* has one entry */

kafka_label
kafka_replica_labels(const kafka_cluster *cluster, const kafka_replicas *replicas, unsigned selected)
{
    kafka_label list = { "" };

    for (unsigned i = 0; i < replicas->count; i++) {
        if (!(selected >> i & 1))
            continue;
        g_strlcat(list.text, *list.text ? ", " : "", sizeof list.text);
        g_strlcat(list.text, kafka_node_label(kafka_node_in(cluster, replicas->ids[i])).text, sizeof list.text);
    }
    return list;
}

const kafka_partition *
kafka_partition_of(const kafka_connection *connection, const kafka_partition_row *row)
{
    return kafka_table_find(&partitions,
                            (kafka_key){ kafka_cluster_at(connection), kafka_topic_of(row->topic), row->partition });
}

unsigned
kafka_broker_count(const kafka_cluster *cluster)
{
    const unsigned *count = kafka_table_find(&broker_counts, (kafka_key){ .first = cluster });

    return count ? *count : 0;
}

const kafka_partition *
kafka_changed_partitions(void)
{
    const change_list *list = kafka_table_first(&changes);

    return list ? list->first : NULL;
}

void
kafka_forget_changes(void)
{
    change_list *list = kafka_table_first(&changes);

    if (list)
        *list = (change_list){ .number = list->number + 1 };
}

static void
add_change(kafka_partition *partition, const kafka_node *former_leader, bool is_reassigned)
{
    change_list *list = kafka_table_get(&changes, (kafka_key){ 0 });

    if (partition->changed_by == list->number + 1) /* the response lists it twice */
        return;
    partition->changed_by = list->number + 1;
    partition->former_leader = former_leader;
    partition->is_reassigned = is_reassigned;
    partition->next_changed = NULL;
    *(list->last ? &list->last->next_changed : &list->first) = partition;
    list->last = partition;
}

static bool
are_same_replicas(const kafka_replicas *a, const kafka_replicas *b)
{
    unsigned shared = 0;

    for (unsigned i = 0; i < a->count; i++)
        for (unsigned j = 0; j < b->count; j++)
            shared += a->ids[i] == b->ids[j];
    return shared == a->count && shared == b->count;
}

/* NULL if the row is outdated. The epochs of a topic that was created again start over. */
static kafka_partition *
entry_for(const kafka_cluster *cluster, const kafka_partition_row *row)
{
    const kafka_topic *topic = kafka_topic_of(row->topic);
    uint64_t topic_id = row->topic->id ? pntoh64(row->topic->id) : 0;

    if (!topic)
        return NULL;

    kafka_partition *partition = kafka_table_get(&partitions, (kafka_key){ cluster, topic, row->partition });
    if (!partition->topic || (topic_id && partition->topic_id && topic_id != partition->topic_id)) {
        partition->topic = topic;
        partition->number = row->partition;
        partition->epoch = KAFKA_ABSENT;
        partition->leader = NULL;
        partition->replicas.count = 0;
    }
    if (topic_id)
        partition->topic_id = topic_id;
    return row->leader_epoch >= 0 && row->leader_epoch < partition->epoch ? NULL : partition;
}

/* Returns the leader; NULL if the row names none, or is outdated. */
static kafka_node *
apply_row(const kafka_cluster *cluster, const kafka_partition_row *row)
{
    kafka_partition *partition = entry_for(cluster, row);

    if (!partition)
        return NULL;

    kafka_node *former = partition->leader, *leader = NULL;
    if (row->leader >= 0)
        partition->leader = leader = former && former->id == row->leader ? former : kafka_node_in(cluster, row->leader);
    partition->is_offline = !leader;
    partition->epoch = MAX(partition->epoch, row->leader_epoch);

    bool has_moved = former && leader && former != leader;
    bool is_reassigned =
        row->replicas && partition->replicas.count > 0 && !are_same_replicas(row->replicas, &partition->replicas);
    if (row->replicas)
        partition->replicas = *row->replicas;
    if (has_moved) {
        former->replaced = kafka_now;
        partition->has_changed_leader = true;
    }
    if (has_moved || is_reassigned)
        add_change(partition, has_moved ? former : NULL, is_reassigned);
    return leader;
}

static void
note_unlisted(const kafka_cluster *cluster, const kafka_replicas *replicas)
{
    for (unsigned i = 0; i < replicas->count; i++) {
        kafka_node *node = kafka_missing_replicas(replicas) >> i & 1 ? kafka_node_in(cluster, replicas->ids[i]) : NULL;
        if (node && node->listed.frame != 0 && node->listed.frame != kafka_now.frame && node->unlisted.frame == 0)
            node->unlisted = kafka_now;
    }
}

static void
apply_metadata(const kafka_connection *connection, const kafka_message_summary *response)
{
    const kafka_cluster *cluster = kafka_cluster_at(connection);
    const kafka_node *source = kafka_node_of(connection);
    unsigned count = 0;

    if (source && source->unlisted.frame != 0 && source->unlisted.frame > connection->opened.frame)
        return; /* it has lost the controller, so its metadata is outdated */
    for (const kafka_broker_row *row = response->brokers; row; row = row->next, count++) {
        kafka_node *node = kafka_node_in(cluster, row->node_id);
        node->listed = kafka_now;
        node->unlisted = (kafka_moment){ 0 };
    }
    if (count > 0 && (!response->is_partial || response->topics))
        *(unsigned *)kafka_table_get(&broker_counts, (kafka_key){ .first = cluster }) = count;
    for (const kafka_partition_row *row = response->partitions; row; row = row->next) {
        if (response->is_partial && !row->next)
            break;
        kafka_node *leader = apply_row(cluster, row);
        if (leader)
            leader->named_leader = kafka_now;
        if (row->replicas && kafka_missing_replicas(row->replicas) != 0)
            note_unlisted(cluster, row->replicas);
    }
}

/* Only the leader accepts a Produce request, or a Fetch request that does not read from a replica. */
static void
identify_leader(kafka_connection *connection, const kafka_message_summary *response)
{
    const kafka_partition_row *row = response->partitions;
    const kafka_exchange *exchange = response->exchange;
    const kafka_partition *partition = kafka_partition_of(connection, row);
    bool may_be_replica = exchange->api_key == KAFKA_API_FETCH && !exchange->is_of_follower &&
                          exchange->api_version >= FIRST_FOLLOWER_FETCH &&
                          !kafka_table_find(&rackless, kafka_key_of_connection(connection));

    if (partition && partition->leader && !partition->is_offline && !partition->has_changed_leader && !may_be_replica)
        kafka_bind_to_node(connection, partition->leader);
}

void
kafka_update_partitions(kafka_connection *connection, const kafka_message_summary *message,
                        const kafka_request *request)
{
    int16_t api = message->exchange->api_key;

    if (message->is_request) {
        if (api == KAFKA_API_FETCH && !kafka_node_of(connection) && !message->is_partial &&
            kafka_string_in(message, KAFKA_RACK).length == 0)
            kafka_table_add(&rackless, kafka_key_of_connection(connection));
    } else if (api == KAFKA_API_METADATA) {
        apply_metadata(connection, message);
    } else if ((api == KAFKA_API_PRODUCE || api == KAFKA_API_FETCH) && message->partitions && !message->is_partial) {
        if (!message->errors && request && !kafka_node_of(connection))
            identify_leader(connection, message);
        for (const kafka_error_row *error = message->errors; error; error = error->next)
            if (error->partition && error->partition->leader >= 0)
                apply_row(kafka_cluster_at(connection), error->partition);
    }
}
