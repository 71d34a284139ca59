/* search.c
 * Finds the session of a connection whose handshake is not captured, by trying all of them on one record
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "search.h"

#include "cipher.h"
#include "trials.h"

#define CHEAP_TRIALS      1024
#define FIRST_DEPTH       32 /* generations that the first search tries if that is cheap */
#define DERIVATION_TRIALS 3  /* the time that it takes to derive the key after a KeyUpdate */

/* Java sends a KeyUpdate after 128 GiB, so no real connection has had more. A higher limit of trials raises it. */
#define MAX_DEPTH            1000
#define LIMIT_PER_GENERATION 15000

static GPtrArray *found_sessions; /* in the order in which searches have found them; NULL: none */
static unsigned paused_searches;

static bool
fits(kafka_tls_session *session, unsigned generation, const kafka_tls_piece *record)
{
    uint64_t before = kafka_derivations(), number;
    kafka_tls_key key;
    bool has_key = kafka_key_of_session(session, record->is_from_client, generation, false, &key);

    kafka_spend_trials(kafka_trials_for(record) + DERIVATION_TRIALS * (kafka_derivations() - before));
    return has_key && kafka_compute_record_number(&key, record, &number);
}

/*
 * Tries the free or the taken sessions from the newest down to the index `oldest`, after so many further KeyUpdates.
 * Returns whether the search has ended, with a session or at the limit.
 */
static bool
try_sessions(kafka_key_search *search, const GPtrArray *sessions, unsigned oldest, bool are_taken, unsigned updates,
             const kafka_tls_piece *record)
{
    for (unsigned i = sessions->len; i-- > oldest;) {
        kafka_tls_session *session = sessions->pdata[i];
        if (session->is_taken != are_taken)
            continue;
        if (kafka_trials_left() == 0) {
            if (updates == 0)
                search->has_hit_limit = true;
            return true;
        }

        unsigned generation = session->used_generations[record->is_from_client] + updates;
        if (fits(session, generation, record)) {
            search->session = session;
            search->generation = generation;
            return true;
        }
    }
    return false;
}

/* A capture may have a connection twice, such as before and after NAT, or before and after a long pause. */
static bool
try_generation(kafka_key_search *search, const GPtrArray *sessions, unsigned oldest, unsigned updates,
               const kafka_tls_piece *record)
{
    return try_sessions(search, sessions, oldest, false, updates, record) ||
           try_sessions(search, sessions, oldest, true, updates, record);
}

/* Few connections have had a KeyUpdate. So the later a generation is, the more it leaves: a third, and at most a half.
 */
static uint64_t
reserve_for(unsigned updates)
{
    return kafka_trial_limit() * updates / (2 * (uint64_t)updates + 1);
}

static unsigned
max_depth(void)
{
    return (unsigned)MAX(MAX_DEPTH, kafka_trial_limit() / LIMIT_PER_GENERATION);
}

static bool
conclude(kafka_key_search *search, const GPtrArray *sessions)
{
    search->is_newer = search->rounds > 0 && sessions->len > search->session_count;
    search->session_count = sessions->len;
    if (!search->session)
        return false;
    kafka_end_search(search);
    if (!search->session->is_found_by_search) {
        search->session->is_found_by_search = true;
        if (!found_sessions)
            found_sessions = g_ptr_array_new();
        g_ptr_array_add(found_sessions, search->session);
    }
    return true;
}

/* Tries the first generations of the sessions from the index `oldest` on, as far as that is cheap. */
static bool
search_cheaply(kafka_key_search *search, const GPtrArray *sessions, unsigned oldest, const kafka_tls_piece *record)
{
    uint64_t trials = (uint64_t)(sessions->len - oldest) * kafka_trials_for(record);
    unsigned depth = (unsigned)CLAMP(CHEAP_TRIALS / trials, 1, FIRST_DEPTH);

    for (unsigned updates = 0; updates < depth && kafka_trials_left() >= reserve_for(updates); updates++)
        if (try_generation(search, sessions, oldest, updates, record))
            break;
    return conclude(search, sessions);
}

/*
 * What a search must leave if its records can wait no longer. The others that have paused get equal shares, and while
 * the capture goes on, a quarter of the limit stays for the first generation of later connections.
 */
