/* batch_links.c
 * Links between produced and fetched batches, and to the end of their transaction
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "batch_links.h"

#include "cluster/batch_index.h"
#include "messages.h"
#include "records/record_batch.h"
#include "summary/aborted_transactions.h"
#include "wireshark/registrar.h"

#define MAX_LINKS 100 /* from a produced batch: a consumer that is stuck fetches it without end */

#define FIRST_BROKER_VERSION 4 /* of AddPartitionsToTxn: from here on, only brokers send it (KIP-890) */

static int hf_produced_in = -1;
static int hf_since_produce = -1;
static int hf_fetched_in = -1;
static int hf_outcome = -1;
static int hf_ended_in = -1;

static const value_string outcomes[] = { { KAFKA_ABORTED, "Aborted" }, { KAFKA_COMMITTED, "Committed" }, { 0, NULL } };

static hf_register_info fields[] = {
    { &hf_produced_in,
      { "Produced in", "kafka.record_batch.produced_in", FT_FRAMENUM, BASE_NONE, NULL, 0,
        "Frame of the Produce request that wrote this batch", HFILL } },
    { &hf_since_produce,
      { "Time since Produce", "kafka.record_batch.time_since_produce", FT_RELATIVE_TIME, BASE_NONE, NULL, 0,
        "Time from the Produce request to this delivery of the batch", HFILL } },
    { &hf_fetched_in,
      { "Fetched in", "kafka.record_batch.fetched_in", FT_FRAMENUM, BASE_NONE, NULL, 0,
        "Frame of a response that delivers this batch to a consumer or follower", HFILL } },
    { &hf_outcome,
      { "Transaction outcome", "kafka.record_batch.outcome", FT_UINT8, BASE_NONE, VALS(outcomes), 0,
        "How the transaction of this batch ended", HFILL } },
    { &hf_ended_in,
      { "EndTxn in", "kafka.record_batch.end_txn_in", FT_FRAMENUM, BASE_NONE, NULL, 0,
        "Frame of the EndTxn request for the transaction of this batch", HFILL } },
};

/* ----------------------------------------------------------------------------------------------------------- events */

static uint32_t
name_hash_of(const kafka_topic_row *topic)
{
    if (topic->name_hash == 0)
        ((kafka_topic_row *)topic)->name_hash = kafka_hash_name(topic->name);
    return topic->name_hash;
}

/* `row` may be NULL. */
static kafka_batch_event
event_of(const kafka_dissection *m, kafka_batch_event_kind kind, const kafka_partition_row *row)
{
    const kafka_connection *connection = kafka_connection_of(m->conversation);
    const packet_info *pinfo = m->reader.pinfo;
    bool is_answer = kind == KAFKA_BATCH_ANSWERED || kind == KAFKA_END_CONFIRMED;
    kafka_batch_event event = {
        .kind = (uint8_t)kind,
        .broker = connection->broker ? kafka_broker_of(connection) : NULL,
        .endpoint = add_address_to_hash(connection->from_broker->source_port, &connection->from_broker->source),
        .source = m->is_request ? kafka_hash_name(kafka_string_in(&m->builder.summary, KAFKA_TRANSACTIONAL_ID))
                                : connection->id,
        .frame = is_answer ? m->exchange->request_frame : pinfo->num,
        .ordinal = is_answer ? m->exchange->request_ordinal : m->ordinal,
        .last_gap = MAX(connection->last_gap, connection->from_client->faults.missing.last_frame),
        .repeat = kafka_arrival_of(pinfo).repeat,
        .ns = kafka_nanoseconds(is_answer ? &m->exchange->request_time : &pinfo->abs_ts),
    };

    if (!row)
        return event;
    event.partition = row->partition;
    if (row->topic->id)
        memcpy(event.topic_id, row->topic->id, GUID_LEN);
    else
        event.topic_name = name_hash_of(row->topic);
    return event;
}

