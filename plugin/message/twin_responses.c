/* twin_responses.c
 * Whether the responses to a request and its twin can have come from one broker
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "twin_responses.h"

#include "conversation/apis.h"
#include "conversation/connection_table.h"

static uint64_t
mix(uint64_t value)
{
    value *= UINT64_C(0x9e3779b97f4a7c15);
    return value ^ value >> 32;
}

/* A proxy may rename topics, reorder partitions and advertise other addresses, so the hash depends on none of these. */
static uint64_t
origin_of(const kafka_message_summary *response)
{
    uint64_t hash = 0;

    if (!response->api || response->is_partial)
        return 0;
    if (!response->api->request->has_records) {
        kafka_span cluster = kafka_string_in(response, KAFKA_CLUSTER_ID);
        for (uint32_t i = 0; i < cluster.length; i++)
            hash = mix(hash + (uint8_t)cluster.bytes[i]);
        return hash;
    }
    for (const kafka_partition_row *row = response->partitions; row; row = row->next) {
        if (row->error != 0 || row->offset < 0)
            return 0;
        hash += mix(mix((uint64_t)row->offset + 1) + (uint32_t)row->partition);
    }
    return hash;
}

static bool
is_awaited(const kafka_twin_exchange *exchange)
{
    const kafka_connection *connection = kafka_connection_with_id(exchange->connection);

    return connection && !connection->has_ended && connection->conversation.answered < exchange->number;
}

bool
kafka_awaits_twin_response(const kafka_twin_responses *pair)
{
    return pair->earlier.connection != 0 && (is_awaited(&pair->earlier) || is_awaited(&pair->later));
}

kafka_twin_difference
kafka_add_twin_response(kafka_twin_responses *pair, const kafka_message_summary *response)
{
    uint64_t connection = kafka_connection_of(response->conversation)->id;
    kafka_twin_exchange *earlier = &pair->earlier, *later = &pair->later;
    kafka_twin_exchange *own = earlier->connection == connection ? earlier : later;

    if (own->connection != connection || !response->exchange || response->exchange->number != own->number)
        return KAFKA_NO_DIFFERENCE;
    own->origin = origin_of(response);
    own->is_answered = true;
    own->has_error = response->errors != NULL;

    if (earlier->origin != 0 && later->origin != 0 && earlier->origin != later->origin)
        return KAFKA_OTHER_ORIGIN;
    if (later->has_error && earlier->is_answered && !earlier->has_error)
        return KAFKA_ONLY_LATER_FAILED;
    return KAFKA_NO_DIFFERENCE;
}
