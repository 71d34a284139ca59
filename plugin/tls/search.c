/* search.c
 * Finds the session of a connection whose handshake is not captured, by trying all of them on one record
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "search.h"

#include "cipher.h"

#define DEFAULT_LIMIT 15000000

#define TRIAL_BYTES  2048 /* A trial on a longer record takes longer, and counts several times. */
#define CHEAP_TRIALS 1024
#define FIRST_DEPTH  32 /* generations that the first search tries if that is cheap */

/*
 * Few connections have had a KeyUpdate: Java sends one after 128 GiB. So the later generations must not use up the
 * trials that other connections need for the first one.
 */
#define LIMIT_PER_GENERATION 200000 /* Each connection may try one generation for so many trials of the limit. */
#define BYTES_PER_GENERATION 1024   /* It may try another for so many bytes of its records. */
#define SHARE_OF_CONNECTION  32     /* It may spend 1/32 of the limit on them. */
#define SHARE_OF_CAPTURE     4

static unsigned limit = DEFAULT_LIMIT;
static uint64_t spent, spent_on_updates;

static unsigned
cost_of(const kafka_tls_piece *record)
{
    return 1 + record->length / TRIAL_BYTES;
}

/* Returns whether the search has ended, with a session or at the limit. */
static bool
try_session(kafka_key_search *search, kafka_tls_session *session, unsigned generation, const kafka_tls_piece *record)
{
    kafka_tls_key key;
    uint64_t number;

    if (spent >= limit) {
        search->has_hit_limit = true;
        return true;
    }
    spent += cost_of(record);
    if (!kafka_key_of_session(session, record->is_from_client, generation, false, &key) ||
        !kafka_compute_record_number(&key, record, &number))
        return false;
    search->session = session;
    search->generation = generation;
    return true;
}

/* Tries the free sessions from the newest down to the index `oldest`. */
static bool
try_generation(kafka_key_search *search, const GPtrArray *sessions, unsigned oldest, unsigned generation,
               const kafka_tls_piece *record)
{
    for (unsigned i = sessions->len; i-- > oldest;) {
        kafka_tls_session *session = sessions->pdata[i];
        if (!session->is_taken && try_session(search, session, generation, record))
            return true;
    }
    return false;
}

/* A capture may have a connection twice, such as before and after NAT. */
static bool
try_taken_sessions(kafka_key_search *search, const GPtrArray *sessions, unsigned oldest, const kafka_tls_piece *record)
{
    for (unsigned i = sessions->len; i-- > oldest;) {
        kafka_tls_session *session = sessions->pdata[i];
        if (session->is_taken &&
            try_session(search, session, session->used_generations[record->is_from_client], record))
            return true;
    }
    return false;
}

static bool
search_from(kafka_key_search *search, const GPtrArray *sessions, unsigned oldest, unsigned depth,
            const kafka_tls_piece *record)
{
    bool has_ended =
        try_generation(search, sessions, oldest, 0, record) || try_taken_sessions(search, sessions, oldest, record);

    for (unsigned generation = 1; generation < depth && !has_ended && spent_on_updates < limit / SHARE_OF_CAPTURE;
         generation++) {
        uint64_t before = spent;
        has_ended = try_generation(search, sessions, oldest, generation, record);
        spent_on_updates += spent - before;
    }
    search->is_newer = search->rounds > 0 && sessions->len > search->session_count;
    search->session_count = sessions->len;
    return search->session != NULL;
}

static bool
search_all(kafka_key_search *search, const GPtrArray *sessions, unsigned depth, const kafka_tls_piece *record)
{
    bool is_found = search_from(search, sessions, 0, depth, record);

    search->rounds++;
    search->depth = depth;
    return is_found;
}

/* The number of generations that a connection may try by now. */
static unsigned
allowed_depth(const kafka_key_search *search, const GPtrArray *sessions)
{
    uint64_t earned = limit / LIMIT_PER_GENERATION + search->bytes / BYTES_PER_GENERATION;
    unsigned count = MAX(sessions->len, 1);

    return 1 + (unsigned)MIN(MAX(earned, CHEAP_TRIALS / count), limit / SHARE_OF_CONNECTION / count);
}

bool
kafka_search_with_record(kafka_key_search *search, const kafka_tls_piece *record)
{
    const GPtrArray *sessions = kafka_tls13_sessions();
    uint64_t trials = (uint64_t)sessions->len * cost_of(record);
    unsigned depth = allowed_depth(search, sessions);

    search->records++;
    search->bytes += record->length;
    if (trials == 0 || (cost_of(record) > 1 && trials > CHEAP_TRIALS)) /* A short record usually follows soon. */
        return false;
    if (search->rounds == 0)
        return search_all(search, sessions, (unsigned)CLAMP(CHEAP_TRIALS / trials, 1, FIRST_DEPTH), record);
    if (search->records > KAFKA_TLS_HANDSHAKE_RECORDS &&
        (kafka_is_search_pending(search) || depth >= 2 * search->depth))
        return search_all(search, sessions, depth, record);
    return sessions->len > search->session_count &&
           search_from(search, sessions, search->session_count, search->depth, record);
}

bool
kafka_finish_search(kafka_key_search *search, const kafka_tls_queue *records)
{
    const GPtrArray *sessions = kafka_tls13_sessions();
    const kafka_tls_piece *best = NULL;

    for (const GList *link = records->pieces.head; link; link = link->next) {
        const kafka_tls_piece *record = link->data;
        if (kafka_is_whole(record) && (!best || cost_of(record) <= cost_of(best)))
            best = record;
    }
    if (!best)
        return false;
    search->rounds = MAX(search->rounds, 1);
    return search_all(search, sessions, allowed_depth(search, sessions), best);
}

static void
begin_capture(void)
{
    spent = spent_on_updates = 0;
}

void
kafka_register_key_search(module_t *module)
{
    prefs_register_uint_preference(module, "tls_key_trials", "Limit of the search for TLS keys",
                                   "The key of a TLS connection whose handshake is not captured is found by trying the "
                                   "sessions in the key log. This is the number of such trials for a whole capture. "
                                   "A million take about a second",
                                   10, &limit);
    register_init_routine(begin_capture);
}
