/* clients.c
 * Who writes and reads what: the traffic of each client, by topic and direction
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "clients.h"

#include "client_deliveries.h"
#include "client_details.h"
#include "conversation/tls_coverage.h"
#include "harm.h"
#include "ledger.h"
#include "partition_counts.h"
#include "summary/acknowledgements.h"
#include "wireshark/needs.h"

#define WORD_BITS 64

typedef struct {
    kafka_usage *own; /* of the connection's client */
    const char *software;
    const char *rack;                         /* in its last Fetch request */
    uint64_t bytes;                           /* of responses before the first request */
    const kafka_client *clients[KAFKA_FLOWS]; /* the last one that has produced, and that has fetched */
} connection_state;

static kafka_table usages =
    KAFKA_TABLE_OF(kafka_usage, "topics of clients", .lifetime = KAFKA_LASTING, .is_optional = true);
static kafka_table racks =
    KAFKA_TABLE_OF(const char *, "racks", .lifetime = KAFKA_LASTING, .is_optional = true); /* by node */
static kafka_table removed = KAFKA_TABLE_OF(bool, "removed versions", .has_owners = true, .is_optional = true);
static kafka_table high_partitions =
    KAFKA_TABLE_OF(uint64_t, "partitions of clients", .has_owners = true, .is_optional = true);

/* A response whose request precedes the capture is counted before its connection is known to be a second leg. */
static void
withdraw_if_copy(void *entry)
{
    if ((*(const kafka_connection **)entry)->is_second_leg)
        ((kafka_usage *)kafka_key_of(entry)->second)->is_active = false;
}

static kafka_table early_usages = KAFKA_TABLE_OF(const kafka_connection *, "topics of clients", .has_owners = true,
                                                 .is_optional = true, .conclude = withdraw_if_copy);

static kafka_usage *
usage_of(const kafka_client *client, const kafka_topic *topic, kafka_flow flow)
{
    kafka_usage *usage = kafka_table_get(&usages, (kafka_key){ client, topic, flow });

    usage->client = client;
    usage->topic = topic;
    usage->flow = flow;
    return usage;
}

static kafka_usage *
usage_of_group(kafka_usage *ungrouped, const char *group)
{
    kafka_usage *usage = kafka_table_get(&usages, (kafka_key){ ungrouped, group, KAFKA_FETCHED });

    usage->client = ungrouped->client;
    usage->topic = ungrouped->topic;
    usage->flow = KAFKA_FETCHED;
    usage->group = group;
    usage->ungrouped = ungrouped;
    return usage;
}

/*
 * A ShareFetch names its group. A Fetch belongs to the group whose offsets its connection has resumed from, but only
 * in the topics of that group, because readers may share a connection.
 */
static kafka_usage *
usage_of_fetch(const kafka_event *event, kafka_usage *ungrouped)
{
    if (event->group) {
        kafka_usage *usage = usage_of_group(ungrouped, event->group->name);
        usage->is_share_consumer = true;
        return usage;
    }

    const char *group = kafka_bound_group(event->connection);
    kafka_usage *usage = group ? kafka_table_find(&usages, (kafka_key){ ungrouped, group, KAFKA_FETCHED }) : NULL;
    return usage ? usage : ungrouped;
}

static void
add_detail(kafka_usage *usage, kafka_detail detail, const void *value)
{
    kafka_count_detail(usage, detail, value, 0);
}

static void
add_connection(kafka_usage *usage, const kafka_connection *connection, uint64_t records)
{
    kafka_count_detail(usage, KAFKA_USED_USER, connection->conversation.sasl.user, records);
    kafka_count_detail(usage, KAFKA_USED_BROKER, kafka_broker_of(connection), records);
}

static kafka_usage *
meet(const kafka_client *client, const kafka_connection *connection)
{
    kafka_usage *own = usage_of(client, NULL, KAFKA_NO_FLOW);

    if (own->first_contact.frame == 0 || connection->first_seen.ns < own->first_contact.ns)
        own->first_contact = connection->first_seen;
    if (connection->opened.frame == 0)
        own->is_older = true;

    bool has_new_data = connection->opened.frame != 0 && connection->from_client->last_data.frame != 0;
    if (has_new_data || connection->messages > 0)
        own->is_active = true;
    return own;
}

