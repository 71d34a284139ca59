/* partition_notes.c
 * What the Info column says of a partition in parentheses: its leader, its replicas, and so on
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "partition_notes.h"

#include <wsutil/bits_count_ones.h>

#include "cluster/error_codes.h"
#include "conversation/topic_ids.h"
#include "info_acknowledgements.h"
#include "types/endpoints.h"
#include "types/text.h"

#define LEADER_DURING_DELETE (-2) /* as in Kafka's class LeaderAndIsr */

typedef struct {
    kafka_line *line;
    unsigned count;
} notes;

static void
begin_note(notes *all, const char *text)
{
    kafka_append(all->line, all->count > 0 ? ", " : " (");
    all->count++;
    kafka_append(all->line, text);
}

/* "ISR [1, 2]" */
static void
add_replica_ids(notes *all, const char *text, const kafka_replicas *replicas, unsigned chosen)
{
    const char *separator = " [";

    begin_note(all, text);
    for (unsigned i = 0; i < replicas->count; i++) {
        if (chosen & 1U << i) {
            kafka_append_number(all->line, separator, replicas->ids[i]);
            separator = ", ";
        }
    }
    kafka_append(all->line, chosen ? "]" : " []");
}

/* In a quorum, the voters come first among the replicas. Returns their array, or NULL for any other partition. */
static const kafka_field *
voters_of(const kafka_partition_row *row)
{
    uint32_t end = row->next ? row->next->at : UINT32_MAX;

    for (const kafka_field *field = row->fields; field && field->value.offset < end; field = field->next)
        if (field->role == KAFKA_VOTERS)
            return field;
    return NULL;
}

static void
add_listed_replicas(notes *all, const kafka_partition_row *row)
{
    const kafka_field *voters = voters_of(row);

    if (voters) {
        unsigned count = (unsigned)CLAMP(voters->value.number, 0, row->replicas->count);
        add_replica_ids(all, "voters", row->replicas, (1U << count) - 1);
    } else {
        add_replica_ids(all, "replicas", row->replicas, row->replicas->listed);
    }
}

/* A message that describes a partition gets a note only if something is amiss. One that sets a list shows the list. */
static void
add_replicas(notes *all, const kafka_partition_row *row)
{
    const kafka_replicas *replicas = row->replicas;

    if (row->leader == LEADER_DURING_DELETE) {
        begin_note(all, "being deleted");
        return;
    }
    if (row->is_leaderless)
        begin_note(all, "no leader");
    if (!replicas->listed) {
        add_replica_ids(all, "ISR", replicas, replicas->in_sync);
    } else if (replicas->in_sync && replicas->listed & ~replicas->in_sync) {
        begin_note(all, "ISR");
        kafka_append_number(all->line, " ", ws_count_ones(replicas->in_sync));
        kafka_append_number(all->line, " of ", replicas->count);
    } else if (!replicas->in_sync && !row->is_leaderless && row->leader < 0) {
        add_listed_replicas(all, row);
    }
    if (replicas->offline)
        add_replica_ids(all, "offline", replicas, replicas->offline);
}

const char *
kafka_broker_in_info(const kafka_info_scope *scope, const kafka_broker_row *broker)
{
    const char *host =
        kafka_format_text(scope->r, broker->host.at, (int32_t)broker->host.length, KAFKA_INFO_VALUE_LENGTH);

    return kafka_endpoint_label(scope->pool, host, broker->port);
}

/* The first election of a quorum begins epoch 1, so 0 is the default of a field that was not set. */
static bool
has_quorum_leader(const kafka_partition_row *row)
{
    return row->leader >= 0 && row->leader_epoch > 0 &&
           kafka_spans_equal(row->topic->name, kafka_span_from(KAFKA_METADATA_TOPIC));
}

void
kafka_append_quorum_leader(const kafka_info_scope *scope, const kafka_partition_row *row)
{
    if (row->error != 0 || !has_quorum_leader(row))
        return;
    kafka_begin_info_part(scope, KAFKA_MARK_QUORUM);
    kafka_append_number(scope->line, ", leader ", row->leader);
    kafka_append_number(scope->line, " epoch ", row->leader_epoch);
}

/*
 * With these two errors, a response may name the leader and its endpoint (KIP-951). Otherwise the ID is a default,
 * except in the quorum, whose nodes name the leader with any error.
 */
static void
add_leader(notes *all, const kafka_info_scope *scope, const kafka_partition_row *row)
{
    const kafka_broker_row *broker = scope->message->brokers;
    bool is_of_quorum = row->error != 0 && has_quorum_leader(row);

    if (row->error != KAFKA_CODE_NOT_LEADER_OR_FOLLOWER && row->error != KAFKA_CODE_FENCED_LEADER_EPOCH &&
        !is_of_quorum)
        return;
    while (broker && broker->node_id != row->leader)
        broker = broker->next;
    if (!broker && !is_of_quorum)
        return;
    begin_note(all, "leader is node");
    kafka_append_number(all->line, " ", row->leader);
    if (broker) {
        kafka_append(all->line, " at ");
        kafka_append(all->line, kafka_broker_in_info(scope, broker));
    }
    if (is_of_quorum)
        kafka_append_number(all->line, ", epoch ", row->leader_epoch);
}

/* The fields whose entry in names.json has "of_partition". */
static void
add_fields(notes *all, const kafka_info_scope *scope, const kafka_partition_row *row)
{
    uint32_t end = row->next ? row->next->at : UINT32_MAX;
    const kafka_info_part *previous = NULL;

    for (const kafka_field *field = row->fields; field && field->value.offset < end; field = field->next) {
        const kafka_info_part *part = kafka_info_part_for(scope->message, field->role);
        if (part && part->is_of_partition && !kafka_is_unset(&field->value)) {
            begin_note(all, part == previous ? "" : part->phrases[0].before); /* "adding 4, 5" */
            previous = part;
            kafka_append(all->line, kafka_format_value(scope->r, &field->value, KAFKA_INFO_VALUE_LENGTH));
            kafka_append(all->line, part->phrases[0].after);
        }
    }
}

void
kafka_append_partition_notes(const kafka_info_scope *scope, const kafka_partition_row *row)
{
    notes all = { scope->line, 0 };

    if (row->replicas)
        add_replicas(&all, row);
    else if (row->has_null_replicas && scope->message->is_request)
        begin_note(&all, "cancels");
    else if (row->leader >= 0)
        add_leader(&all, scope, row);
    if (row->error == 0)
        add_fields(&all, scope, row);
    if (all.count > 0)
        kafka_append(scope->line, ")");
    if (row->fields && scope->message->is_request)
        kafka_append_acknowledged_offsets(scope, row);
}