/* The type in the key of the only record of a control batch. */
static kafka_transaction_outcome
outcome_in_marker(const kafka_reader *r, const kafka_batch_header *header)
{
    uint32_t at = header->offset + kafka_batch_header_length(header->magic);
    uint32_t end = MIN(header->offset + header->length, r->captured);

    /* Length, attributes, timestamp delta, offset delta and key length each end with a byte below 0x80. */
    for (unsigned passed = 0; passed < 5 && at < end; at++)
        passed += r->data[at] < 0x80;
    if (header->is_compressed || kafka_headers_only || at + 4 > end)
        return KAFKA_OUTCOME_UNKNOWN;

    uint16_t type = pntoh16(r->data + at + 2);
    return type == 0 ? KAFKA_ABORTED : type == 1 ? KAFKA_COMMITTED : KAFKA_OUTCOME_UNKNOWN;
}

static void
describe_batch(kafka_batch_event *event, const kafka_reader *r, const kafka_batch_header *header)
{
    kafka_producer producer = header->producer;
    uint64_t hash = kafka_mix(0, (uint32_t)event->partition);

    event->at = header->offset;
    event->crc = header->crc;
    event->producer_id = producer.id;
    event->producer_epoch = producer.epoch;
    if (header->magic != KAFKA_BATCH_FORMAT) {
        event->fingerprint = kafka_mix(kafka_mix(hash, event->crc), header->length);
        return;
    }

    event->offset_span = (uint32_t)header->last_offset_delta;
    hash = kafka_mix(kafka_mix(hash, (uint64_t)header->first_timestamp), event->offset_span);
    hash = kafka_mix(kafka_mix(hash, (uint64_t)producer.id), (uint16_t)producer.epoch);
    event->fingerprint = kafka_mix(hash, (uint32_t)producer.sequence);
    hash = kafka_mix(kafka_mix(0, header->attributes), (uint64_t)header->max_timestamp);
    event->rewritable = (uint32_t)kafka_mix(hash, (uint64_t)header->records);
    event->is_transactional = (header->attributes & KAFKA_BATCH_IS_TRANSACTIONAL) != 0;
    if (header->is_control && event->kind == KAFKA_BATCH_FETCHED) {
        event->kind = KAFKA_MARKER_FETCHED;
        event->outcome = (uint8_t)outcome_in_marker(r, header);
    }
}

static void
add_batches(void *context, const kafka_reader *r, uint32_t offset, uint32_t length)
{
    kafka_dissection *m = context;

    if (PINFO_FD_VISITED(r->pinfo) || !m->builder.partition || !kafka_is_credible(&m->builder, &m->reader))
        return;

    kafka_batch_event common =
        event_of(m, m->is_request ? KAFKA_BATCH_PRODUCED : KAFKA_BATCH_FETCHED, m->builder.partition);
    kafka_aborted_walk aborted = { .pool = r->pinfo->pool, .row = m->is_request ? NULL : m->builder.partition };
    /* With read_committed, a broker delivers no open transaction. */
    bool are_ended = m->exchange->is_read_committed && !m->exchange->is_of_follower;
    uint32_t end = offset + length;
    int64_t position = 0;
    kafka_batch_header header;
    while (kafka_next_batch(r, &offset, end, &header)) {
        kafka_batch_event event = common;
        /* A compressed message of formats 0 and 1 has the offset of its last record, and does not tell their number. */
        position = header.records < 0 ? KAFKA_ABSENT : position;
        event.offset = m->is_request ? position : header.base_offset;
        position += position >= 0 ? header.records : 0;
        describe_batch(&event, r, &header);
        if (kafka_pass_batch(&aborted, &header))
            event.outcome = KAFKA_ABORTED;
        else if (are_ended && event.is_transactional && event.kind == KAFKA_BATCH_FETCHED)
            event.outcome = KAFKA_COMMITTED;
        kafka_add_batch_event(&event);
    }
}

static void
add_end(const kafka_dissection *m)
{
    const kafka_message_summary *message = &m->builder.summary;
    kafka_batch_event event = event_of(m, m->is_request ? KAFKA_END_REQUESTED : KAFKA_END_CONFIRMED, NULL);

    event.producer_id = kafka_number_in(message, KAFKA_PRODUCER_ID, KAFKA_ABSENT);
    event.producer_epoch = (int16_t)kafka_number_in(message, KAFKA_PRODUCER_EPOCH, KAFKA_ABSENT);
    event.outcome = kafka_number_in(message, KAFKA_TRANSACTION_RESULT, 0) ? KAFKA_COMMITTED : KAFKA_ABORTED;
    if (!message->is_partial && !message->errors)
        kafka_add_batch_event(&event);
}

