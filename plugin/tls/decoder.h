/* decoder.h
 * Finds the key and the number of each record that one side sends, and decrypts it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_DECODER_H
#define KAFKA_TLS_DECODER_H

#include "piece.h"
#include "sessions.h"

/** What is known of the secrets of a connection. */
typedef struct {
    kafka_tls_session *session; /* of TLS 1.3; NULL: the connection has TLS 1.2 */
    unsigned generation;        /* at which a search has found that session */
    kafka_tls_secret master;    /* of TLS 1.2 */
    kafka_hellos hellos;
    bool has_hellos;
} kafka_connection_secrets;

/** Initially zero. */
typedef struct {
    bool has_key; /* A record has had the right tag. */
    kafka_tls_key key;
    unsigned generation;   /* the KeyUpdates so far */
    uint64_t number;       /* of the next record */
    uint64_t nonce_offset; /* from a record's number to its explicit nonce */
    uint32_t overhead;     /* the length of a record without its application data; 0: there has been none */
    bool has_odd_padding;  /* The overhead may vary. */
    bool is_at_start;      /* No application data has been sent yet. */
    bool has_missed_start; /* The first record that was decrypted is not the first one with its key. */
    bool has_lost_key;     /* After a hole, no key was found for several whole records in a row. */
    bool has_alert;
    uint8_t alert; /* the code of the first one */

    /* Since the last record that was decrypted */
    uint64_t missing_bytes; /* that are not in whole records */
    uint64_t failures, failed_bytes;
    uint32_t previewed; /* bytes of the next record's plaintext that have been returned */

    uint64_t decrypted;   /* bytes of the records that have had the right tag */
    uint64_t lost_text;   /* since the last plaintext; may be KAFKA_UNKNOWN_LOSS */
    uint64_t passed_over; /* bytes that were captured, but did not decrypt with a key that has fit before */
} kafka_tls_decoder;

/**
 * Receives each record in order. Returns whether it has application data, and if so sets `text`. That is valid until
 * the next call for the same side of any connection.
 */
bool kafka_decode_record(kafka_tls_decoder *decoder, const kafka_connection_secrets *secrets,
                         const kafka_tls_piece *record, kafka_tls_piece *text);

/** Would kafka_preview_record() have anything to decrypt? */
bool kafka_can_preview_record(const kafka_tls_decoder *decoder, const kafka_tls_piece *record);

/** Like kafka_decode_record(), for a record whose end may still come. That function will then return the rest. */
bool kafka_preview_record(kafka_tls_decoder *decoder, const kafka_tls_piece *record, kafka_tls_piece *text);

/** To be called when a capture is closed. */
void kafka_reset_tls_effort(void);

#endif
