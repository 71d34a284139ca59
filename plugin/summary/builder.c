/* builder.c
 * Fills the summary of a message from its roles: the only code that depends on the order of fields
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "builder.h"

#include "conversation/apis.h"
#include "conversation/topic_ids.h"
#include "record_counts.h"
#include "types/text.h"

#define APPEND(first, last, row) (*((last) ? &(last)->next : &(first)) = (row), (last) = (row))

#define MATCH_TYPE_SPECIFIED 2 /* as in Kafka's DescribeClientQuotasRequest */

#define NEW_ROW(builder, type) ((type *)allocate((builder), sizeof(type)))
#define CHUNK_SIZE             512 /* bytes: enough for most messages, and cheaper than an allocation for each row */

static inline void *
allocate(kafka_summary_builder *builder, size_t size)
{
    size = (size + sizeof(int64_t) - 1) / sizeof(int64_t) * sizeof(int64_t);
    if (G_UNLIKELY(builder->spare_size < size)) {
        builder->spare = wmem_alloc(builder->pool, CHUNK_SIZE);
        builder->spare_size = CHUNK_SIZE;
    }
    builder->spare_size -= size;
    return builder->spare + builder->spare_size;
}

static bool
has_room(kafka_summary_builder *builder, unsigned *count)
{
    if (*count == KAFKA_MAX_ROWS) {
        builder->is_full = true;
        return false;
    }
    ++*count;
    return true;
}

static inline uint32_t
entry_of(const kafka_reader *r)
{
    return r->depth > 0 ? r->path[0] : 0;
}

/* Is the reader still within the element that began there? */
static inline bool
is_within(const kafka_reader *r, uint32_t element, uint32_t depth)
{
    return depth == 0 || (depth <= r->depth && (depth > KAFKA_PATH_LENGTH || r->path[depth - 1] == element));
}

static inline kafka_topic_row *
current_topic(const kafka_summary_builder *builder, const kafka_reader *r)
{
    return is_within(r, builder->topic_element, builder->topic_depth) ? builder->topic : NULL;
}

static inline const kafka_field *
current_group(const kafka_summary_builder *builder, const kafka_reader *r)
{
    return is_within(r, builder->group_element, builder->group_depth) ? builder->group : NULL;
}

/* ----------------------------------------------------------------------------------------------------------- errors */

static G_GNUC_NO_INLINE void
add_error(kafka_summary_builder *builder, const kafka_reader *r, const kafka_value *value)
{
    if (value->number == 0 || !has_room(builder, &builder->errors))
        return;

    int16_t code = (int16_t)value->number;
    kafka_error_row *error = NEW_ROW(builder, kafka_error_row);
    *error = (kafka_error_row){
        .topic = builder->topic_element <= r->element ? current_topic(builder, r) : NULL,
        .group = current_group(builder, r),
        .item = value->item,
        .secondary_hf = r->depth > 0 && builder->coded_element == r->element ? value->hf : 0,
        .entry = entry_of(r),
        .position = r->position,
        .at = value->offset,
        .code = (int16_t)(builder->summary.is_legacy ? code : kafka_as_held(&kafka_replaced_codes, code)),
        .is_forwarded = builder->origin == KAFKA_IN_ENVELOPE,
    };
    APPEND(builder->summary.errors, builder->last_error, error);
    builder->coded_element = r->element;
    if (builder->partition && builder->partition_element == r->element) {
        error->partition = builder->partition;
        builder->partition->error = error->code;
    } else if (builder->topic && builder->topic_element == r->element) {
        builder->topic->error = error->code;
    } else if (!builder->early_errors || builder->error_element != r->element) {
        builder->early_errors = error;
        builder->error_element = r->element;
    }
}

/* Some structs have the error code before the partition, topic or group that it refers to. Returns that code, or 0. */
static int16_t
claim_early_errors(kafka_summary_builder *builder, const kafka_reader *r)
{
    kafka_error_row *first = builder->early_errors;

    builder->early_errors = NULL;
    if (!first || builder->error_element != r->element)
        return 0;
    for (kafka_error_row *error = first; error; error = error->next) {
        error->topic = builder->topic;
        error->partition = builder->partition;
        error->group = current_group(builder, r);
    }
    return first->code;
}

