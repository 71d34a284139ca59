/* liveness.h
 * Whether a broker is alive, across all connections to one of its endpoints
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_LIVENESS_H
#define KAFKA_DIAGNOSIS_MODEL_LIVENESS_H

#include "cluster/connections.h"

/* Payload shows that the broker's process runs, and any segment that its host does. TLS hides neither. */

#define KAFKA_MIN_PAUSE   KAFKA_SECOND        /* of the whole capture */
#define KAFKA_MIN_SILENCE (2 * KAFKA_SECOND)  /* shorter ones are not kept */
#define KAFKA_HANDOVER    (30 * KAFKA_SECOND) /* a controlled shutdown moves leaders within this before it closes */

/** A frame on a connection. Zero: none. */
typedef struct {
    kafka_moment when;
    kafka_connection_ref connection;
} kafka_sighting;

/** A time in which an endpoint sends no payload. */
typedef struct {
    kafka_sighting began;      /* the last payload before it */
    kafka_moment ended;        /* zero: it lasts */
    int64_t last_acknowledged; /* when the host last accepted a connection or new bytes in it; 0: never */
    bool has_retransmissions;  /* in either direction: the path may be at fault */
    bool is_of_capture;        /* nothing else was captured meanwhile: the capturing host may have been paused */
} kafka_silence;

/** What all endpoints have in common. */
typedef struct {
    kafka_moment last_segment;
    int64_t last_payload;    /* of any broker */
    int64_t last_failed_syn; /* to an endpoint that had sent data */
    kafka_moment pause_began,
        pause_ended; /* the segments around the last time of KAFKA_MIN_PAUSE or more without any */
} kafka_capture_liveness;

/** It lasts as long as the capture. */
typedef struct kafka_liveness {
    kafka_capture_liveness *capture;
    kafka_sighting last_segment;
    kafka_silence current;        /* since the last payload */
    kafka_silence previous;       /* the last one of at least KAFKA_MIN_SILENCE */
    int64_t last_served;          /* a Produce or Fetch response without errors */
    int64_t last_referral;        /* a response that it is no longer the leader or coordinator */
    unsigned referrals;           /* in a row, at most KAFKA_HANDOVER apart */
    kafka_sighting storage_error; /* the last response with KAFKA_STORAGE_ERROR */
    bool is_controller;           /* a listener of the quorum */
} kafka_liveness;

static inline kafka_sighting
kafka_sighting_of(const kafka_connection *connection, kafka_moment when)
{
    return (kafka_sighting){ when, kafka_ref(connection) };
}

/** The one record of the capture. */
const kafka_capture_liveness *kafka_capture_activity(void);

/** Does the connection carry TLS of which no message was decrypted? */
static inline bool
kafka_is_opaque(const kafka_connection *connection)
{
    return connection->messages == 0 &&
           (connection->tls.is_used || connection->from_broker->content == KAFKA_CONTENT_TLS);
}

/** Has the broker last given up partitions or groups around this time, as it does before a graceful restart? */
bool kafka_was_handing_over(const kafka_broker *broker, int64_t when);

/** Applies a segment, after conversation/sequence.h has. */
void kafka_update_liveness(const kafka_direction *direction, const kafka_tcp_segment *segment, uint32_t new_bytes);

/** Applies a response, which precedes the segment that it ends in. */
void kafka_note_response(const kafka_connection *connection, const kafka_message_summary *response, bool is_of_quorum);

#endif
