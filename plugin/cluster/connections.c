/* connections.c
 * A connection between a client and a broker: its TCP state and its outstanding requests
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "connections.h"

#include "conversation/connection_table.h"
#include "conversation/gaps.h"
#include "messages.h"

#define MAX_TLS_CLOSE 100                /* bytes of the alerts with which a broker closes a TLS connection */
#define MAX_REJECTION (5 * KAFKA_SECOND) /* a broker rejects a request at once, even under load */

kafka_learned *
kafka_new_learned(const kafka_exchange *exchange, unsigned topic_count)
{
    kafka_learned *learned = wmem_alloc0(wmem_file_scope(), sizeof *learned + topic_count * sizeof(int64_t));

    learned->commit_lag = KAFKA_ABSENT;
    learned->topic_count = topic_count;
    return ((kafka_exchange *)exchange)->learned = learned;
}

const kafka_connection *
kafka_open_connection(kafka_connection_ref ref)
{
    const kafka_connection *connection = kafka_connection_with_id(ref.id);

    return connection && connection->closed_by == KAFKA_NOBODY && !connection->is_concluded ? connection : NULL;
}

bool
kafka_has_gap_after(kafka_connection_ref ref, uint32_t frame)
{
    const kafka_connection *connection = kafka_connection_with_id(ref.id);

    if (ref.id == 0)
        return false;
    return (connection ? connection->last_gap : ref.client->last_gap) > frame ||
           kafka_part_ends_between(frame, kafka_now.frame);
}

kafka_losses
kafka_losses_at(kafka_connection_ref ref)
{
    if (ref.id == 0)
        return (kafka_losses){ 0 };

    const kafka_connection *connection = kafka_connection_with_id(ref.id);
    return connection ? kafka_losses_of(connection) : ref.client->losses;
}

void
kafka_update_connection(kafka_direction *direction, const kafka_tcp_segment *segment, uint32_t new_bytes)
{
    kafka_connection *connection = direction->connection;

    if (kafka_is_from_client(direction) && segment->flags & TH_SYN)
        connection->broker->last_dialed = connection->dialed->last_dialed = kafka_now.frame;
    else if (!kafka_is_from_client(direction) && (new_bytes > 0 || segment->flags & TH_SYN))
        connection->broker->last_active = connection->dialed->last_active = kafka_now.frame;
    if (connection->last_response.frame == kafka_now.frame || !connection->outstanding)
        connection->explained_bytes = kafka_bytes_sent(connection->from_broker);
}

/* --------------------------------------------------------------------------------------------------------- requests */

bool
kafka_waits_for_group(const kafka_exchange *exchange)
{
    return exchange->api_key == KAFKA_API_JOIN_GROUP || exchange->api_key == KAFKA_API_SYNC_GROUP;
}

/* A Fetch waits for records, a JoinGroup for the other members, a SyncGroup for the group leader. */
int32_t
kafka_allowed_wait(const kafka_message_summary *message)
{
    int64_t wait = 0;

    switch (message->exchange->api_key) {
    case KAFKA_API_SYNC_GROUP:
        return KAFKA_ABSENT;
    case KAFKA_API_JOIN_GROUP:
        if (message->is_partial)
            return KAFKA_ABSENT;
        wait = MAX(kafka_number_in(message, KAFKA_SESSION_TIMEOUT, 0),
                   kafka_number_in(message, KAFKA_REBALANCE_TIMEOUT, 0));
        break;
    default:
        wait = kafka_number_in(message, KAFKA_MAX_WAIT_TIME, 0);
        if (wait == 0 && message->is_partial && message->api && message->api->response->has_records)
            return KAFKA_ABSENT;
        break;
    }
    return (int32_t)CLAMP(wait, 0, INT32_MAX);
}

/* The last request to end is kept until the next one does, because its response still needs its batches. */
static void
drop_oldest(kafka_connection *connection)
{
    static kafka_request *ended;
    kafka_request *oldest = connection->outstanding;

    connection->outstanding = oldest->next;
    connection->outstanding_count--;
    kafka_release_exchange(oldest->exchange);
    g_free(ended);
    ended = oldest;
}