/* -------------------------------------------------------------------------------------------- topics and partitions */

static kafka_topic_row *
begin_topic(kafka_summary_builder *builder, uint32_t element)
{
    builder->topic = NULL;
    builder->partition = NULL;
    if (!has_room(builder, &builder->topics))
        return NULL;

    kafka_topic_row *topic = NEW_ROW(builder, kafka_topic_row);
    *topic = (kafka_topic_row){ .origin = builder->origin };
    APPEND(builder->summary.topics, builder->last_topic, topic);
    builder->topic = topic;
    builder->topic_element = element;
    builder->topic_depth = 0;
    return topic;
}

/* A name and an ID in the same element are one topic. */
static G_GNUC_NO_INLINE void
add_topic(kafka_summary_builder *builder, const kafka_reader *r, const kafka_value *value, bool is_id,
          bool is_forgotten)
{
    kafka_topic_row *topic = builder->topic;
    bool is_same_element = topic && r->element != 0 && builder->topic_element == r->element && !topic->partitions;
    bool is_same = is_same_element && ((is_id && !topic->id) || (!is_id && topic->name.at == 0));

    if (!is_same) {
        topic = begin_topic(builder, r->element);
        if (!topic)
            return;
        builder->topic_depth = r->depth;
        topic->entry = entry_of(r);
        topic->group = current_group(builder, r);
        topic->position = r->position;
        topic->first_role = (uint16_t)r->first_role;
        topic->is_forgotten = is_forgotten;
        topic->error = claim_early_errors(builder, r);
    }
    if (value->length <= 0)
        return;

    const uint8_t *bytes = kafka_bytes_at(r, value->offset, value->length);
    if (!is_id) {
        topic->name = (kafka_span){ (const char *)bytes, (uint32_t)value->length, value->offset };
        topic->is_inferred = false;
    } else if (kafka_is_topic_id(bytes)) {
        const char *name = topic->name.length == 0 ? kafka_stated_topic_name(bytes) : NULL;
        topic->id = bytes;
        if (!name && topic->name.length == 0) {
            name = kafka_inferred_topic_name(bytes);
            topic->is_inferred = name != NULL;
        }
        if (name)
            topic->name = kafka_span_from(name);
    }
}

static inline kafka_partition_row *
begin_partition(kafka_summary_builder *builder, int32_t partition, uint32_t element)
{
    builder->partition = NULL;
    if ((!builder->topic && !begin_topic(builder, UINT32_MAX)) || !has_room(builder, &builder->partitions))
        return NULL;

    kafka_partition_row *row = NEW_ROW(builder, kafka_partition_row);
    *row = (kafka_partition_row){
        .topic = builder->topic,
        .partition = partition,
        .leader = KAFKA_ABSENT,
        .leader_epoch = KAFKA_ABSENT,
        .offset = KAFKA_ABSENT,
        .high_watermark = KAFKA_ABSENT,
        .last_stable_offset = KAFKA_ABSENT,
        .lag = KAFKA_ABSENT,
    };
    APPEND(builder->summary.partitions, builder->last_partition, row);
    if (!builder->topic->partitions)
        builder->topic->partitions = row;
    builder->partition = row;
    builder->partition_element = element;
    return row;
}

static G_GNUC_NO_INLINE void
add_partition(kafka_summary_builder *builder, const kafka_reader *r, kafka_role role, const kafka_value *value)
{
    builder->topic = current_topic(builder, r); /* the tasks of a Streams member follow the topics of its topology */

    kafka_partition_row *row = begin_partition(builder, (int32_t)value->number, r->element);
    if (row) {
        row->at = value->offset;
        row->is_snapshot = role == KAFKA_SNAPSHOT_PARTITION;
        row->error = claim_early_errors(builder, r);
    }
}

void
kafka_add_implied_partition(kafka_summary_builder *builder, const char *topic, int32_t partition)
{
    if (begin_topic(builder, 0) && topic)
        builder->topic->name = kafka_span_from(topic);
    begin_partition(builder, partition, 0);
}