bool
kafka_delimits_transaction(const kafka_dissection *m)
{
    return m->exchange->api_key == KAFKA_API_END_TXN ||
           (m->exchange->api_key == KAFKA_API_ADD_PARTITIONS_TO_TXN && m->is_request &&
            m->exchange->api_version < FIRST_BROKER_VERSION);
}

static void
add_partitions(const kafka_dissection *m)
{
    for (const kafka_partition_row *row = m->builder.summary.partitions; row; row = row->next) {
        kafka_batch_event event = event_of(m, KAFKA_PARTITION_ADDED, row);
        event.producer_id = kafka_number_in(&m->builder.summary, KAFKA_PRODUCER_ID, KAFKA_ABSENT);
        kafka_add_batch_event(&event);
    }
}

void
kafka_end_batch_links(const kafka_dissection *m)
{
    const kafka_message_summary *message = &m->builder.summary;

    if (m->exchange->api_key == KAFKA_API_END_TXN)
        add_end(m);
    else if (kafka_delimits_transaction(m))
        add_partitions(m);
    if (m->is_request || !message->api->request->has_records)
        return;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        kafka_batch_event event = event_of(m, KAFKA_BATCH_ANSWERED, row);
        event.offset = row->offset;
        event.error = row->error;
        kafka_add_batch_event(&event);
    }
}

/* ------------------------------------------------------------------------------------------------------------ items */

static proto_item *
show_number(proto_tree *tree, int hf, tvbuff_t *tvb, uint32_t at, uint32_t number)
{
    proto_item *item =
        number != 0 && kafka_wants_detail(tree, hf) ? proto_tree_add_uint(tree, hf, tvb, (int)at, 0, number) : NULL;

    proto_item_set_generated(item);
    return item;
}

static bool
show_history(void *context, proto_tree *tree, uint32_t at)
{
    const kafka_dissection *m = context;
    const packet_info *pinfo = m->reader.pinfo;
    tvbuff_t *tvb = m->reader.tvb;

    if (!kafka_wants(m, KAFKA_FOR_BATCH_LINKS))
        return false;

    kafka_batch_history history = kafka_history_of_batch(pinfo->pool, pinfo->num, m->ordinal, at);
    show_number(tree, hf_produced_in, tvb, at, history.produced_in);
    if (history.produced_in != 0 && kafka_wants_detail(tree, hf_since_produce)) {
        nstime_t since, produced = kafka_nstime(history.produced_ns);
        nstime_delta(&since, &pinfo->abs_ts, &produced);
        proto_item_set_generated(proto_tree_add_time(tree, hf_since_produce, tvb, (int)at, 0, &since));
    }

    unsigned count = history.fetched_in ? wmem_array_get_count(history.fetched_in) : 0;
    for (unsigned i = 0; i < MIN(count, MAX_LINKS); i++) {
        proto_item *item =
            show_number(tree, hf_fetched_in, tvb, at, *(uint32_t *)wmem_array_index(history.fetched_in, i));
        if (i == MAX_LINKS - 1 && count > MAX_LINKS)
            proto_item_append_text(item, " (and in %u later frames)", count - MAX_LINKS);
    }
    show_number(tree, hf_outcome, tvb, at, history.outcome);
    show_number(tree, hf_ended_in, tvb, at, history.ended_in);
    return history.outcome == KAFKA_ABORTED;
}

bool
kafka_batch_links_are_referenced(const proto_tree *tree)
{
    for (unsigned i = 0; tree && i < array_length(fields); i++)
        if (kafka_is_referenced(tree, *fields[i].p_id))
            return true;
    return kafka_is_referenced(tree, hf_kafka_record_aborted);
}

void
kafka_begin_batch_links(kafka_dissection *m)
{
    m->observer = (kafka_batch_observer){ add_batches, show_history, m };
    m->reader.observer = &m->observer;
}

void
kafka_register_batch_links(void)
{
    kafka_adopt_fields(proto_kafka_batches, fields, array_length(fields));
    kafka_register_batch_index();
}
