/* recent_requests.c
 * Finds the request on another connection that a request repeats
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "recent_requests.h"

#include "cluster/batch_index.h"
#include "cluster/brokers.h"
#include "conversation/apis.h"
#include "conversation/bootstrap.h"
#include "conversation/connection_table.h"
#include "leg.h"
#include "records/record_batch.h"
#include "routes.h"

static constexpr unsigned SLOT_BITS = 13;
static constexpr unsigned WAYS = 4;            /* requests that share a slot */
static constexpr uint32_t ID_OFFSET = 8;       /* The size, the API key and the version precede the correlation ID. */
static constexpr uint32_t HASHED_LENGTH = 256; /* of a request without records */

static constexpr int64_t MAX_DELAY = KAFKA_SECOND;
static constexpr int64_t MAX_RETRY = 4 * KAFKA_SECOND; /* HAProxy connects three more times, a second apart. */
static constexpr int64_t MAX_PAUSE = 5 * KAFKA_MINUTE; /* of a gateway */

typedef struct {
    uint64_t key;
    uint64_t connection; /* its ID; 0: none */
    int64_t timestamp;
    uint32_t wording; /* a hash of its bytes without the correlation ID */
    int32_t correlation_id;
    unsigned number; /* in its connection */
    uint32_t sequence;
} request;

typedef struct {
    request later;
    const kafka_message_summary *message;
    kafka_connection *second;
    kafka_repetition *best;
    unsigned rank; /* of the best twin so far; 0: there is none */
} search;

/*
 * A request has up to three keys, so that many equal clients do not displace each other's requests: all its bytes, its
 * content alone, and its content with its connection. A new request displaces the oldest one of its slot.
 */
static request *table;

static const kafka_partition_row *
first_row_with_records(const kafka_message_summary *message)
{
    const kafka_partition_row *row = message->api && message->api->request->has_records ? message->partitions : nullptr;

    while (row && !row->records)
        row = row->next;
    return row;
}

const kafka_record_counts *
kafka_first_records(const kafka_message_summary *message)
{
    const kafka_partition_row *row = first_row_with_records(message);

    return row ? row->records : nullptr;
}

bool
kafka_is_for_one_broker(const kafka_message_summary *message)
{
    if (!message->exchange || !message->api || kafka_is_bootstrap_api(message->exchange->api_key))
        return false;
    return message->api->request->has_records || message->api->response->has_records ||
           kafka_string_in(message, KAFKA_GROUP_ID).length > 0;
}

static uint64_t
hash_without_id(const uint8_t *bytes, uint32_t length)
{
    uint64_t hash = kafka_mix(0, pntoh64(bytes));
    uint32_t at = ID_OFFSET + sizeof(int32_t);

    for (; at + sizeof hash <= length; at += sizeof hash)
        hash = kafka_mix(hash, pntoh64(bytes + at));
    if (at < length)
        hash = kafka_mix(hash, pntoh64(bytes + length - sizeof hash) << 8 * (at + sizeof hash - length));
    return hash;
}

/* ------------------------------------------------------------------------------------------------------- candidates */

/* The model's clusters count only for one client's connections, because a proxy's address may lead to several. */
static bool
are_strangers(const kafka_connection *first, const kafka_connection *second)
{
    if (second->leg && kafka_has_partner(&second->leg->strangers, first->id))
        return true;
    return kafka_have_same_client(first, second) && !kafka_is_redirected(first) &&
           kafka_clusters_differ(kafka_broker_of(first), kafka_broker_of(second));
}

/* A client's retry also has another correlation ID, and may follow what the gateway has sent for its first attempt. */
static bool
may_be_renumbered(const kafka_connection *first, const kafka_connection *second)
{
    if (kafka_is_of_sidecar(first, second))
        return true;
    return kafka_route_of(first, second) != 0 && !kafka_is_host_between(second, first);
}

