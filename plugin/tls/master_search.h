/* master_search.h
 * Finds the master secret of TLS 1.2 if the key log has it under a name that is not on the wire
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_MASTER_SEARCH_H
#define KAFKA_TLS_MASTER_SEARCH_H

#include "piece.h"
#include "sessions.h"

/*
 * Java's agent names a master secret by the session ID. If the server issues a ticket instead, Java makes up that ID.
 * So the secrets with such names are tried on a record, each only once for each side. Secrets and connections
 * are in nearly the same order, so a search begins at the secret that has last fit, or else at the newest.
 */

/** Might the secrets have the session under such a name? */
bool kafka_may_have_unnamed_session(const kafka_hellos *hellos);

/**
 * Receives a record with application data of a connection for which kafka_session_of() finds nothing. Its sender has
 * sent `earlier` such records before. Returns true if that function now finds the session.
 */
bool kafka_search_master(kafka_hellos *hellos, const kafka_tls_piece *record, uint64_t earlier);

/** To be called when a capture is closed. */
void kafka_forget_master_search(void);

#endif
