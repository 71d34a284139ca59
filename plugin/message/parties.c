/* parties.c
 * Who a request is from or about, also for its response: client, group, transaction, producer
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "parties.h"

#include <epan/to_str.h>

#include "cluster/connections.h"
#include "frame_parties.h"
#include "types/text.h"
#include "wireshark/builtin.h"
#include "wireshark/passes.h"
#include "wireshark/referenced.h"
#include "wireshark/registrar.h"

static int hf_broker = -1;
static int hf_client_id = -1;
static int hf_group_id = -1;
static int hf_transactional_id = -1;
static int hf_producer_id = -1;

static hf_register_info fields[] = {
    { &hf_broker,
      { "Broker", "kafka.broker", FT_STRING, BASE_NONE, NULL, 0,
        "IP address and port of the broker's side of the connection", HFILL } },
    { &hf_client_id,
      { "Client ID", "kafka.exchange.client_id", FT_STRING, BASE_NONE, NULL, 0,
        "Client ID of the request, also in its response", HFILL } },
    { &hf_group_id,
      { "Group", "kafka.exchange.group_id", FT_STRING, BASE_NONE, NULL, 0,
        "Group that the request or its response is about", HFILL } },
    { &hf_transactional_id,
      { "Transactional ID", "kafka.exchange.transactional_id", FT_STRING, BASE_NONE, NULL, 0,
        "Transactional ID that the request or its response is about", HFILL } },
    { &hf_producer_id,
      { "Producer ID", "kafka.exchange.producer_id", FT_INT64, BASE_DEC, NULL, 0,
        "Producer ID that the request or its response is about", HFILL } },
};

/* The text in file scope; `last` is the one that the connection had before, and most often has again. */
static const char *
keep(wmem_allocator_t *pool, kafka_span text, const char *last)
{
    if (text.length == 0 || text.length > KAFKA_LONGEST_NAME)
        return NULL;
    return last && kafka_spans_equal(text, kafka_span_from(last)) ? last : kafka_keep_text(kafka_span_text(pool, text));
}

static void
set_producer(kafka_parties *parties, int64_t id)
{
    if (id >= 0 && !parties->has_producer) {
        parties->has_producer = true;
        parties->producer_id = id;
    }
}

static void
add_field(kafka_parties *parties, kafka_exchange *exchange, const kafka_message_summary *message,
          const kafka_field *field, wmem_allocator_t *pool)
{
    kafka_conversation *conversation = message->conversation;
    const kafka_parties *last = conversation->parties;

    switch (field->role) {
    case KAFKA_CLIENT_ID:
        if (field->is_forwarded || field->value.length < 0)
            break;
        conversation->client_id =
            field->value.length == 0 ? "" : keep(pool, kafka_span_of(message, field), conversation->client_id);
        conversation->client_id_frame = message->last_segment.frame;
        break;
    case KAFKA_GROUP_ID:
        exchange->has_party_in_entry |= field->entry != 0 && message->is_request;
        if (!parties->group_id)
            parties->group_id = keep(pool, kafka_span_of(message, field), last ? last->group_id : NULL);
        break;
    case KAFKA_TRANSACTIONAL_ID:
        exchange->has_party_in_entry |= field->entry != 0 && message->is_request;
        if (!parties->transactional_id)
            parties->transactional_id = keep(pool, kafka_span_of(message, field), last ? last->transactional_id : NULL);
        break;
    case KAFKA_PRODUCER_ID:
        set_producer(parties, field->value.number);
        break;
    default:
        break;
    }
}

static bool
are_equal(const kafka_parties *a, const kafka_parties *b)
{
    return a->client_id == b->client_id && a->group_id == b->group_id && a->transactional_id == b->transactional_id &&
           a->has_producer == b->has_producer && a->producer_id == b->producer_id;
}

