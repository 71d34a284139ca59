/* legs.c
 * Connections that a capture has twice: before and after NAT or a proxy
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "legs.h"

#include "cluster/batch_index.h"
#include "conversation/apis.h"
#include "legs/evidence.h"
#include "legs/forwarding.h"
#include "legs/routes.h"
#include "observer/observer.h"

#define KEY_LENGTH 12 /* size, API key, version and correlation ID */

/* A sidecar has no endpoint of its own, as the client sees it. */
static const char *
gateway_between(const kafka_connection *first, const kafka_connection *second)
{
    return kafka_have_same_server(first, second) ? second->host : kafka_broker_of(first)->label;
}

static void
set_later_twins(kafka_exchange *first, kafka_twins *twins)
{
    kafka_twins **link = first->has_earlier_twin ? &first->twins->onward : &first->twins;

    twins->holders++;
    kafka_release_twins(*link);
    *link = twins;
}

static void
pair_exchanges(const kafka_dissection *m, const kafka_repetition *found, bool is_working)
{
    kafka_connection *second = kafka_connection_of(m->conversation);
    kafka_exchange *earlier =
        kafka_unanswered_exchange(&found->first->conversation, found->correlation_id, found->number);

    if (!earlier)
        return;

    kafka_twins *twins = wmem_new(wmem_file_scope(), kafka_twins);
    *twins = (kafka_twins){
        .holders = 1,
        .first.request_frame = earlier->request_frame,
        .second.request_frame = m->exchange->request_frame,
        .first_id = found->first->id,
        .second_id = second->id,
        .second_leg = second,
        .server = kafka_broker_of(second),
        .gateway = kafka_is_translated(found, second) ? NULL : gateway_between(found->first, second),
        .first_correlation_id = found->correlation_id,
        .first_number = found->number,
        .is_working = is_working,
        .is_ambiguous = found->is_ambiguous,
        .is_confirmed = kafka_repeats_connection(second, m->earlier_requests),
    };
    m->exchange->twins = twins;
    m->exchange->has_earlier_twin = true;
    kafka_time_forwarding(twins, &m->builder.summary);

    /* A gateway's retry takes the place of its first attempt, but an equal client's request does not. */
    if (twins->is_confirmed || !kafka_if_paired(kafka_later_twins(earlier), true))
        set_later_twins(earlier, twins);
}

static void
compare_request(const kafka_dissection *m, uint32_t sequence)
{
    kafka_connection *connection = kafka_connection_of(m->conversation);
    kafka_repetition found = { .own_number = m->earlier_requests + 1, .is_token = kafka_has_raw_tokens(m->exchange) };

    kafka_identify_connection(connection);
    if (!kafka_find_twin(&m->reader, &m->builder.summary, sequence, &found))
        return;

    bool is_working = kafka_add_twin(connection, &m->builder.summary, &found);
    if (m->exchange && !found.is_token)
        pair_exchanges(m, &found, is_working);
}

/* A hash of the base offsets, or else of the cluster ID; 0 if there is neither. A proxy may change all other fields. */
static uint64_t
origin_of(const kafka_message_summary *response)
{
    uint64_t hash = 0;

    if (!response->api || response->is_partial)
        return 0;
    if (!response->api->request->has_records)
        return kafka_hash_name(kafka_string_in(response, KAFKA_CLUSTER_ID));
    for (const kafka_partition_row *row = response->partitions; row; row = row->next) {
        if (row->error != 0 || row->offset < 0)
            return 0;
        hash += kafka_mix(kafka_mix(0, (uint64_t)row->offset + 1), (uint32_t)row->partition);
    }
    return hash;
}

static void
add_response(kafka_twins *twins, kafka_twin *own, const kafka_dissection *m)
{
    const kafka_message_summary *response = &m->builder.summary;

    own->response_frame = m->exchange->response_frame;
    own->origin = origin_of(response);
    own->has_error = response->errors != NULL;
    if (twins->first.response_frame != 0 && twins->second.response_frame != 0 && !response->is_partial)
        kafka_compare_origins(twins);
}

static void
compare_response(const kafka_dissection *m)
{
    kafka_connection *connection = kafka_connection_of(m->conversation);
    kafka_twins *earlier = kafka_earlier_twins(m->exchange), *later = kafka_later_twins(m->exchange);

    if (earlier) {
        kafka_time_forwarding(earlier, &m->builder.summary);
        kafka_compare_order(connection, earlier, m->exchange->number);
        add_response(earlier, &earlier->second, m);
        if (kafka_repeats_connection(connection, m->earlier_requests))
            earlier->is_confirmed = true;
    }
    if (later) {
        kafka_time_delivery(later, &m->builder.summary);
        add_response(later, &later->first, m);
    }
}

void
kafka_compare_legs(const kafka_dissection *m, const kafka_transport *transport)
{
    if (m->is_request) {
        if (m->reader.captured >= KEY_LENGTH)
            compare_request(m, transport->sequence);
    } else if (kafka_has_raw_tokens(m->exchange)) {
        kafka_compare_server_token(kafka_connection_of(m->conversation));
    } else if (m->exchange && m->exchange->twins) {
        compare_response(m);
    }
}

/* Later passes judge all messages of a connection alike, by what is known at its end. */
bool
kafka_is_second_leg(const kafka_dissection *m)
{
    const kafka_connection *connection = kafka_connection_of(m->conversation);
    kafka_exchange *exchange = m->exchange;

    if (!connection->leg)
        return false;
    if (!exchange || exchange->request_frame == 0 || PINFO_FD_VISITED(m->reader.pinfo))
        return kafka_repeats_connection(connection, m->earlier_requests);
    if (m->is_request)
        exchange->is_second_leg = kafka_repeats_connection(connection, m->earlier_requests);
    return exchange->is_second_leg;
}

void
kafka_forget_legs(void)
{
    kafka_forget_requests();
    kafka_forget_routes();
}
