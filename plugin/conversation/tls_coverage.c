/* tls_coverage.c
 * How much of a connection's TLS has been read, for the statistics and the diagnosis
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tls_coverage.h"

#include "gaps.h"

kafka_fault
kafka_encrypted_bytes(const kafka_direction *direction)
{
    return kafka_sum_faults(direction->faults.passed_over, direction->faults.undecrypted);
}

bool
kafka_is_plaintext_examined(const kafka_connection *connection)
{
    const kafka_direction *client = connection->from_client;
    bool is_decrypted_by_wireshark = client->inner && !client->is_decrypted_by_plugin;
    bool has_plaintext = connection->is_decrypted || is_decrypted_by_wireshark;

    return has_plaintext && !connection->early_text;
}

bool
kafka_has_failed_handshake(const kafka_connection *connection)
{
    const kafka_tls_state *tls = &connection->tls;

    return connection->messages == 0 && kafka_has_seen_hello(connection) && !tls->has_application_data &&
           !tls->client.is_lost;
}

bool
kafka_is_wholly_encrypted(const kafka_connection *connection)
{
    return connection->tls.is_used && connection->messages == 0 && !kafka_has_failed_handshake(connection) &&
           !kafka_is_plaintext_examined(connection);
}

bool
kafka_may_hide_response(const kafka_connection *connection, uint32_t frame)
{
    kafka_fault encrypted = kafka_encrypted_bytes(connection->from_broker);

    return encrypted.bytes > 0 && encrypted.last_frame >= frame;
}

bool
kafka_has_all_bytes(const kafka_connection *connection)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(connection->directions); i++) {
        const kafka_capture_faults *faults = &connection->directions[i].faults;
        if (faults->missing.bytes + faults->truncated.bytes + faults->cut_off.bytes + faults->skipped.bytes > 0)
            return false;
    }
    return !kafka_has_gap(connection->from_client) && !kafka_has_gap(connection->from_broker);
}