void
kafka_select_partition(kafka_summary_builder *builder, kafka_partition_row *row)
{
    builder->partition = row;
    builder->topic = row ? (kafka_topic_row *)row->topic : NULL;
}

/* ---------------------------------------------------------------------------------------------------------- records */

/* The lag counts from the end of the records, or from the open transaction that holds the consumer. */
static G_GNUC_NO_INLINE void
add_records(kafka_summary_builder *builder, kafka_partition_row *row, const kafka_reader *r, const kafka_value *value)
{
    const kafka_exchange *exchange = builder->summary.exchange;
    int64_t position = KAFKA_ABSENT;
    bool has_open_transaction = row->last_stable_offset >= 0 && row->last_stable_offset < row->high_watermark;

    row->has_records_field = true;
    if (value->number > 0) {
        row->records = NEW_ROW(builder, kafka_record_counts);
        kafka_fill_record_counts(row, &builder->summary, r, value);
        position = row->records->next_offset;
        builder->may_be_behind = true;
    } else if (exchange && exchange->is_read_committed && !builder->may_be_behind && has_open_transaction) {
        row->is_held = true;
        position = row->last_stable_offset;
    }
    if (row->high_watermark > 0 && position >= 0)
        row->lag = MAX(row->high_watermark - position, 0);
}

/* ----------------------------------------------------------------------------------------------------- other fields */

/* Host and port come in either order. */
static void
add_broker(kafka_summary_builder *builder)
{
    kafka_broker_row *broker = NEW_ROW(builder, kafka_broker_row);

    *broker = (kafka_broker_row){
        .host = kafka_span_of(&builder->summary, builder->host),
        .port = (int32_t)builder->port->value.number,
        .node_id = builder->node_id ? (int32_t)builder->node_id->value.number : KAFKA_ABSENT,
        .entry = builder->host->entry,
    };
    APPEND(builder->summary.brokers, builder->last_broker, broker);
    builder->host = builder->port = NULL;
}

static void
add_member(kafka_summary_builder *builder)
{
    kafka_member_row *member = NEW_ROW(builder, kafka_member_row);

    *member = (kafka_member_row){ .id = kafka_span_of(&builder->summary, builder->member) };
    APPEND(builder->summary.members, builder->last_member, member);
    builder->member = NULL;
}

static G_GNUC_NO_INLINE void
add_field(kafka_summary_builder *builder, const kafka_reader *r, kafka_role role, const kafka_value *value)
{
    if (!has_room(builder, &builder->fields))
        return;

    kafka_field *field = NEW_ROW(builder, kafka_field);
    *field = (kafka_field){
        .value = *value,
        .role = role,
        .entry = entry_of(r),
        .position = r->position,
        .decided_role = (uint16_t)r->decided_role,
        .first_role = (uint16_t)r->first_role,
        .is_forwarded = builder->origin == KAFKA_IN_ENVELOPE,
        .matches_any = role == KAFKA_QUOTA_ENTITY_NAME && builder->last_field &&
                       builder->last_field->role == KAFKA_QUOTA_MATCH_TYPE &&
                       builder->last_field->value.number == MATCH_TYPE_SPECIFIED,
    };
    APPEND(builder->summary.fields, builder->last_field, field);
    if (builder->partition && !builder->partition->fields)
        builder->partition->fields = field;
    if (role == KAFKA_DIVERGING_OFFSET && builder->partition)
        builder->partition->diverging = field;
    if (value->length <= 0 && role != KAFKA_MEMBER_METADATA && role != KAFKA_HOST)
        return;
    switch (role) {
    case KAFKA_GROUP_ID:
        builder->group = field;
        builder->group_element = r->element;
        builder->group_depth = r->depth;
        builder->topic = NULL;
        builder->partition = NULL;
        claim_early_errors(builder, r);
        break;
    case KAFKA_ERROR_MESSAGE: /* it follows its code, in the same struct */
        if (builder->last_error && !builder->last_error->message && builder->coded_element == r->element &&
            builder->last_error->at >= r->element)
            builder->last_error->message = field;
        break;
    case KAFKA_BROKER_ID:
        builder->node_id = field;
        break;
    case KAFKA_HOST:
    case KAFKA_PORT:
        if (role == KAFKA_HOST)
            builder->host = field;
        else
            builder->port = field;
        if (builder->host && builder->port)
            add_broker(builder);
        break;
    case KAFKA_MEMBER_ID:
    case KAFKA_GROUP_INSTANCE_ID:
        builder->member = field;
        break;
    case KAFKA_MEMBER_METADATA:
        if (builder->member)
            add_member(builder);
        break;
    default:
        break;
    }
}

