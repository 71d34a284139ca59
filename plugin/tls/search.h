/* search.h
 * Finds the session of a connection whose handshake is not captured, by trying all of them on one record
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_SEARCH_H
#define KAFKA_TLS_SEARCH_H

#include <epan/prefs.h>

#include "queue.h"
#include "sessions.h"

/*
 * Only TLS 1.3 with AES-GCM can be searched for. That costs sessions times connections, so a capture has a limit of
 * trials. A connection gets a first search as soon as that is cheap. It gets a second one some records later, because
 * the first record may have belonged to the handshake. The second search also tries the keys after KeyUpdates.
 */

/** The state of one connection. Initially zero. */
typedef struct {
    kafka_tls_session *session; /* NULL: none has been found */
    unsigned generation;        /* the KeyUpdates that the sender of the fitting record has had */
    bool is_newer;              /* The session has become known after the first search. */
    bool has_hit_limit;
    unsigned rounds;        /* searches through all sessions */
    unsigned session_count; /* at the last search */
    unsigned depth;         /* generations that it has tried */
    uint64_t records, bytes;
} kafka_key_search;

/** Receives each whole record until it returns true, when it has found the session. */
bool kafka_search_with_record(kafka_key_search *search, const kafka_tls_piece *record);

/** Is the second search still to come? */
static inline bool
kafka_is_search_pending(const kafka_key_search *search)
{
    return search->rounds < 2;
}

/** Makes the second search at once, with the best of the records that have waited. */
bool kafka_finish_search(kafka_key_search *search, const kafka_tls_queue *records);

void kafka_register_key_search(module_t *module);

#endif