static uint64_t
reserve_at_last(bool is_capture_end)
{
    uint64_t left = kafka_trials_left();
    uint64_t shared = is_capture_end ? left : left - MIN(left, kafka_trial_limit() / 4);

    return left - shared / (paused_searches + 1);
}

static bool
search_deeply(kafka_key_search *search, const GPtrArray *sessions, const kafka_tls_piece *record, kafka_urgency urgency)
{
    kafka_end_search(search);
    if (search->is_of_client != record->is_from_client)
        search->depth = 0;
    search->is_of_client = record->is_from_client;

    uint64_t last_reserve = urgency == KAFKA_CAN_WAIT ? UINT64_MAX : reserve_at_last(urgency == KAFKA_CAPTURE_ENDS);
    unsigned repeated = search->session_count > 0 ? 1 : 0; /* Repeating the first search ranks below it, too. */
    for (; search->depth < max_depth(); search->depth++) {
        if (kafka_trials_left() < MIN(reserve_for(search->depth + repeated), last_reserve)) {
            search->is_paused = urgency == KAFKA_CAN_WAIT;
            break;
        }
        if (try_generation(search, sessions, 0, search->depth, record))
            break;
    }
    if (search->is_paused)
        paused_searches++;

    bool is_found = conclude(search, sessions);
    search->rounds = 2;
    return is_found;
}

bool
kafka_search_with_record(kafka_key_search *search, const kafka_tls_piece *record)
{
    const GPtrArray *sessions = kafka_tls13_sessions();
    uint64_t trials = (uint64_t)sessions->len * kafka_trials_for(record);

    search->records++;
    if (trials == 0 || (kafka_trials_for(record) > 1 && trials > CHEAP_TRIALS)) /* A short one usually follows soon. */
        return false;
    if (search->rounds == 0) {
        bool is_found = search_cheaply(search, sessions, 0, record);
        search->rounds = 1;
        return is_found;
    }
    if (search->rounds == 1 && search->records > KAFKA_TLS_HANDSHAKE_RECORDS)
        return search_deeply(search, sessions, record, KAFKA_CAN_WAIT);
    return sessions->len > search->session_count && search_cheaply(search, sessions, search->session_count, record);
}

/* A search that has paused stays with its side, because each side has its own KeyUpdates. */
static bool
is_better(const kafka_key_search *search, const kafka_tls_piece *record, const kafka_tls_piece *best)
{
    if (!kafka_is_whole(record) || (search->is_paused && record->is_from_client != search->is_of_client))
        return false;
    return !best || kafka_trials_for(record) <= kafka_trials_for(best);
}

bool
kafka_finish_search(kafka_key_search *search, const kafka_tls_queue *records, kafka_urgency urgency)
{
    const GPtrArray *sessions = kafka_tls13_sessions();
    const kafka_tls_piece *best = NULL;

    for (const GList *link = records->pieces.head; link; link = link->next)
        if (is_better(search, link->data, best))
            best = link->data;
    if (!best || sessions->len == 0)
        return false;
    search->rounds = MAX(search->rounds, 1);
    return search_deeply(search, sessions, best, urgency);
}

void
kafka_end_search(kafka_key_search *search)
{
    if (search->is_paused)
        paused_searches--;
    search->is_paused = false;
}

/* A session is tried on a few records, because one side may have had a KeyUpdate that the other leg has not shown yet.
 */
bool
kafka_has_found_key(const kafka_tls_piece *record, unsigned tried[static KAFKA_TRIED_RECORDS], bool *is_from_client)
{
    unsigned count = found_sessions ? found_sessions->len : 0;
    unsigned oldest = tried[0];
    kafka_tls_piece guess = *record;

    memmove(tried, tried + 1, (KAFKA_TRIED_RECORDS - 1) * sizeof *tried);
    tried[KAFKA_TRIED_RECORDS - 1] = count;
    for (unsigned i = oldest; i < count && kafka_trials_left() > reserve_for(1); i++) {
        kafka_tls_session *session = found_sessions->pdata[i];
        for (unsigned side = 0; side < 2; side++) {
            *is_from_client = guess.is_from_client = side;
            if (fits(session, session->used_generations[side], &guess))
                return true;
        }
    }
    return false;
}

void
kafka_forget_found_keys(void)
{
    g_clear_pointer(&found_sessions, g_ptr_array_unref);
}
