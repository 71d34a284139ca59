/* recent_requests.h
 * Finds the request on another connection that a request repeats
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LEGS_RECENT_REQUESTS_H
#define KAFKA_LEGS_RECENT_REQUESTS_H

#include "conversation/connection.h"
#include "summary/message_summary.h"

/*
 * The twin of a request is a like one on a connection with other endpoints, sent at most a second earlier and not yet
 * answered. If the connections are evidently those of a gateway, the twin may be minutes old, and its connection may be
 * closed. One client's connections to brokers that are known to be in different clusters have no twins.
 */

/** The less alike two requests are, the more their endpoints must look like those of a gateway. */
typedef enum {
    KAFKA_REWRITTEN,  /* They have the same first batch for the same partition, but another topic, for example. */
    KAFKA_RENUMBERED, /* They differ in their correlation IDs. */
    KAFKA_IDENTICAL
} kafka_likeness;

/** What is known of a request and its twin. */
typedef struct {
    kafka_connection *first; /* of the twin; NULL: there is none */
    unsigned number;         /* of the twin in its connection */
    unsigned own_number;
    int32_t correlation_id; /* of the twin */
    int16_t api_key;
    kafka_likeness likeness;
    bool is_token; /* of SASL, without a Kafka header */
    bool has_same_sequence;
    bool is_passed_on; /* They are identical and meant for one broker, but differ in their clients and their servers. */
    bool is_ambiguous; /* see kafka_twins */
} kafka_repetition;

/** The first batches of a request; NULL if it has no records. */
const kafka_record_counts *kafka_first_records(const kafka_message_summary *message);

/** Is it about records or a group? A client sends some other requests to all brokers, such as ListGroups. */
bool kafka_is_for_one_broker(const kafka_message_summary *message);

/** Has NAT only translated the packets of the twin? */
static inline bool
kafka_is_translated(const kafka_repetition *found, const kafka_connection *second)
{
    return found->has_same_sequence && found->first->from_client->source_port == second->from_client->source_port;
}

/**
 * Looks for the twin of a request of which at least the correlation ID is captured, and remembers the request. The
 * caller has set `own_number` and `is_token`. `sequence` is that of kafka_transport. Returns false if there is no twin.
 */
bool kafka_find_twin(const kafka_reader *r, const kafka_message_summary *message, uint32_t sequence,
                     kafka_repetition *found);

/** To be called when a capture is closed. */
void kafka_forget_requests(void);

#endif