static kafka_usage *
own_usage(const kafka_event *event, const kafka_client *client)
{
    connection_state *state = event->state;

    if (!state->own || state->own->client != client)
        state->own = meet(client, event->connection);
    return state->own;
}

/* ----------------------------------------------------------------------------------------------------------- topics */

static void
add_partition(kafka_usage *usage, int32_t partition)
{
    uint64_t *word = &usage->low_partitions;

    if (partition >= WORD_BITS)
        word = kafka_table_get(&high_partitions, (kafka_key){ kafka_owner_of(usage), NULL, partition / WORD_BITS });
    if (partition >= 0)
        *word |= UINT64_C(1) << (partition % WORD_BITS);
}

static void
add_progress(kafka_usage *usage, kafka_moment now)
{
    if (usage->first_progress.frame == 0)
        usage->first_progress = now;
    usage->last_progress = now;
}

/* A compressed message of format 0 or 1 has at least one record. */
static void
add_records(kafka_usage *usage, const kafka_partition_row *row, const kafka_event *event)
{
    static const char *const idempotence[] = { "not idempotent", "idempotent" };
    const kafka_record_counts *records = row->records;
    bool is_same_message = usage->last_records.frame == event->now.frame;
    uint64_t before = kafka_records_of_usage(usage);

    usage->records += (uint64_t)(records->is_count_partial ? MAX(records->count, records->batches) : records->count);
    usage->markers += records->markers;
    usage->unacquired += (uint64_t)(records->count - records->markers - kafka_delivered_records(records));
    usage->aborted += (uint64_t)records->aborted;
    usage->bytes += records->bytes;
    if (records->batches == 0)
        return;
    usage->batches += records->batches;
    usage->codecs |= records->codecs;
    if (records->is_count_partial)
        usage->gaps |= KAFKA_GAP_CONTENT;
    if (records->producer.id >= 0)
        usage->is_idempotent = true;

    uint64_t added = kafka_records_of_usage(usage) - before;
    if (usage->flow == KAFKA_PRODUCED)
        kafka_count_detail(usage, KAFKA_USED_IDEMPOTENCE, idempotence[records->producer.id >= 0], added);
    if (added > 0) {
        usage->newest_timestamp = MAX(records->max_timestamp, is_same_message ? usage->newest_timestamp : KAFKA_ABSENT);
        usage->last_records = event->now;
    }
    /* A consumer discards a response that its connection cuts off. */
    if (usage->flow == KAFKA_FETCHED && kafka_gap_in(event->message) != KAFKA_GAP_END)
        kafka_count_delivery(event, usage, row);
}

static const char *
acks_text(int16_t acks)
{
    static const char *const valid[] = { "all", "0", "1" };
    char text[sizeof "-32768"];

    if (acks >= -1 && acks <= 1)
        return valid[acks + 1];
    snprintf(text, sizeof text, "%d", acks);
    return kafka_keep_text(text);
}

static void
add_settings(const kafka_event *event, kafka_usage *usage, uint64_t records)
{
    const kafka_message_summary *message = event->message;
    const connection_state *state = event->state;

    add_connection(usage, event->connection, records);
    kafka_count_detail(usage, KAFKA_USED_SOFTWARE, state->software, records);
    kafka_count_detail(usage, KAFKA_USED_GROUP, event->group ? event->group->name : usage->group, records);
    kafka_count_detail(usage, KAFKA_USED_TRANSACTION, kafka_parties_of(message->exchange)->transactional_id, records);
    if (usage->flow == KAFKA_FETCHED)
        kafka_count_detail(usage, KAFKA_USED_RACK, state->rack, records);
}

/* The usage without a group follows all responses, because another connection may end a refusal. */
static void
note_refusal(kafka_usage *usage, const kafka_partition_row *row)
{
    for (kafka_usage *at = usage; at; at = at->ungrouped)
        if (row->error == KAFKA_CODE_OFFSET_OUT_OF_RANGE || at->refused - 1 == row->partition)
            at->refused = row->error ? (int64_t)row->partition + 1 : 0;
}

static void
add_frame(kafka_usage *usage, uint32_t frame)
{
    if (!usage->frames)
        usage->frames = wmem_array_new(wmem_file_scope(), sizeof frame);
    wmem_array_append_one(usage->frames, frame);
}

