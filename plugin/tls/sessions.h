/* sessions.h
 * The sessions in the key log and in the capture file
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_SESSIONS_H
#define KAFKA_TLS_SESSIONS_H

#include <epan/packet.h>

#include "keys.h"

/** The keys of one side of a session in TLS 1.3. */
typedef struct kafka_generations kafka_generations;

/** It lasts until the capture is closed. The arrays have the broker's side first. */
typedef struct kafka_tls_session {
    uint8_t name[KAFKA_TLS_RANDOM_LENGTH]; /* the client's random, or the session ID */
    bool is_taken;                         /* A connection is known to be this session. */
    bool is_found_by_search;               /* That connection has no handshake in the capture. */
    unsigned used_generations[2];          /* by that connection, most recently */
    kafka_generations *generations[2];     /* NULL: that side has no secret of TLS 1.3 */
    kafka_tls_secret *master;              /* NULL: there is no secret of TLS 1.2 */
} kafka_tls_session;

/** First pass: is a key log set, or has the file had secrets so far? This reads neither. */
bool kafka_may_have_tls_secrets(const packet_info *pinfo);

/** The frame for which that function has first returned true. */
uint32_t kafka_first_frame_with_tls_secrets(void);

/** Does the key log have any content, or has the file had secrets so far? */
bool kafka_has_tls_secrets(void);

/** Do the secrets have a session of TLS 1.2? */
bool kafka_has_tls12_sessions(void);

/** All sessions of TLS 1.3 so far, the oldest first. */
const GPtrArray *kafka_tls13_sessions(void);

/** The sessions of TLS 1.2 that are named by a session ID, the oldest first. Java makes one up if there is a ticket. */
const GPtrArray *kafka_sessions_by_id(void);

/** Returns the session that the hellos name or that a search has found for them, or NULL if the secrets lack it so far.
 */
kafka_tls_session *kafka_session_of(const kafka_hellos *hellos);

/** Sets `key` to that of a side after so many KeyUpdates. Returns false if the session lacks that side. */
bool kafka_key_of_session(kafka_tls_session *session, bool is_from_client, unsigned updates, bool is_chacha,
                          kafka_tls_key *key);

/** The number of secrets that this function has derived from earlier ones so far. */
uint64_t kafka_derivations(void);

/** To be called when a capture is closed. */
void kafka_forget_tls_sessions(void);

#endif
