/* reader.h
 * Turns the TCP payload of a TLS connection into plaintext, from any record on and across holes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_READER_H
#define KAFKA_TLS_READER_H

#include "obstacle.h"
#include "opening/hellos.h"
#include "piece.h"

/*
 *   segments ──► splitter.h ──► records ──► decoder.h ──► plaintext
 *                                  │            ▲
 *                               queue.h      sessions.h, by the hellos, search.h or master_search.h
 *
 * Records wait in the queue until the secrets are found. All functions are for the first pass.
 */

typedef struct kafka_tls_reader kafka_tls_reader;

/** Where plaintext goes. */
typedef struct {
    kafka_tls_sink sink; /* It may call the reader again for the other side. */
    void *context;
    packet_info *pinfo; /* If it is of the connection, Wireshark may have a master secret for it. May be NULL. */
    bool is_nested;     /* A message is being shown, so no records may leave the queue. */
} kafka_tls_receiver;

kafka_tls_reader *kafka_new_tls_reader(void);

/** `hellos` is NULL as long as the ClientHello has not been captured. */
void kafka_set_tls_hellos(kafka_tls_reader *reader, kafka_hellos *hellos);

/** Returns a reader that goes on after the last record of each side, or NULL if the secrets are not known. */
kafka_tls_reader *kafka_copy_tls_reader(const kafka_tls_reader *reader);

/** `reader` may be NULL. */
void kafka_free_tls_reader(kafka_tls_reader *reader);

/** Receives a segment at a position of its TCP stream. The bytes between it and the previous segment are lost. */
void kafka_read_tls(kafka_tls_reader *reader, uint64_t position, const kafka_tls_piece *segment,
                    const kafka_tls_receiver *receiver);

/** Makes a last attempt for the records that wait for their secrets, unless their search waits for the capture's end.
 */
void kafka_flush_tls_queue(kafka_tls_reader *reader, const kafka_tls_receiver *receiver, bool is_capture_end);

/** Passes on the beginning of a side's unfinished record. */
void kafka_preview_tls(kafka_tls_reader *reader, bool is_from_client, const kafka_tls_receiver *receiver);

/** Might one of these two functions pass on anything? */
bool kafka_holds_tls(const kafka_tls_reader *reader, bool is_from_client);

/** Has a record of the side had the right tag? */
bool kafka_has_tls_key(const kafka_tls_reader *reader, bool is_from_client);

/** Has that happened on either side, while nothing speaks against the key of this one? */
bool kafka_is_decrypting(const kafka_tls_reader *reader, bool is_from_client);

/** Has the side sent bytes since its last plaintext that are not captured? */
bool kafka_has_tls_hole(const kafka_tls_reader *reader, bool is_from_client);

/** The bytes of the side's records that have had the right tag. */
uint64_t kafka_decrypted_bytes(const kafka_tls_reader *reader, bool is_from_client);

/** Returns the bytes of records that it has passed over since the last call: see kafka_capture_faults. */
uint64_t kafka_take_passed_over(kafka_tls_reader *reader, bool is_from_client);

/** Says that a side has sent bytes before the reader began. They are passed over if they had application data. */
void kafka_note_unread_start(kafka_tls_reader *reader, bool is_from_client, uint64_t bytes, kafka_tls_obstacle cause);

/** The code of the first alert of the broker that has been decrypted; -1 if there is none. */
int kafka_decrypted_alert(const kafka_tls_reader *reader);

/** Why records have stayed encrypted, if any have. */
kafka_tls_obstacle kafka_obstacle_of_reader(const kafka_tls_reader *reader);

/** The same for a connection, with or without a reader, for whose hellos kafka_session_of() finds nothing. */
kafka_tls_obstacle kafka_obstacle_without_session(const kafka_hellos *hellos);

#endif
