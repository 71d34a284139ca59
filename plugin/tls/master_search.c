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
    uint64_t nonce = kafka_explicit_nonce(record);
    bool may_be_number = nonce != earlier + 1 && nonce <= UINT32_MAX;

    for (kafka_tls_cipher cipher = 0; cipher < KAFKA_TLS_CIPHERS; cipher++) {
        const kafka_tls_key key = kafka_tls12_key(master, hellos, cipher, record->is_from_client);
        kafka_spend_trials(KEY_BLOCK_TRIALS + kafka_trials_for(record));
        if (kafka_decrypt_record(&key, earlier + 1, record, text) ||
            (may_be_number && kafka_decrypt_record(&key, nonce, record, text)))
            return true;
    }
    return false;
}

bool
kafka_search_master(kafka_hellos *hellos, const kafka_tls_piece *record, uint64_t earlier)
{
    if (!kafka_is_whole(record) || record->length <= KAFKA_TLS_HEADER_LENGTH + KAFKA_TLS_TAG_LENGTH ||
        !kafka_may_have_unnamed_session(hellos))
        return false;

    const GPtrArray *sessions = kafka_sessions_by_id();
    unsigned *tried = &hellos->tried_sessions[record->is_from_client];
    for (unsigned i = sessions->len; i-- > *tried && !hellos->found_session;) {
        kafka_tls_session *session = sessions->pdata[i];
        if (kafka_trials_left() == 0) {
            hellos->has_hit_limit = true;
            break;
        }
        if (fits(session->master, hellos, record, earlier))
            hellos->found_session = session;
    }
    *tried = sessions->len;
    return hellos->found_session != nullptr;
}
