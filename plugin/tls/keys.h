/* keys.h
 * Derives the keys of TLS 1.2 and 1.3 from their secrets
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_KEYS_H
#define KAFKA_TLS_KEYS_H

#include "opening/hellos.h"

#define KAFKA_TLS_MAX_SECRET   48
#define KAFKA_TLS_NONCE_LENGTH 12

#define KAFKA_TLS13_CHACHA20_SUITE 0x1303

typedef enum {
    KAFKA_AES_128_GCM,
    KAFKA_AES_256_GCM,
    KAFKA_CHACHA20_POLY1305,
    KAFKA_TLS_CIPHERS
} kafka_tls_cipher;

/** A traffic secret of TLS 1.3, or the master secret of TLS 1.2. */
typedef struct {
    uint8_t length; /* 32 or 48; 0: there is none */
    uint8_t bytes[KAFKA_TLS_MAX_SECRET];
} kafka_tls_secret;

/** The key with which one side encrypts. */
typedef struct {
    uint8_t cipher; /* a kafka_tls_cipher */
    bool is_tls13;
    uint8_t key[32];
    uint8_t iv[KAFKA_TLS_NONCE_LENGTH];
} kafka_tls_key;

/** Is the server known to have chosen a suite without one of those ciphers, such as CBC? `hellos` may be NULL. */
bool kafka_has_other_cipher(const kafka_hellos *hellos);

/** The cipher of a suite of TLS 1.2 for which kafka_has_other_cipher() is false. */
kafka_tls_cipher kafka_cipher_of_suite(uint16_t suite);

static inline unsigned
kafka_key_length(kafka_tls_cipher cipher)
{
    return cipher == KAFKA_AES_128_GCM ? 16 : 32;
}

/** The length of a secret tells AES-256 from AES-128, but not the latter from ChaCha20. */
kafka_tls_key kafka_tls13_key(const kafka_tls_secret *secret, bool is_chacha);

/** The secret after a KeyUpdate. */
kafka_tls_secret kafka_next_tls13_secret(const kafka_tls_secret *secret);

/** `hellos` must have both randoms. */
kafka_tls_key kafka_tls12_key(const kafka_tls_secret *master, const kafka_hellos *hellos, kafka_tls_cipher cipher,
                              bool is_from_client);

#endif
