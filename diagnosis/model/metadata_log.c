/* metadata_log.c
 * What the records of KRaft's metadata log say about brokers and voters (KIP-631, KIP-853)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "metadata_log.h"

#include "conversation/layout.h"
#include "embedded/internal_topics.h"
#include "messages.h"
#include "records/common.h"
#include "types/lengths.h"

#define CONTROL_KEY_SIZE 4    /* a version and a type, of two bytes each */
#define SAME_LEADER      (-2) /* in a PartitionChangeRecord */

/* The state while a response is read. */
typedef struct {
    kafka_metadata_log *log;
    const kafka_broker_change **end; /* of the list of changes */
    bool is_news;                    /* the current batch */
    bool moves_leaders;              /* the changes of partitions that directly precede the current record */
} reading;

/* The fields of a record, and of its value. */
typedef struct {
    kafka_value key, value;
    kafka_broker_change change;
    bool has_new_leader;
    kafka_voters nodes;
    bool has_more_nodes;
} record;

bool
kafka_is_voter(const kafka_voters *voters, int32_t id)
{
    for (unsigned i = 0; i < voters->count; i++)
        if (voters->ids[i] == id)
            return true;
    return false;
}

bool
kafka_add_voter(kafka_voters *voters, int32_t id)
{
    if (kafka_is_voter(voters, id))
        return true;
    if (voters->count == KAFKA_MAX_VOTERS)
        return false;

    unsigned at = voters->count++;
    for (; at > 0 && voters->ids[at - 1] > id; at--)
        voters->ids[at] = voters->ids[at - 1];
    voters->ids[at] = id;
    return true;
}

static void
keep_field(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    record *one = r->context;

    switch (role) {
    case KAFKA_RECORD_KEY:
        one->key = *value;
        break;
    case KAFKA_RECORD_VALUE:
        one->value = *value;
        break;
    case KAFKA_BROKER_ID:
        one->change.id = (int32_t)value->number;
        if (!kafka_add_voter(&one->nodes, one->change.id))
            one->has_more_nodes = true;
        break;
    case KAFKA_BROKER_EPOCH:
        one->change.epoch = value->number;
        break;
    case KAFKA_FENCING:
        one->change.fences = value->number > 0;
        one->change.unfences = value->number < 0;
        break;
    case KAFKA_CONTROLLED_SHUTDOWN:
        one->change.begins_shutdown = value->number > 0;
        break;
    case KAFKA_LEADER_ID:
        one->has_new_leader = value->number != SAME_LEADER;
        break;
    default:
        break;
    }
}

/* The only nodes in control records are the voters, which a new leader and each change of them list in full. */
static void
apply_control_record(reading *state, kafka_reader *r, const record *one)
{
    if (one->key.length < CONTROL_KEY_SIZE || left(r) < sizeof(int16_t))
        return;

    uint16_t type = pntoh16(r->data + one->key.offset + sizeof(int16_t));
    const kafka_message *schema = type < kafka_control_record_count ? kafka_control_records[type] : NULL;
    int16_t version = (int16_t)pntoh16(r->data + r->offset);
    int16_t layout = schema ? kafka_version_to_read(schema, version) : -1;
    if (layout < 0)
        return;
    kafka_read_message(r, NULL, schema, layout);

    /* Kafka ignores bytes after a control record. Those after an assumed layout show that it is the wrong one. */
    bool fits = r->failure == KAFKA_FINE && (layout == version || left(r) == 0);
    if (fits && one->nodes.count > 0)
        state->log->voters = one->has_more_nodes ? (kafka_voters){ 0 } : one->nodes;
}

