/* search.h
 * Finds the session of a connection whose handshake is not captured, by trying all of them on one record
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_SEARCH_H
#define KAFKA_TLS_SEARCH_H

#include "opening/record.h"
#include "queue.h"
#include "sessions.h"

/*
 * Only TLS 1.3 with AES-GCM can be searched for. That costs sessions times connections, so it spends the trials of
 * trials.h. A connection gets a first search as soon as that is cheap. It gets a second one some records later, because
 * the first record may have belonged to the handshake.
 *
 * A "generation" is the keys of all sessions after one number of KeyUpdates. The second search goes on through them,
 * and pauses when the trials that are left must be kept for earlier generations of connections that are still to come.
 * When its records can wait no longer, a search that has paused gets its share of what is left.
 */

/** The state of one connection. Initially zero. */
typedef struct {
    kafka_tls_session *session; /* NULL: none has been found */
    unsigned generation;        /* the KeyUpdates that the sender of the fitting record has had */
    bool is_newer;              /* The session has become known after the first search. */
    bool has_hit_limit;         /* before it had tried the first generation */
    bool is_paused;
    bool is_of_client;      /* the record on which the last search has tried `depth` */
    unsigned rounds;        /* searches through all sessions */
    unsigned session_count; /* at the last search */
    unsigned depth;         /* generations that it has tried */
    uint64_t records;
} kafka_key_search;

/** Receives each whole record until it returns true, when it has found the session. */
bool kafka_search_with_record(kafka_key_search *search, const kafka_tls_piece *record);

/** Is the second search still to come, or has it paused? */
static inline bool
kafka_is_search_pending(const kafka_key_search *search)
{
    return search->rounds < 2 || search->is_paused;
}

typedef enum {
    KAFKA_CAN_WAIT,
    KAFKA_QUEUE_IS_FULL,
    KAFKA_CAPTURE_ENDS
} kafka_urgency;

/** Makes or resumes the second search at once, with the best of the records that have waited. */
bool kafka_finish_search(kafka_key_search *search, const kafka_tls_queue *records, kafka_urgency urgency);

/** A search that has paused will not go on. */
void kafka_end_search(kafka_key_search *search);

/**
 * Does a record of a connection on any port have a key that a search has found? A proxy that passes TLS on has the same
 * records on both legs. `tried` is the connection's own state, initially zero.
 */
bool kafka_has_found_key(const kafka_tls_piece *record, unsigned tried[static KAFKA_TRIED_RECORDS],
                         bool *is_from_client);

/** To be called when a capture is closed. */
void kafka_forget_found_keys(void);

#endif
