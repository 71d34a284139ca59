/* positions.c
 * How far a group has read and committed a partition, and where it resumes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "positions.h"

#include "messages.h"

#define LATEST   (-1) /* timestamps in a ListOffsets request */
#define EARLIEST (-2)

#define MAX_RESUMING KAFKA_MINUTE /* from OffsetFetch to the first Fetch */

typedef struct {
    kafka_position state;
    int64_t committing; /* the offset in the last OffsetCommit request */
    const kafka_cluster *cluster;
} position;

/* A partition between OffsetFetch and Fetch. */
typedef struct {
    const char *group;
    int64_t committed, earliest, latest; /* may be KAFKA_ABSENT */
    int64_t timestamp;                   /* of the last ListOffsets request */
    kafka_moment asked;
} claim;

typedef struct {
    bool has_offsets;
    int64_t first_read; /* the time; 0: never */
} group_topic;

static kafka_table positions = KAFKA_TABLE_OF(position, "consumed partitions"); /* by group name, topic and partition */
static kafka_table group_topics = KAFKA_TABLE_OF(group_topic, "consumed topics"); /* by group name and topic */
static kafka_table claims = KAFKA_TABLE_OF(claim, "consumed partitions");         /* by client, topic and partition */
static kafka_table readers = KAFKA_TABLE_OF(const char *, "fetched partitions",
                                            .has_owners = true);    /* the group, by connection, topic and partition */
static kafka_table first_sizes = KAFKA_TABLE_OF(int64_t, "topics"); /* partitions, by topic and cluster */

static kafka_key
key_of(const void *first, const kafka_partition_row *row)
{
    return (kafka_key){ first, kafka_topic_of(row->topic), row->partition };
}

static position *
position_of(const kafka_connection *connection, const char *group, const kafka_partition_row *row)
{
    position *known = kafka_table_get(&positions, key_of(group, row));

    if (known->cluster != kafka_cluster_at(connection))
        *known = (position){ { .resumed_from = KAFKA_ABSENT, .refused = KAFKA_ABSENT },
                             KAFKA_ABSENT,
                             kafka_cluster_at(connection) };
    return known;
}

static group_topic *
group_topic_of(const char *group, const kafka_partition_row *row)
{
    return kafka_table_get(&group_topics, (kafka_key){ group, kafka_topic_of(row->topic), 0 });
}

static void
apply_metadata(const kafka_connection *connection, const kafka_message_summary *response)
{
    for (const kafka_topic_row *topic = response->topics; topic; topic = topic->next) {
        int64_t *size =
            topic->partitions
                ? kafka_table_get(&first_sizes, (kafka_key){ kafka_topic_of(topic), kafka_cluster_at(connection), 0 })
                : NULL;
        if (!size || *size > 0)
            continue;
        for (const kafka_partition_row *row = topic->partitions; row && row->topic == topic; row = row->next)
            ++*size;
    }
}

static void
apply_offset_fetch(const kafka_connection *connection, const kafka_message_summary *response, const char *group)
{
    for (const kafka_partition_row *row = response->partitions; row; row = row->next) {
        *(claim *)kafka_table_get(&claims, key_of(connection->client, row)) =
            (claim){ group, MAX(row->offset, KAFKA_ABSENT), KAFKA_ABSENT, KAFKA_ABSENT, 0, response->last_segment };
        if (row->offset >= 0)
            group_topic_of(group, row)->has_offsets = true;
    }
}

/* Each partition of a request has one timestamp. */
static void
apply_list_offsets(const kafka_connection *connection, const kafka_message_summary *message)
{
    const kafka_field *timestamp = kafka_find_field(message->fields, KAFKA_OFFSET_TIME);

    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        claim *claimed = kafka_table_find(&claims, key_of(connection->client, row));
        if (claimed && !message->is_request && row->error == 0 &&
            (claimed->timestamp == LATEST || claimed->timestamp == EARLIEST))
            *(claimed->timestamp == LATEST ? &claimed->latest : &claimed->earliest) = row->offset;
        if (claimed)
            claimed->timestamp = message->is_request && timestamp ? timestamp->value.number : 0;
        timestamp = timestamp ? kafka_find_field(timestamp->next, KAFKA_OFFSET_TIME) : NULL;
    }
}

