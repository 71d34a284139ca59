/* acknowledgements.h
 * The offsets that a member of a share group acknowledges in a request (KIP-932)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_ACKNOWLEDGEMENTS_H
#define KAFKA_SUMMARY_ACKNOWLEDGEMENTS_H

#include "message_summary.h"
#include "messages.h"

/** The summary must have these roles. */
#define KAFKA_ACKNOWLEDGEMENT_ROLES KAFKA_FIRST_OFFSET, KAFKA_ACKNOWLEDGED_LAST_OFFSET, KAFKA_ACKNOWLEDGE_TYPE

/** As in Kafka's enumeration AcknowledgeType. A gap is an offset that has no record. */
typedef enum {
    KAFKA_ACKNOWLEDGE_GAP,
    KAFKA_ACKNOWLEDGE_ACCEPT,
    KAFKA_ACKNOWLEDGE_RELEASE,
    KAFKA_ACKNOWLEDGE_REJECT,
    KAFKA_ACKNOWLEDGE_RENEW,
    KAFKA_ACKNOWLEDGE_TYPES
} kafka_acknowledge_type;

/** Can the exchange deliver records to a share consumer, or acknowledge them? `exchange` may be NULL. */
static inline bool
kafka_is_of_share_session(const kafka_exchange *exchange)
{
    return exchange && (exchange->api_key == KAFKA_API_SHARE_FETCH || exchange->api_key == KAFKA_API_SHARE_ACKNOWLEDGE);
}

/** Does this error refuse acknowledgements? A partition of a ShareFetch response has a second code for them. */
static inline bool
kafka_is_of_acknowledgement(const kafka_exchange *exchange, const kafka_error_row *error)
{
    return exchange->api_key == KAFKA_API_SHARE_ACKNOWLEDGE ||
           (exchange->api_key == KAFKA_API_SHARE_FETCH && error->secondary_hf != 0);
}

/** Consecutive offsets that are acknowledged with the same type. 0 <= first <= last. */
typedef struct {
    int64_t first, last;
    const kafka_field *type; /* its number may be no kafka_acknowledge_type */
} kafka_acknowledged;

/** The number of its offsets, limited so that sums cannot overflow. */
static inline int64_t
kafka_length_of_range(const kafka_acknowledged *range)
{
    return MIN(range->last - range->first, INT32_MAX) + 1;
}

typedef struct {
    const kafka_field *field; /* the next one to read */
    uint32_t end;             /* the byte offset at which the partition ends */
    int64_t next, last;       /* the offsets of the batch that are left; none if `next` is negative or above `last` */
    bool is_at_first_type;
    bool is_partial; /* The capture lacks the end of the message. */
} kafka_acknowledgement_walk;

static inline kafka_acknowledgement_walk
kafka_walk_acknowledgements(const kafka_message_summary *request, const kafka_partition_row *row)
{
    return (kafka_acknowledgement_walk){ .field = row->fields,
                                         .end = row->next ? row->next->at : UINT32_MAX,
                                         .next = KAFKA_ABSENT,
                                         .last = KAFKA_ABSENT,
                                         .is_partial = request->is_partial };
}

/**
 * Reads the next range of the partition, which is as long as possible. Returns false after the last one. Negative
 * offsets, and types for offsets beyond the end of their batch, are left out.
 */
bool kafka_next_acknowledged(kafka_acknowledgement_walk *walk, kafka_acknowledged *range);

#endif