/* A gateway may have one address for its clients and another for the brokers. */
static bool
is_passed_on(const search *s, const kafka_connection *first, kafka_likeness likeness)
{
    return likeness == KAFKA_IDENTICAL && !kafka_have_same_client(first, s->second) &&
           !kafka_have_same_server(first, s->second) && !kafka_is_host_between(s->second, first) &&
           kafka_is_for_one_broker(s->message);
}

/* A gateway keeps the client ID and the wish for a response. A mirror that copies batches unchanged has its own. */
static bool
has_same_sender(const search *s, const request *earlier, kafka_connection *first)
{
    const kafka_exchange *exchange =
        kafka_unanswered_exchange(&first->conversation, earlier->correlation_id, earlier->number);
    kafka_span client_id = kafka_string_in(s->message, KAFKA_CLIENT_ID);

    if (!exchange || !s->message->exchange || exchange->no_response != s->message->exchange->no_response)
        return false;

    const char *earlier_id = kafka_parties_of(exchange)->client_id;
    return earlier_id ? kafka_spans_equal(kafka_span_from(earlier_id), client_id) : client_id.length == 0;
}

static bool
can_be_twin(const search *s, const request *earlier, kafka_connection *first, kafka_likeness likeness)
{
    const kafka_connection *second = s->second;
    bool is_partner = second->leg && second->leg->partner == first->id;
    bool is_established = is_partner && second->is_second_leg;

    if (likeness != KAFKA_IDENTICAL && (s->best->is_token || !may_be_renumbered(first, second)))
        return false;
    if (kafka_have_same_client(first, second) && kafka_have_same_server(first, second) &&
        !kafka_is_of_sidecar(first, second))
        return false;
    if (are_strangers(first, second) || (likeness == KAFKA_REWRITTEN && !has_same_sender(s, earlier, first)))
        return false;

    /* A request that hangs is no evidence for each of another client's periodic ones. */
    if (likeness != KAFKA_IDENTICAL && is_partner && !is_established && earlier->number <= second->leg->last_twin)
        return false;

    int64_t delay = s->later.timestamp - earlier->timestamp;
    bool is_telling = likeness == KAFKA_IDENTICAL || kafka_is_for_one_broker(s->message);
    bool is_gateway = is_established || kafka_is_known_route(kafka_route_of(first, second)) ||
                      (is_telling && kafka_is_host_between(first, second)) || is_passed_on(s, first, likeness);
    if (is_gateway)
        return delay >= -MAX_DELAY && delay <= MAX_PAUSE;

    /* A proxy still forwards the last requests of a client that has closed its connection. */
    if (likeness == KAFKA_REWRITTEN || (first->closed_by != KAFKA_NOBODY && !is_partner))
        return false;
    return ABS(delay) <= (second->opening->has_proxy_header && s->later.number == 1 ? MAX_RETRY : MAX_DELAY);
}

/* Of several twins, the one with the highest rank is taken. Each criterion outweighs all later ones. */
static unsigned
rank_of(const search *s, const request *earlier, const kafka_connection *first, kafka_likeness likeness)
{
    const kafka_leg *leg = s->second->leg;
    const bool criteria[] = {
        likeness != KAFKA_REWRITTEN,
        likeness == KAFKA_IDENTICAL && !(leg && leg->is_renumbered),
        !(leg && kafka_has_partner(&leg->refuted, first->id)),
        leg && leg->partner == first->id,
        !(first->leg && first->leg->repeated >= earlier->number),
        kafka_is_known_route(kafka_route_of(first, s->second)),
    };
    unsigned rank = 1;

    for (unsigned i = 0; i < array_length(criteria); i++)
        rank = rank << 1 | criteria[i];
    return rank;
}