static void
apply_commit(const kafka_connection *connection, const kafka_message_summary *message, const char *group)
{
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        position *known = position_of(connection, group, row);
        if (message->is_request) {
            known->committing = row->offset;
        } else if (row->error != 0) {
            known->state.refused = known->committing;
            known->state.refusal = message->last_segment;
        } else {
            known->state.refused = KAFKA_ABSENT;
            known->state.has_committed |= known->committing != known->state.resumed_from;
            group_topic_of(group, row)->has_offsets = true;
        }
    }
}

/* If the capture began after the OffsetFetch, the group is that of the client, unless it acts in several. */
static void
apply_fetch(const kafka_connection *connection, const kafka_message_summary *response)
{
    const kafka_client *client = connection->client;

    for (const kafka_partition_row *row = response->partitions; row; row = row->next) {
        if (!row->records || row->records->first_offset < 0 || row->records->next_offset <= row->records->first_offset)
            continue;

        const char *const *bound = kafka_table_find(&readers, key_of(&connection->owner, row));
        if (!bound && client->has_several_groups)
            continue;

        const char *group = bound ? *bound : client->group;
        kafka_position *state = &position_of(connection, group, row)->state;
        if (state->known_at == 0)
            state->start = row->records->first_offset;
        if (state->first_delivery.frame == 0) {
            group_topic *topic = group_topic_of(group, row);
            topic->first_read = topic->first_read ? topic->first_read : response->last_segment.ns;
            state->first_delivery = response->last_segment;
        }
        state->end = row->records->next_offset;
        state->last_delivery = response->last_segment;
        state->reader = kafka_ref(connection);
        state->known_at = response->last_segment.frame;
    }
}

void
kafka_update_positions(const kafka_connection *connection, const kafka_message_summary *message,
                       const kafka_group_state *group)
{
    int16_t api = message->exchange->api_key;
    bool is_whole_response = !message->is_request && !message->is_partial;

    if (api == KAFKA_API_METADATA && is_whole_response)
        apply_metadata(connection, message);
    else if (api == KAFKA_API_OFFSET_COMMIT && group)
        apply_commit(connection, message, group->name);
    else if (!connection->client->group) /* tools also ask for the offsets of groups */
        return;
    else if (api == KAFKA_API_OFFSET_FETCH && group && is_whole_response && !message->errors)
        apply_offset_fetch(connection, message, group->name);
    else if (api == KAFKA_API_LIST_OFFSETS)
        apply_list_offsets(connection, message);
    else if (api == KAFKA_API_FETCH && !message->is_request)
        apply_fetch(connection, message);
}

static bool
is_claimed_offset(const claim *claimed, int64_t offset)
{
    return claimed->committed >= 0 ? offset == claimed->committed
                                   : offset == claimed->earliest || offset == claimed->latest;
}

bool
kafka_resume_position(const kafka_connection *connection, const kafka_partition_row *row, kafka_moment now,
                      kafka_resumption *resumption)
{
    claim *claimed = connection->client->group && row->offset >= 0
                         ? kafka_table_find(&claims, key_of(connection->client, row))
                         : NULL;

    if (claimed && now.ns - claimed->asked.ns > MAX_RESUMING) {
        kafka_table_remove(claimed);
        return false;
    }
    if (!claimed || !is_claimed_offset(claimed, row->offset) || !kafka_topic_of(row->topic))
        return false;

    const kafka_topic *topic = kafka_topic_of(row->topic);
    const int64_t *first_size = kafka_table_find(&first_sizes, (kafka_key){ topic, kafka_cluster_at(connection), 0 });
    const group_topic *usage = group_topic_of(claimed->group, row);
    kafka_position *state = &position_of(connection, claimed->group, row)->state;
    *resumption = (kafka_resumption){
        .group = claimed->group,
        .topic = topic,
        .partition = row->partition,
        .offset = row->offset,
        .committed = claimed->committed,
        .is_latest = row->offset == claimed->latest && row->offset != claimed->earliest,
        .has_other_offsets = usage->has_offsets,
        .was_topic_read = usage->first_read != 0 && usage->first_read < claimed->asked.ns,
        .is_added = first_size && row->partition >= *first_size,
        .asked = claimed->asked,
        .before = *state,
    };
    *state = (kafka_position){ .start = row->offset,
                               .end = row->offset,
                               .resumed_from = claimed->committed,
                               .refused = KAFKA_ABSENT,
                               .reader = kafka_ref(connection),
                               .known_at = now.frame };
    *(const char **)kafka_table_get(&readers, key_of(&connection->owner, row)) = claimed->group;
    kafka_table_remove(claimed);
    return true;
}