/* Returns the number of records that it has added. */
static uint64_t
add_topic(const kafka_event *event, kafka_usage *usage, const kafka_topic_row *topic)
{
    const kafka_message_summary *message = event->message;
    uint64_t before = kafka_records_of_usage(usage);
    uint64_t batches_before = usage->batches;

    usage->is_active = true;
    if (message->exchange->is_of_follower)
        usage->is_follower = true;
    if (topic->id) {
        memcpy(usage->id, topic->id, sizeof usage->id);
        usage->has_id = true;
    }
    for (const kafka_partition_row *row = topic->partitions; row && row->topic == topic; row = row->next) {
        add_partition(usage, row->partition);
        if (row->records)
            add_records(usage, row, event);
        if (!message->is_request)
            note_refusal(usage, row);
        if (usage->flow != KAFKA_PRODUCED || message->is_request || message->is_malformed)
            continue;
        if (kafka_is_expected_error(message->exchange, row->error)) {
            add_progress(usage, event->now);
        } else if (event->request) {
            const kafka_sent_batch *rejected = kafka_batch_in(event->request, row);
            usage->unacknowledged += rejected ? (uint64_t)rejected->count : 0;
        }
    }
    if (usage->group && usage->batches > batches_before && kafka_statistic_needs(KAFKA_NEEDS_GROUP_FRAMES))
        add_frame(usage, event->now.frame);

    uint64_t added = kafka_records_of_usage(usage) - before;
    add_settings(event, usage, added);
    return added;
}

static bool
has_records(const kafka_message_summary *message)
{
    const kafka_partition_row *row = message->partitions;

    while (row && !row->records)
        row = row->next;
    return row != NULL;
}

/* The first request of a connection will show whose its earlier responses were. They have their own usage. */
static void
add_early_response(const kafka_event *event, kafka_flow flow)
{
    for (const kafka_topic_row *topic = event->message->topics; topic; topic = topic->next) {
        if (!kafka_topic_of(topic))
            continue;
        kafka_usage *usage =
            kafka_table_get(&usages, (kafka_key){ NULL, kafka_topic_of(topic), (int64_t)event->connection->id });
        usage->client = event->connection->client;
        usage->topic = kafka_topic_of(topic);
        usage->flow = flow;
        usage->gaps |= kafka_gap_in(event->message);
        add_topic(event, usage, topic);
        *(const kafka_connection **)kafka_table_get(&early_usages, (kafka_key){ &event->connection->owner, usage, 0 }) =
            event->connection;
    }
}

static void
add_traffic(const kafka_event *event, kafka_flow flow)
{
    const kafka_message_summary *message = event->message;
    const kafka_connection *connection = event->connection;
    const kafka_client *client = connection->client;
    const char *id = kafka_parties_of(message->exchange)->client_id;
    const kafka_field *acks = flow == KAFKA_PRODUCED ? kafka_find_field(message->fields, KAFKA_ACKS) : NULL;

    if (id && id != connection->client_id)
        client = kafka_client_of(client->host, id);
    if (!event->request && !has_records(message) && !connection->client->id)
        return;
    if (connection->requests == 0 && connection->opened.frame == 0) {
        add_early_response(event, flow);
        return;
    }

    kafka_usage *own = own_usage(event, client);
    ((connection_state *)event->state)->clients[flow] = client;
    own->has_flow[flow] = true;

    bool carries_records = message->is_request == (flow == KAFKA_PRODUCED);
    if (carries_records)
        own->unread[flow] |= kafka_gap_in(message);
    if (flow == KAFKA_PRODUCED && kafka_gap_in(message) != 0)
        own->has_gaps = true;
    if (message->exchange->is_of_follower)
        own->is_follower = true;
    for (const kafka_topic_row *topic = message->topics; topic; topic = topic->next) {
        if (topic->is_forgotten || !kafka_topic_of(topic))
            continue;
        kafka_usage *usage = usage_of(client, kafka_topic_of(topic), flow);
        if (flow == KAFKA_FETCHED)
            usage = usage_of_fetch(event, usage);

        uint64_t records = add_topic(event, usage, topic);
        if (acks) {
            usage->acks = (int16_t)acks->value.number;
            usage->acks_frame = event->now.frame;
            kafka_count_detail(usage, KAFKA_USED_ACKS, acks_text(usage->acks), records);
        }
    }
}