/* In Metadata, the replicas precede the lists of those that are in sync or offline. */
static G_GNUC_NO_INLINE void
add_replica(kafka_summary_builder *builder, kafka_partition_row *row, kafka_role role, int32_t id)
{
    if (!row->replicas) {
        row->replicas = NEW_ROW(builder, kafka_replicas);
        *row->replicas = (kafka_replicas){ 0 };
    }

    kafka_replicas *replicas = row->replicas;
    unsigned at = 0;
    while (at < replicas->count && replicas->ids[at] != id)
        at++;
    if (at == KAFKA_MAX_REPLICAS)
        return;
    if (at == replicas->count)
        replicas->ids[replicas->count++] = id;

    uint16_t bit = (uint16_t)(1U << at);
    if (role == KAFKA_REPLICA_ID)
        replicas->listed |= bit;
    else if (role == KAFKA_ISR_ID)
        replicas->in_sync |= bit;
    else
        replicas->offline |= bit;
}

/* False if the value has no column in the row. */
static inline bool
set_column(kafka_summary_builder *builder, kafka_partition_row *row, const kafka_reader *r, kafka_role role,
           const kafka_value *value)
{
    switch (role) {
    case KAFKA_OFFSET:
        row->has_offset_field = true;
        if (row->offset < 0)
            row->offset = value->number;
        return value->number >= 0 || !builder->summary.is_request; /* the name of a special value needs its field */
    case KAFKA_HIGH_WATERMARK:
        row->high_watermark = value->number;
        break;
    case KAFKA_LAST_STABLE_OFFSET:
        row->last_stable_offset = value->number;
        break;
    case KAFKA_LEADER_ID:
        row->leader = (int32_t)value->number;
        row->is_leaderless = value->number == KAFKA_ABSENT;
        break;
    case KAFKA_LEADER_EPOCH:
        row->leader_epoch = (int32_t)value->number;
        break;
    case KAFKA_REPLICA_ID:
    case KAFKA_ISR_ID:
    case KAFKA_OFFLINE_REPLICA_ID:
        if (value->length < 0)
            row->has_null_replicas = true;
        else
            add_replica(builder, row, role, (int32_t)value->number);
        break;
    case KAFKA_PREFERRED_REPLICA_ID:
        row->is_redirected = value->number >= 0;
        if (row->is_redirected)
            builder->may_be_behind = true;
        return !row->is_redirected; /* the row does not have the ID */
    case KAFKA_RECORDS:
        add_records(builder, row, r, value);
        break;
    case KAFKA_ACQUIRED_FIRST_OFFSET:
        builder->first_acquired = value->number;
        break;
    case KAFKA_ACQUIRED_LAST_OFFSET:
        kafka_count_acquired(row->records, r, builder->first_acquired, value->number);
        break;
    case KAFKA_ACQUIRED_DELIVERY_COUNT:
        kafka_set_delivery_count(row->records, builder->first_acquired, (int16_t)value->number);
        break;
    default:
        return false;
    }
    return true;
}

/* The larger cases are not inlined, so that this needs no stack frame. */
void
kafka_add_to_summary(kafka_summary_builder *builder, const kafka_reader *r, kafka_role role, const kafka_value *value)
{
    switch (role) {
    case KAFKA_ERROR_CODE:
        add_error(builder, r, value);
        break;
    case KAFKA_TOPIC_NAME:
    case KAFKA_TOPIC_ID:
        add_topic(builder, r, value, role == KAFKA_TOPIC_ID, false);
        break;
    case KAFKA_FORGOTTEN_TOPIC_NAME:
    case KAFKA_FORGOTTEN_TOPIC_ID:
        add_topic(builder, r, value, role == KAFKA_FORGOTTEN_TOPIC_ID, true);
        break;
    case KAFKA_PARTITION:
    case KAFKA_FORGOTTEN_PARTITION:
    case KAFKA_SNAPSHOT_PARTITION:
        add_partition(builder, r, role, value);
        break;
    default:
        if (!builder->partition || !set_column(builder, builder->partition, r, role, value))
            add_field(builder, r, role, value);
        break;
    }
}

