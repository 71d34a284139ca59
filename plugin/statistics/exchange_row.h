/* exchange_row.h
 * What a request and its response contribute to a row of kafka,exchanges
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_EXCHANGE_ROW_H
#define KAFKA_STATISTICS_EXCHANGE_ROW_H

#include "cluster/fetch_sessions.h"

/** Sums over the partitions of a topic. */
typedef struct {
    const char *name; /* its ID if the name is unknown */
    const char *id;   /* NULL: the messages do not have it */
    int64_t records;
    int64_t bytes;
    int64_t lag; /* or KAFKA_ABSENT */
} kafka_exchange_topic;

typedef struct {
    uint32_t topic; /* index in `topics`, plus 1; 0: none */
    int32_t partition;
} kafka_exchange_partition;

/** The columns that depend only on the connection, which may end before the row is printed. */
typedef struct {
    uint32_t stream;
    const char *client, *server;
    uint32_t client_port, server_port;
} kafka_exchange_connection;

/** Numbers are KAFKA_ABSENT if they are unknown. Arrays are NULL while they are empty. */
typedef struct {
    const kafka_exchange *exchange; /* held; NULL: unknown */
    const kafka_api *api;           /* NULL: unknown */
    kafka_exchange_connection connection;
    uint64_t number; /* orders the requests of a frame that get no response */
    const char *software;
    const char *unpaired;
    GArray *topics;          /* kafka_exchange_topic, each once */
    GHashTable *topic_index; /* name -> index plus 1; NULL while there are few */
    GArray *partitions;      /* kafka_exchange_partition, with repetitions */
    GArray *errors;          /* int16_t, each once */
    unsigned last_topic;     /* index plus 1; partitions without a topic are listed under it */
    nstime_t response_time;
    uint32_t response_frame; /* 0: none */
    int32_t correlation_id;
    int64_t records, throttle_ms, request_bytes, response_bytes;
    int64_t times[KAFKA_TIME_PARTS];
    kafka_incomplete incomplete; /* of the request, or else of the response */
    bool counts_records;
    bool has_failed; /* one of its errors is not routine */
    bool is_second_leg;
    bool is_legacy;   /* Kafka 0.7 */
    bool is_selected; /* by the filter */
} kafka_exchange_row;

/** An empty row, to be freed with kafka_free_exchange_row(). */
kafka_exchange_row *kafka_new_exchange_row(const kafka_message_summary *message);

/** Adds the request or the response. */
void kafka_add_to_exchange_row(kafka_exchange_row *row, packet_info *pinfo, const kafka_message_summary *message);

void kafka_free_exchange_row(void *data);

/** The length of one of the arrays. */
static inline unsigned
kafka_array_length(const GArray *array)
{
    return array ? array->len : 0;
}

#endif