/* ---------------------------------------------------------------------------------------------------------- clients */

/* A Fetch names no group, but the offsets that its client commits or resumes from do. Tools also ask for offsets. */
static void
add_group(const kafka_event *event, kafka_usage *own)
{
    int16_t api = event->message->exchange->api_key;
    const char *group = event->group->name;
    bool commits = api == KAFKA_API_OFFSET_COMMIT;
    bool resumes = api == KAFKA_API_OFFSET_FETCH && own->client->group == group;
    bool may_resume = api == KAFKA_API_OFFSET_FETCH && own->client->has_several_groups;

    if (resumes && event->message->topics && !event->message->is_partial)
        own->has_resumed = true;
    if (commits || api == KAFKA_API_JOIN_GROUP || kafka_is_epoch_heartbeat(api) || event->request->member) {
        const char *previous = own->recent[KAFKA_USED_GROUP].kept;
        if (previous && previous != group)
            own->has_several_groups = true;
        add_detail(own, KAFKA_USED_GROUP, group);
    }
    if (api == KAFKA_API_OFFSET_FETCH) { /* a consumer that assigns partitions to itself need not commit */
        if (own->asked_group && own->asked_group != group)
            own->has_several_groups = true;
        own->asked_group = group;
    }
    if (!commits && !resumes && !may_resume)
        return;
    for (const kafka_topic_row *topic = event->message->topics; topic; topic = topic->next) {
        if (!kafka_topic_of(topic))
            continue;
        kafka_usage *ungrouped = usage_of(own->client, kafka_topic_of(topic), KAFKA_FETCHED);
        if (commits || resumes)
            add_detail(ungrouped, KAFKA_USED_GROUP, group);
        if (resumes || may_resume)
            usage_of_group(ungrouped, group); /* so that usage_of_fetch() finds it */
    }
}

static const char *
software_in(const kafka_message_summary *message)
{
    const char *name = kafka_keep_name(kafka_string_in(message, KAFKA_CLIENT_SOFTWARE_NAME));
    const char *version = kafka_keep_name(kafka_string_in(message, KAFKA_CLIENT_SOFTWARE_VERSION));
    char *both = name ? g_strjoin(" ", name, version, NULL) : NULL;
    const char *kept = both ? kafka_keep_text(both) : NULL;

    g_free(both);
    return kept;
}

static kafka_flow
flow_of(const kafka_api *api)
{
    if (!api || api->is_private)
        return KAFKA_NO_FLOW;
    if (api->request->has_records)
        return KAFKA_PRODUCED;
    return api->response && api->response->has_records ? KAFKA_FETCHED : KAFKA_NO_FLOW;
}

static void
on_request(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_exchange *exchange = message->exchange;
    connection_state *state = event->state;

    if (!kafka_statistic_needs(KAFKA_NEEDS_CLIENT_COUNTS))
        return;

    kafka_usage *own = own_usage(event, event->connection->client);
    own->all.requests++;
    if (event->connection->requests == 1)
        own->all.connections++;
    own->all.bytes += state->bytes + KAFKA_SIZE_LENGTH + (uint32_t)message->size;
    state->bytes = 0;
    if (event->connection->requests == 1)
        for (const void *at = kafka_first_owned(&early_usages, &event->connection->owner); at;
             at = kafka_next_owned(at))
            ((kafka_usage *)kafka_key_of(at)->second)->client = own->client;
    if (exchange->api_key == KAFKA_API_API_VERSIONS && !message->is_malformed && !state->software)
        state->software = software_in(message);
    add_connection(own, event->connection, 0);
    add_detail(own, KAFKA_USED_SOFTWARE, state->software);
    if (exchange->api_version >= 0 && exchange->api_version < kafka_oldest_version(exchange->api_key))
        kafka_table_add(&removed,
                        (kafka_key){ kafka_owner_of(own), NULL, exchange->api_key << 16 | exchange->api_version });

    const char *rack = message->is_malformed ? NULL : kafka_keep_name(kafka_string_in(message, KAFKA_RACK));
    add_detail(own, KAFKA_USED_RACK, rack);
    if (exchange->api_key == KAFKA_API_FETCH && !message->is_partial)
        state->rack = rack;
    if (exchange->api_key == KAFKA_API_INIT_PRODUCER_ID)
        add_detail(own, KAFKA_USED_TRANSACTION, kafka_parties_of(exchange)->transactional_id);
    if (event->group)
        add_group(event, own);
    if (flow_of(message->api))
        add_traffic(event, flow_of(message->api));
    else if (kafka_is_of_share_session(exchange)) /* Its acknowledgements need a row. */
        add_traffic(event, KAFKA_FETCHED);
}