/* The same parties exist once. */
static const kafka_parties *
keep_parties(const kafka_parties *parties)
{
    static kafka_table names = KAFKA_TABLE_OF(bool, "clients", .lifetime = KAFKA_LASTING);
    static kafka_table all = KAFKA_TABLE_OF(kafka_parties, "producers", .lifetime = KAFKA_LASTING);
    const void *who = kafka_table_get(&names, (kafka_key){ parties->client_id, parties->group_id, 0 });
    kafka_parties *kept = (kafka_parties *)kafka_table_get(
        &all, (kafka_key){ who, parties->transactional_id, parties->has_producer ? parties->producer_id : -1 });

    *kept = *parties;
    return kept;
}

void
kafka_keep_parties(kafka_exchange *exchange, const kafka_message_summary *message, wmem_allocator_t *pool)
{
    kafka_conversation *conversation = message->conversation;
    kafka_parties all = *kafka_parties_of(exchange);

    for (const kafka_field *field = message->fields; field; field = field->next)
        add_field(&all, exchange, message, field, pool);
    if (message->is_request) {
        all.client_id = conversation->client_id;
        for (const kafka_partition_row *row = message->partitions; row && row->has_records_field; row = row->next)
            if (row->records)
                set_producer(&all, row->records->producer.id);
    }
    if (are_equal(&all, kafka_parties_of(exchange)))
        return;
    if (!conversation->parties || !are_equal(&all, conversation->parties))
        conversation->parties = keep_parties(&all);
    exchange->parties = conversation->parties;
}

void
kafka_supply_client_id(kafka_exchange *exchange, const char *client_id)
{
    kafka_parties all = *kafka_parties_of(exchange);

    if (all.client_id || !client_id)
        return;
    all.client_id = client_id;
    /* The frame may have been visited, and then it must add no entry to a table. A single pass visits none. */
    exchange->parties = kafka_is_only_pass ? keep_parties(&all) : wmem_memdup(wmem_file_scope(), &all, sizeof all);
}

void
kafka_keep_software(const kafka_message_summary *message, wmem_allocator_t *pool)
{
    kafka_span name = kafka_string_in(message, KAFKA_CLIENT_SOFTWARE_NAME);
    kafka_span version = kafka_string_in(message, KAFKA_CLIENT_SOFTWARE_VERSION);

    if (name.length > 0 && version.length > 0)
        message->conversation->software =
            kafka_keep_text(wmem_strconcat(pool, kafka_span_label(pool, name, KAFKA_LONGEST_TOPIC), " ",
                                           kafka_span_label(pool, version, KAFKA_LONGEST_TOPIC), NULL));
}

static void
show_text(proto_tree *tree, int hf, tvbuff_t *tvb, const char *text)
{
    if (text && kafka_wants_hidden(tree, hf))
        proto_item_set_hidden(proto_tree_add_string(tree, hf, tvb, 0, 0, text));
}

static const char *
broker_label(wmem_allocator_t *pool, const kafka_conversation *conversation)
{
    const kafka_connection *connection = kafka_connection_of(conversation);

    if (connection->broker)
        return connection->broker->label;
    return kafka_label_broker_of(pool, connection);
}

void
kafka_show_parties(proto_tree *tree, tvbuff_t *tvb, const kafka_message_summary *message)
{
    if (!kafka_wants_hidden(tree, proto_kafka))
        return;
    if (kafka_wants_hidden(tree, hf_broker))
        show_text(tree, hf_broker, tvb, broker_label(PTREE_DATA(tree)->pinfo->pool, message->conversation));
    if (!message->exchange)
        return;

    const kafka_parties *parties = kafka_parties_of(message->exchange);
    show_text(tree, hf_client_id, tvb, parties->client_id);
    if (parties->client_id && *parties->client_id && kafka_is_named(hf_kafka_frame_client))
        show_text(tree, hf_kafka_frame_client, tvb, parties->client_id);
    show_text(tree, hf_group_id, tvb, parties->group_id);
    show_text(tree, hf_transactional_id, tvb, parties->transactional_id);
    if (parties->has_producer && kafka_wants_hidden(tree, hf_producer_id))
        proto_item_set_hidden(proto_tree_add_int64(tree, hf_producer_id, tvb, 0, 0, parties->producer_id));
}

void
kafka_register_parties(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
}