static int
compare_partitions(const kafka_topic *a_topic, int32_t a, const kafka_topic *b_topic, int32_t b)
{
    if (a_topic != b_topic)
        return (uintptr_t)a_topic < (uintptr_t)b_topic ? -1 : 1;
    return (a > b) - (a < b);
}

static int
compare_batches(const void *first, const void *second)
{
    const kafka_sent_batch *a = first, *b = second;

    return compare_partitions(a->topic, a->partition, b->topic, b->partition);
}

static int
compare_offsets(const void *first, const void *second)
{
    const kafka_sent_offset *a = first, *b = second;

    return compare_partitions(a->topic, a->partition, b->topic, b->partition);
}

/* They follow the request in its allocation, sorted, because a response lists partitions in any order. */
static void
keep_batches(kafka_request *kept, const kafka_message_summary *message)
{
    kept->batches = (kafka_sent_batch *)(kept + 1);
    kept->has_acks_all = kafka_number_in(message, KAFKA_ACKS, -1) < 0;
    for (const kafka_partition_row *row = message->partitions; row && row->has_records_field; row = row->next) {
        const kafka_record_counts *records = row->records;
        if (records && records->count > 0 && kafka_topic_of(row->topic))
            kept->batches[kept->batch_count++] = (kafka_sent_batch){ .topic = kafka_topic_of(row->topic),
                                                                     .partition = row->partition,
                                                                     .count = (int32_t)MIN(records->count, INT32_MAX),
                                                                     .crc = records->crc,
                                                                     .bytes = records->bytes,
                                                                     .first_timestamp = records->first_timestamp,
                                                                     .max_timestamp = records->max_timestamp,
                                                                     .producer = records->producer };
    }
    if (kept->batch_count > 1)
        qsort(kept->batches, kept->batch_count, sizeof *kept->batches, compare_batches);
}

/* A topic ID may have got its name while the request was in flight. `topic` is a member of `wanted`. */
static inline const void *
find_sent(void *wanted, const kafka_topic **topic, const void *all, size_t count, size_t size, GCompareFunc compare)
{
    const void *found = count > 0 ? bsearch(wanted, all, count, size, compare) : NULL;

    if (found || count == 0 || !*topic || !(*topic)->predecessor)
        return found;
    *topic = (*topic)->predecessor;
    return bsearch(wanted, all, count, size, compare);
}

const kafka_sent_batch *
kafka_batch_in(const kafka_request *request, const kafka_partition_row *row)
{
    kafka_sent_batch wanted = { .topic = kafka_topic_of(row->topic), .partition = row->partition };

    return find_sent(&wanted, &wanted.topic, request->batches, request->batch_count, sizeof wanted, compare_batches);
}

/* Likewise. Several commits of a partition may be in flight, and a response does not repeat the offsets. */
static void
keep_offsets(kafka_request *kept, const kafka_message_summary *message)
{
    kept->offsets = (kafka_sent_offset *)(kept + 1);
    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        if (row->offset >= 0)
            kept->offsets[kept->offset_count++] =
                (kafka_sent_offset){ kafka_topic_of(row->topic), row->partition, row->offset };
    qsort(kept->offsets, kept->offset_count, sizeof *kept->offsets, compare_offsets);
}

int64_t
kafka_offset_in(const kafka_request *request, const kafka_partition_row *row)
{
    kafka_sent_offset wanted = { kafka_topic_of(row->topic), row->partition, 0 };
    const kafka_sent_offset *sent =
        find_sent(&wanted, &wanted.topic, request->offsets, request->offset_count, sizeof wanted, compare_offsets);

    return sent ? sent->offset : KAFKA_ABSENT;
}

static void
read_membership(kafka_request *request, const kafka_message_summary *message)
{
    kafka_span instance = kafka_string_in(message, KAFKA_GROUP_INSTANCE_ID);

    request->is_static_member = instance.length > 0;
    request->member = kafka_keep_name(instance.length > 0 ? instance : kafka_string_in(message, KAFKA_MEMBER_ID));
    request->generation =
        (int32_t)kafka_number_in(message, KAFKA_GENERATION_ID, kafka_number_in(message, KAFKA_MEMBER_EPOCH, 0));
    request->session_timeout_ms = (int32_t)kafka_number_in(message, KAFKA_SESSION_TIMEOUT, 0);
}