/* The rack of a broker follows its ID. */
static void
add_racks(const kafka_event *event)
{
    const kafka_field *id = NULL;

    for (const kafka_field *field = event->message->fields; field; field = field->next) {
        if (field->role == KAFKA_BROKER_ID) {
            id = field;
        } else if (field->role == KAFKA_RACK && field->value.length > 0 && id && id->value.number >= 0) {
            const kafka_node *node = kafka_node_in(kafka_cluster_at(event->connection), (int32_t)id->value.number);
            const char **rack = (const char **)kafka_table_get(&racks, (kafka_key){ .first = node });
            *rack = kafka_keep_name(kafka_span_of(event->message, field));
        }
    }
}

static void
on_response(const kafka_event *event)
{
    connection_state *state = event->state;

    if (!kafka_statistic_needs(KAFKA_NEEDS_CLIENT_COUNTS))
        return;

    uint32_t size = KAFKA_SIZE_LENGTH + (uint32_t)event->message->size;
    if (state->own && event->connection->requests > 0)
        state->own->all.bytes += size;
    else
        state->bytes += size;
    if (event->message->exchange->no_response) /* With acks=0, the client ignores it. */
        return;
    if (flow_of(event->message->api) || event->message->exchange->api_key == KAFKA_API_METADATA)
        kafka_note_partition_counts(event);
    if (event->message->exchange->api_key == KAFKA_API_FETCH_SNAPSHOT) /* its fragments may begin within a batch */
        own_usage(event, event->connection->client)->unread[KAFKA_FETCHED] |= KAFKA_GAP_CONTENT;
    else if (flow_of(event->message->api))
        add_traffic(event, flow_of(event->message->api));
    else if (event->message->brokers && !event->message->is_malformed)
        add_racks(event);
}

/* Requests that are in flight when the capture ends do not count. */
static void
on_end(const kafka_event *event)
{
    const kafka_request *at =
        kafka_statistic_needs(KAFKA_NEEDS_CLIENT_COUNTS) ? kafka_unanswered_request(event->connection) : NULL;

    for (; at && (event->connection->closed.frame != 0 || event->now.ns - at->sent.ns > KAFKA_WAIT_PATIENCE);
         at = at->next)
        for (unsigned i = 0; i < at->batch_count; i++)
            usage_of(event->connection->client, at->batches[i].topic, KAFKA_PRODUCED)->unacknowledged +=
                (uint64_t)at->batches[i].count;
}

static void
note_gap(const kafka_event *event, kafka_flow flow, uint8_t gap)
{
    const connection_state *state = event->state; /* NULL if the connection had no event, or is closed */
    const kafka_client *client = state && state->clients[flow] ? state->clients[flow] : event->connection->client;
    kafka_usage *own = gap ? meet(client, event->connection) : NULL;

    if (!own)
        return;
    own->has_gaps = true;
    if (own->has_flow[flow])
        own->unread[flow] |= gap;
}

/* Tokens without a Kafka header raise no events, and no request follows them if they are refused. */
static void
note_login(const kafka_connection *connection)
{
    const kafka_sasl_state *sasl = &connection->conversation.sasl;

    if (sasl->tokens == 0)
        return;

    kafka_usage *own = meet(connection->client, connection);
    add_detail(own, KAFKA_USED_USER, sasl->user);
    if (sasl->refusal || kafka_is_closed_at_token(connection))
        own->all.refused_logins++;
}

