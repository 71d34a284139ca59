/* master_search.c
 * Finds the master secret of TLS 1.2 if the key log has it under a name that is not on the wire
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "master_search.h"

#include "cipher.h"
#include "trials.h"
#include "wireshark/tls_record.h"

static constexpr unsigned KEY_BLOCK_TRIALS = 4; /* the time that it takes to derive the keys from a master secret */
static constexpr unsigned MAX_LOST_RECORDS = 8;
static constexpr unsigned NEAR_SESSIONS = 16;

static unsigned last_found = UINT_MAX; /* the index of a session; UINT_MAX: none */

bool
kafka_may_have_unnamed_session(const kafka_hellos *hellos)
{
    return hellos->has_server_hello && !kafka_is_tls13_suite(hellos->suite) && kafka_sessions_by_id()->len > 0;
}

/* The record 0 has the Finished message. If records are lost, Java's explicit nonce still is the number. */
static bool
fits(const kafka_tls_secret *master, const kafka_hellos *hellos, const kafka_tls_piece *record, uint64_t earlier)
{
    static uint8_t text[KAFKA_TLS_MAX_LENGTH];
    const kafka_tls_key key =
        kafka_tls12_key(master, hellos, kafka_cipher_of_suite(hellos->suite), record->is_from_client);
    uint64_t nonce = kafka_explicit_nonce(record);
    unsigned numbers = record->follows_hole ? MAX_LOST_RECORDS : 1;

    kafka_spend_trials(KEY_BLOCK_TRIALS + (uint64_t)numbers * kafka_trials_for(record));
    for (unsigned i = 1; i <= numbers; i++)
        if (kafka_decrypt_record(&key, earlier + i, record, text))
            return true;
    return nonce > earlier + numbers && nonce <= UINT32_MAX && kafka_decrypt_record(&key, nonce, record, text);
}

/* The indices from `oldest` on, by their distance from `center`: that one, the next, the previous, and so on. */
static unsigned
index_at(unsigned step, unsigned center, unsigned oldest, unsigned count)
{
    unsigned both_sides = MIN(center - oldest, count - 1 - center);

    if (step <= 2 * both_sides)
        return step % 2 == 1 ? center + ((step + 1) / 2) : center - (step / 2);
    return both_sides == center - oldest ? oldest + step : count - 1 - step;
}

bool
kafka_search_master(kafka_hellos *hellos, const kafka_tls_piece *record, uint64_t earlier)
{
    if (!kafka_is_whole(record) || record->length <= KAFKA_TLS_HEADER_LENGTH + KAFKA_TLS_TAG_LENGTH ||
        !kafka_may_have_unnamed_session(hellos) || kafka_has_other_cipher(hellos))
        return false;

    const GPtrArray *sessions = kafka_sessions_by_id();
    unsigned oldest = hellos->tried_sessions[record->is_from_client];
    unsigned center = last_found >= oldest && last_found < sessions->len ? last_found : sessions->len - 1;

    hellos->tried_sessions[record->is_from_client] = sessions->len;
    for (unsigned step = 0; step < sessions->len - oldest; step++) {
        /* The nearest secrets cost little. A search through all leaves trials for connections without a handshake. */
        if (kafka_trials_left() <= (step < NEAR_SESSIONS ? 0 : kafka_trial_limit() / 3)) {
            hellos->has_hit_limit = true;
            return false;
        }

        unsigned i = index_at(step, center, oldest, sessions->len);
        kafka_tls_session *session = sessions->pdata[i];
        if (fits(session->master, hellos, record, earlier)) {
            hellos->found_session = session;
            last_found = i;
            return true;
        }
    }
    return false;
}

void
kafka_forget_master_search(void)
{
    last_found = UINT_MAX;
}