/* From ApiVersions v5 on, a client names the node that it expects (KIP-1242). */
static void
read_expected_node(kafka_connection *connection, const kafka_message_summary *message)
{
    int64_t id = kafka_number_in(message, KAFKA_BROKER_ID, KAFKA_ABSENT);
    kafka_broker *advertised =
        id >= 0 ? kafka_node_in(kafka_cluster_of(connection->broker), (int32_t)id)->advertised : NULL;

    if (advertised && !connection->dialed->is_advertised)
        kafka_set_dialed(connection, advertised);
}

/* A Fetch without a session has the same epoch as one that ends its session. Forgotten topics come last. */
static bool
only_closes_session(const kafka_message_summary *request)
{
    if (request->exchange->api_key == KAFKA_API_SHARE_FETCH)
        return kafka_number_in(request, KAFKA_SHARE_SESSION_EPOCH, 0) < 0;
    return request->exchange->api_key == KAFKA_API_FETCH && !request->is_partial &&
           (!request->topics || request->topics->is_forgotten) &&
           kafka_number_in(request, KAFKA_FETCH_SESSION_EPOCH, 0) < 0;
}

void
kafka_add_request(kafka_connection *connection, const kafka_message_summary *message, kafka_request *request)
{
    const kafka_parties *parties = kafka_parties_of(message->exchange);
    size_t rows = 0, offsets = 0;

    connection->requests++;
    if (parties->client_id && parties->client_id != connection->client_id) {
        connection->client = kafka_client_of(connection->host, parties->client_id);
        connection->client_id = parties->client_id;
    }
    *request = (kafka_request){
        .exchange = message->exchange,
        .began = message->first_segment,
        .sent = message->last_segment,
        .size = message->size,
        .wait_ms = kafka_allowed_wait(message),
        .is_misread = message->mistake != NULL,
        .only_closes = only_closes_session(message),
        .is_cut_by_close =
            message->incomplete == KAFKA_INCOMPLETE_CLOSED || message->incomplete == KAFKA_INCOMPLETE_CAPTURE_END,
    };
    for (const kafka_partition_row *row = message->partitions; row && row->has_records_field; row = row->next, rows++)
        request->records += row->records ? row->records->count : 0;
    if (message->partitions && message->partitions->has_records_field) {
        request->topic = kafka_topic_of(message->partitions->topic);
        request->partition = message->partitions->partition;
    }
    if (parties->group_id)
        read_membership(request, message);
    else if (message->exchange->api_key == KAFKA_API_API_VERSIONS)
        read_expected_node(connection, message);
    if (message->exchange->no_response && !request->is_cut_by_close)
        return;
    if (connection->outstanding_count == KAFKA_MAX_OUTSTANDING) {
        drop_oldest(connection);
        connection->untracked++;
    }

    for (const kafka_partition_row *row = message->partitions; row && parties->group_id && rows == 0; row = row->next)
        if (row->offset >= 0)
            offsets++;

    kafka_request *kept =
        g_malloc(sizeof *kept + rows * sizeof(kafka_sent_batch) + offsets * sizeof(kafka_sent_offset));
    *kept = *request;
    if (rows > 0)
        keep_batches(kept, message);
    else if (offsets > 0)
        keep_offsets(kept, message);
    kafka_hold_exchange(kept->exchange);
    if (connection->outstanding)
        connection->newest->next = kept;
    else
        connection->outstanding = kept;
    connection->newest = kept;
    connection->outstanding_count++;
}

int64_t
kafka_allowed_time(const kafka_connection *connection, const kafka_request *request)
{
    return request->wait_ms * KAFKA_MILLISECOND + MAX(connection->busy_until - request->sent.ns, 0);
}

int64_t
kafka_allowed_with_queue(const kafka_request *request, const kafka_message_summary *response)
{
    return MAX(request->allowed, request->wait_ms * KAFKA_MILLISECOND + response->times[KAFKA_QUEUE_TIME]);
}

