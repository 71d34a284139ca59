/* tls_coverage.h
 * How much of a connection's TLS has been read, for the statistics and the diagnosis
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_TLS_COVERAGE_H
#define KAFKA_CONVERSATION_TLS_COVERAGE_H

#include "connection.h"

/** The bytes of a direction that stay encrypted, whether or not later ones are read. */
kafka_fault kafka_encrypted_bytes(const kafka_direction *direction);

/** Is the connection decrypted, and has it had messages or no data at all, as with only a closing alert? */
bool kafka_is_plaintext_examined(const kafka_connection *connection);

/** Has the connection got no further than its TLS handshake? Then it hides nothing. */
bool kafka_has_failed_handshake(const kafka_connection *connection);

/** Is there TLS beyond a handshake, of which nothing was read? */
bool kafka_is_wholly_encrypted(const kafka_connection *connection);

/** May a response have stayed encrypted since this frame? Unlike kafka_is_undecrypted_since(), later ones may be read.
 */
bool kafka_may_hide_response(const kafka_connection *connection, uint32_t frame);

/** Is no byte missing or cut off? Only then can TCP's reassembly of out-of-order segments help Wireshark to decrypt. */
bool kafka_has_all_bytes(const kafka_connection *connection);

#endif