/* A slot has the newest request first. That wins a tie, unless both are on one connection, which keeps its order. */
static void
consider(search *s, const request *earlier)
{
    kafka_connection *first = kafka_connection_with_id(earlier->connection);

    if (!first || first->conversation.answered >= earlier->number)
        return;

    kafka_likeness likeness = KAFKA_REWRITTEN;
    if (earlier->wording == s->later.wording)
        likeness = earlier->correlation_id == s->later.correlation_id ? KAFKA_IDENTICAL : KAFKA_RENUMBERED;
    if (!can_be_twin(s, earlier, first, likeness))
        return;

    kafka_repetition *best = s->best;
    unsigned rank = rank_of(s, earlier, first, likeness);
    bool is_of_same_connection = first == best->first;
    if (is_of_same_connection && earlier->number != best->number)
        best->is_ambiguous = true;
    if (rank < s->rank || (rank == s->rank && !(is_of_same_connection && earlier->number < best->number)))
        return;
    if (!is_of_same_connection)
        best->is_ambiguous = false;
    s->rank = rank;
    best->first = first;
    best->number = earlier->number;
    best->correlation_id = earlier->correlation_id;
    best->likeness = likeness;
    best->is_passed_on = is_passed_on(s, first, likeness);
    best->has_same_sequence = earlier->sequence == s->later.sequence;
}

/* -------------------------------------------------------------------------------------------------------- the table */

static request *
slot_of(uint64_t key)
{
    return &table[WAYS * (key >> (64 - SLOT_BITS))];
}

static inline void
look_up(search *s, uint64_t key)
{
    const request *slot = slot_of(key);

    for (const request *at = slot; at < slot + WAYS; at++)
        if (at->key == key && at->connection != s->later.connection)
            consider(s, at);
}

static inline void
insert(const request *added, uint64_t key)
{
    request *slot = slot_of(key);

    memmove(slot + 1, slot, (WAYS - 1) * sizeof *slot);
    *slot = *added;
    slot->key = key;
}

/* The complement keeps this key apart from the one with a correlation ID. */
static uint64_t
key_in_connection(uint64_t content, uint64_t id)
{
    return kafka_mix(content, ~id);
}

static bool
comes_from_partner(const kafka_repetition *found, const kafka_leg *leg)
{
    return found->first && leg && found->first->id == leg->partner;
}

bool
kafka_find_twin(const kafka_reader *r, const kafka_message_summary *message, uint32_t sequence, kafka_repetition *found)
{
    kafka_connection *second = kafka_connection_of(message->conversation);
    const kafka_leg *leg = second->leg;

    /* A request with records is hashed up to the CRC of its first batch, which is there even if records are omitted. */
    const kafka_partition_row *row = first_row_with_records(message);
    uint32_t crc_end = row ? row->records->at + KAFKA_BATCH_CODEC_OFFSET : 0;
    bool has_crc = row && row->records->batches > 0 && crc_end <= r->captured;
    uint64_t wording = hash_without_id(r->data, has_crc ? crc_end : MIN(r->captured, HASHED_LENGTH));
    uint64_t content = wording;
    if (has_crc)
        content = kafka_mix(kafka_mix(0, pntoh64(r->data + crc_end - sizeof content)), (uint32_t)row->partition);

    uint32_t correlation_id = pntoh32(r->data + ID_OFFSET);
    uint64_t whole = kafka_mix(wording, correlation_id);
    search s = { .later = { .connection = second->id,
                            .timestamp = kafka_nanoseconds(&r->pinfo->abs_ts),
                            .wording = (uint32_t)wording,
                            .correlation_id = (int32_t)correlation_id,
                            .number = found->own_number,
                            .sequence = sequence },
                 .message = message,
                 .second = second,
                 .best = found };

    if (!table)
        table = g_new0(request, WAYS << SLOT_BITS);
    look_up(&s, whole);
    if (!comes_from_partner(found, leg) && leg && leg->partner != 0)
        look_up(&s, key_in_connection(content, leg->partner));
    if (!comes_from_partner(found, leg))
        look_up(&s, content);
    insert(&s.later, whole);
    insert(&s.later, content);
    if (leg && leg->repeater != 0)
        insert(&s.later, key_in_connection(content, second->id));
    found->api_key = (int16_t)pntoh16(r->data + KAFKA_SIZE_LENGTH);
    return found->first != nullptr;
}

void
kafka_forget_requests(void)
{
    g_clear_pointer(&table, g_free);
}