void
kafka_begin_message_summary(kafka_summary_builder *builder, const kafka_reader *r, kafka_conversation *conversation,
                            const kafka_transport *transport, unsigned ordinal, bool is_request)
{
    kafka_message_summary *summary = &builder->summary;
    const kafka_arrival *first = &transport->first, *last = &transport->last;
    /* With a read filter, frames with different timestamps can have the same number. */
    bool is_in_one_frame = first->frame == last->frame && first->repeat == last->repeat &&
                           first->timestamp.secs == last->timestamp.secs &&
                           first->timestamp.nsecs == last->timestamp.nsecs;

    builder->pool = r->pinfo->pool;
    summary->conversation = conversation;
    summary->bytes = (const char *)r->data;
    summary->ordinal = ordinal;
    summary->is_request = is_request;
    summary->is_first_pass = !PINFO_FD_VISITED(r->pinfo);
    summary->first_segment = kafka_moment_of(*first);
    summary->last_segment = is_in_one_frame ? summary->first_segment : kafka_moment_of(*last);
    summary->size = (int32_t)(transport->size - KAFKA_SIZE_LENGTH);
    summary->incomplete = transport->incomplete;
}

const kafka_verdict *
kafka_verdict_on(kafka_summary_builder *builder, const kafka_reader *r)
{
    if (!builder->is_judged)
        builder->verdict = kafka_judge_encoding(&builder->summary, r);
    builder->is_judged = true;
    return &builder->verdict;
}

static G_GNUC_NO_INLINE void
withhold(kafka_summary_builder *builder, const kafka_reader *r, proto_tree *tree)
{
    kafka_message_summary *summary = &builder->summary;
    const kafka_mistake *first = summary->mistake = builder->verdict.mistake;

    for (const kafka_mistake *mistake = first; mistake; mistake = mistake->next)
        kafka_add_expert_info(tree, r->pinfo, r->tvb, mistake->at, 0, KAFKA_LIKELY_MISTAKE, "Likely mistake: %s%s",
                              mistake->text, kafka_doubt_about(first));
    if (builder->verdict.is_malformed)
        summary->is_malformed = true;
    if (!summary->is_request && summary->is_first_pass && summary->api->response->fallback >= 0)
        summary->conversation->broker_versions = NULL;
    summary->as_read = (const kafka_message_summary *)wmem_memdup(builder->pool, summary, sizeof *summary);
    kafka_withhold_values(summary, builder->pool);
    for (const kafka_mistake *mistake = first; mistake; mistake = mistake->next)
        if (mistake->kind == KAFKA_COMPACT_CLIENT_ID)
            summary->fields = NULL;
}

void
kafka_end_message_summary(kafka_summary_builder *builder, const kafka_reader *r, proto_tree *tree)
{
    bool is_misfit = kafka_is_misfit(r) || builder->verdict.mistake; /* a refusal is read only to its error code */

    builder->summary.is_malformed = builder->summary.stops_inside = r->failure != KAFKA_FINE;
    builder->summary.is_refused = r->checks.flaw.kind >= KAFKA_FIRST_REFUSED_FLAW;
    if (is_misfit || builder->is_full)
        builder->summary.is_partial = true;
    if (G_UNLIKELY(is_misfit) && !kafka_is_credible(builder, r))
        withhold(builder, r, tree);
    if (builder->is_full)
        kafka_add_expert_info(tree, r->pinfo, r->tvb, 0, 0, KAFKA_TOO_MANY_ITEMS,
                              "The Info column and statistics cover only the first %d entries of this message",
                              KAFKA_MAX_ROWS);
}