static void
apply_metadata_record(reading *state, kafka_reader *r, record *one)
{
    const kafka_message *schema = kafka_read_metadata_record(r);
    kafka_broker_change *change = &one->change;

    if (schema == &kafka_partition_change_record) {
        if (one->has_new_leader)
            state->moves_leaders = true;
        return;
    }
    /* Before Kafka 3.3, the type of the record says this. */
    if (schema == &kafka_fence_broker_record)
        change->fences = true;
    if (schema == &kafka_unfence_broker_record)
        change->unfences = true;
    change->moves_leaders = state->moves_leaders;
    change->is_news = state->is_news && schema != &kafka_register_broker_record;
    state->moves_leaders = false;
    if (!schema || !(change->fences || change->unfences || change->begins_shutdown))
        return;

    kafka_broker_change *kept = wmem_memdup(r->pinfo->pool, change, sizeof *change);
    *state->end = kept;
    state->end = &kept->next;
}

static void
read_batch(reading *state, const kafka_reader *all, const kafka_batch_header *batch)
{
    record one;
    kafka_reader r = kafka_trial_reader(all, keep_field, &one);
    uint32_t end = batch->offset + batch->length, length, prefix;

    r.is_stored = true;
    r.version = KAFKA_BATCH_FORMAT;
    r.offset = batch->offset + KAFKA_RECORDS_OFFSET;
    r.end = end;
    state->moves_leaders = false;
    while (left(&r) > 0 && peek_uvarint(&r, NULL, 0, &length, &prefix)) {
        if (zigzag(length) < 0 || (uint32_t)zigzag(length) > left(&r) - prefix)
            return;
        one = (record){ 0 };
        r.end = r.offset + prefix + (uint32_t)zigzag(length);
        kafka_read_fields(&r, NULL, &kafka_batch_record);
        if (r.failure != KAFKA_FINE || left(&r) > 0)
            return;
        r.end = end;

        kafka_reader content = r;
        content.offset = one.value.offset;
        content.end = one.value.offset + (uint32_t)MAX(one.value.length, 0);
        if (batch->is_control)
            apply_control_record(state, &content, &one);
        else
            apply_metadata_record(state, &content, &one);
    }
}

/* A new leader may replace the last batches of the former one, so batches are ordered by epoch first. */
static void
apply_batch(reading *state, const kafka_reader *all, const kafka_batch_header *batch)
{
    kafka_metadata_log *log = state->log;
    int32_t epoch = (int32_t)pntoh32(all->data + batch->offset + KAFKA_BATCH_OVERHEAD);

    if (epoch < log->epoch || (epoch == log->epoch && batch->base_offset < log->next_offset))
        return;
    if (batch->base_offset > log->next_offset) /* the missing records may have changed them */
        log->voters = (kafka_voters){ 0 };
    log->epoch = epoch;
    log->next_offset = (int64_t)((uint64_t)batch->last_offset + 1);
    state->is_news = log->first_frame != 0 && batch->base_offset >= log->first_end;
    read_batch(state, all, batch);
}

void
kafka_read_metadata_log(kafka_metadata_log *log, packet_info *pinfo, const kafka_message_summary *response)
{
    const kafka_partition_row *row = response->partitions;
    const kafka_record_counts *records = row->records;

    if (log->first_frame != 0 && kafka_clock_steps_between(log->first_frame, kafka_now.frame))
        log->first_frame = 0;
    if (log->first_frame == 0 && row->error == 0 && row->high_watermark >= 0) {
        log->first_frame = kafka_now.frame;
        log->first_end = row->high_watermark;
    }
    if (!records || response->incomplete || records->end - records->at != records->bytes)
        return;

    tvbuff_t *tvb =
        tvb_new_real_data((const uint8_t *)response->bytes + records->at, records->bytes, (int)records->bytes);
    reading state = { .log = log, .end = &log->changes };
    kafka_batch_header batch;
    kafka_reader all;

    kafka_reader_init(&all, tvb, pinfo);
    for (uint32_t offset = 0; kafka_next_batch(&all, &offset, records->bytes, &batch);)
        if (batch.magic == KAFKA_BATCH_FORMAT && !batch.is_compressed)
            apply_batch(&state, &all, &batch);
    tvb_free(tvb);
}