static void
on_retired(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    bool is_legacy = connection->conversation.framing == KAFKA_FRAMING_LEGACY;

    if (!kafka_statistic_needs(KAFKA_NEEDS_CLIENT_COUNTS))
        return;
    if (connection->is_second_leg && connection->requests > 0) { /* it was noticed late */
        kafka_usage *own = kafka_table_find(&usages, (kafka_key){ connection->client, NULL, KAFKA_NO_FLOW });
        if (!own)
            return;
        if (own->all.connections > 0)
            own->all.connections--;
        own->is_active = own->all.connections > 0;
    }
    if (connection->is_second_leg)
        return;
    note_gap(event, KAFKA_PRODUCED, kafka_gap_between_messages(connection->from_client));
    note_gap(event, KAFKA_FETCHED, kafka_gap_between_messages(connection->from_broker));
    note_login(connection);
    if (connection->requests > 0)
        return;

    /* Without a request, it is idle, has failed, is encrypted, or speaks the protocol of Kafka 0.7. */
    kafka_usage *own = meet(connection->client, connection);
    add_connection(own, connection, 0);
    if (connection->is_established || connection->from_client->last_data.frame != 0)
        own->all.connections++;
    own->all.bytes += kafka_payload_of(connection->from_client) + kafka_payload_of(connection->from_broker);
    own->all.requests += connection->legacy_requests;
    if (is_legacy)
        own->is_legacy = true;

    bool may_hide_requests = connection->tls.has_application_data && !kafka_is_plaintext_examined(connection);
    if (is_legacy || may_hide_requests || kafka_encrypted_bytes(connection->from_client).bytes > 0)
        own->unread[KAFKA_NO_FLOW] = KAFKA_GAP_CONTENT;
    if (own->unread[KAFKA_NO_FLOW] != 0)
        own->is_active = true;
}

const kafka_analyzer kafka_clients_analyzer = {
    .roles = KAFKA_ROLES(KAFKA_CLIENT_SOFTWARE_NAME, KAFKA_CLIENT_SOFTWARE_VERSION, KAFKA_RACK, KAFKA_ACKS,
                         KAFKA_PARTITION_ROLES, KAFKA_RECORDS, KAFKA_ACQUIRED_FIRST_OFFSET, KAFKA_ACQUIRED_LAST_OFFSET,
                         KAFKA_ACQUIRED_DELIVERY_COUNT, KAFKA_ABORTED_PRODUCER_ID, KAFKA_FIRST_OFFSET),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
    .on_end = on_end,
    .on_retired = on_retired,
    .concluded = KAFKA_TABLES(&early_usages),
};

/* ---------------------------------------------------------------------------------------------------------- results */

const kafka_usage *
kafka_first_usage(void)
{
    return kafka_table_first(&usages);
}

const kafka_usage *
kafka_find_usage(const kafka_client *client, const kafka_topic *topic, kafka_flow flow)
{
    return kafka_table_find(&usages, (kafka_key){ client, topic, flow });
}

GPtrArray *
kafka_list_groups_of(const kafka_client *client)
{
    const kafka_usage *own = kafka_find_usage(client, NULL, KAFKA_NO_FLOW);

    return own ? kafka_list_details(own, KAFKA_USED_GROUP) : g_ptr_array_new();
}

static void
collect_word(uint64_t word, int64_t word_number, GHashTable *table)
{
    for (int bit = 0; bit < WORD_BITS; bit++)
        if (word >> bit & 1)
            g_hash_table_insert(table, GINT_TO_POINTER((int)word_number * WORD_BITS + bit), NULL);
}

void
kafka_collect_partitions(const kafka_usage *usage, GHashTable *table)
{
    collect_word(usage->low_partitions, 0, table);
    for (const uint64_t *word = kafka_first_owned(&high_partitions, kafka_owner_of(usage)); word;
         word = kafka_next_owned(word))
        collect_word(*word, kafka_key_of(word)->number, table);
}

void
kafka_collect_removed_versions(const kafka_usage *usage, GPtrArray *names)
{
    if (usage->is_legacy)
        g_ptr_array_add(names, g_strdup("Kafka 0.7"));
    for (const void *one = kafka_first_owned(&removed, kafka_owner_of(usage)); one; one = kafka_next_owned(one)) {
        int64_t both = kafka_key_of(one)->number;
        g_ptr_array_add(names, g_strdup_printf("%s v%d", kafka_api_name((int16_t)(both >> 16)), (uint16_t)both));
    }
}

const char *
kafka_rack_of(const kafka_broker *broker)
{
    const kafka_node *node = broker->node || !broker->alias ? broker->node : broker->alias->node;
    const char **rack = node ? (const char **)kafka_table_find(&racks, (kafka_key){ .first = node }) : NULL;

    return rack ? *rack : NULL;
}