static bool
take_oldest(kafka_connection *connection, const kafka_message_summary *response, kafka_request *request)
{
    bool follows_lost_response = connection->outstanding && connection->outstanding->exchange != response->exchange;

    while (connection->outstanding && connection->outstanding->exchange->number < response->exchange->number)
        drop_oldest(connection);
    if (!connection->outstanding || connection->outstanding->exchange != response->exchange)
        return false;
    *request = *connection->outstanding;
    if (follows_lost_response)
        request->wait_ms = KAFKA_ABSENT;
    request->allowed = kafka_allowed_time(connection, request);

    drop_oldest(connection);
    return true;
}

/* Implementations differ in the version of a rejected ApiVersions response, so there it may be another field. */
int64_t
kafka_throttle_time(const kafka_message_summary *response)
{
    if (response->is_malformed || (response->errors && response->exchange->api_key == KAFKA_API_API_VERSIONS))
        return 0;
    return MAX(kafka_number_in(response, KAFKA_THROTTLE_TIME, 0), 0) * KAFKA_MILLISECOND;
}

bool
kafka_take_request(kafka_connection *connection, const kafka_message_summary *response, kafka_request *request)
{
    int64_t throttle = kafka_throttle_time(response);
    bool is_known = take_oldest(connection, response, request);

    /* Before KIP-219, brokers delayed the response instead of muting the connection afterwards. Event Hubs does so in
     * any version, so only the delay tells. */
    if (is_known && response->last_segment.ns - MAX(request->sent.ns, connection->busy_until) >= throttle) {
        request->allowed += throttle;
        throttle = 0;
    }

    connection->responses++;
    connection->last_response = response->last_segment;
    connection->busy_until = response->last_segment.ns + throttle;
    if (response->is_partial)
        connection->last_gap = MAX(connection->last_gap, response->last_segment.frame);
    return is_known;
}

void
kafka_drop_requests(kafka_connection *connection)
{
    while (connection->outstanding)
        drop_oldest(connection);
}

const kafka_request *
kafka_unanswered_request(const kafka_connection *connection)
{
    const kafka_request *oldest = connection->outstanding;
    uint64_t unexplained = kafka_bytes_sent(connection->from_broker) - connection->explained_bytes;

    if (!oldest || connection->last_gap > MAX(oldest->began.frame, connection->last_response.frame))
        return NULL;
    if (connection->tls.is_used && connection->last_gap > connection->last_response.frame) /* decryption has stopped */
        return NULL;

    uint64_t closing_bytes = connection->tls.is_used ? MAX_TLS_CLOSE : 1; /* A FIN counts as one. */
    return unexplained <= closing_bytes ? oldest : NULL;
}

const kafka_request *
kafka_rejected_request(const kafka_connection *connection)
{
    const kafka_request *request = connection->closed_by == KAFKA_BROKER ? kafka_unanswered_request(connection) : NULL;

    if (connection->is_proxy_header_refused)
        return NULL;
    return request && request->began.frame < connection->closed.frame &&
                   connection->closed.ns - request->sent.ns <= MAX_REJECTION
               ? request
               : NULL;
}

bool
kafka_is_closed_at_token(const kafka_connection *connection)
{
    const kafka_sasl_state *sasl = &connection->conversation.sasl;
    const kafka_exchange *token = sasl->unanswered ? g_queue_peek_tail(sasl->unanswered) : NULL;

    if (!token || token->number != connection->conversation.requests || connection->closed_by != KAFKA_BROKER)
        return false;
    if (sasl->tokens > 1 && g_strcmp0(sasl->mechanism, "GSSAPI") == 0) /* the broker has accepted the ticket */
        return false;
    if (connection->is_proxy_header_refused) /* the listener has not got as far as the token */
        return false;
    if (connection->last_gap != 0 || connection->has_incomplete) /* the answer may be among the missing bytes */
        return false;
    if (connection->tls.begins_with_size && connection->tls.broker.alert.frame != 0) /* the listener expects TLS */
        return false;
    return sasl->last_raw.frame < connection->closed.frame &&
           connection->closed.ns - sasl->last_raw.ns <= MAX_REJECTION;
}
