/* cipher.c
 * Decrypts a single record with AES-GCM or ChaCha20-Poly1305, or computes its number
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "cipher.h"

#include <wsutil/wsgcrypt.h>
#include <string.h>

#include "wireshark/tls_record.h"

#define BLOCK_LENGTH  16
#define NUMBER_LENGTH 8 /* of a record's number, and of the explicit nonce */
#define NUMBER_OFFSET (KAFKA_TLS_NONCE_LENGTH - NUMBER_LENGTH)

static bool
has_explicit_nonce(const kafka_tls_key *key)
{
    return !key->is_tls13 && key->cipher != KAFKA_CHACHA20_POLY1305;
}

uint32_t
kafka_ciphertext_offset(const kafka_tls_key *key)
{
    return KAFKA_TLS_HEADER_LENGTH + (has_explicit_nonce(key) ? NUMBER_LENGTH : 0);
}

uint64_t
kafka_explicit_nonce(const kafka_tls_piece *record)
{
    return pntoh64(record->bytes + KAFKA_TLS_HEADER_LENGTH);
}

/* Returns NULL if Libgcrypt refuses the cipher, as it does ChaCha20 in FIPS mode. */
static gcry_cipher_hd_t
set_key(gcry_cipher_hd_t *handle, const kafka_tls_key *key, int mode)
{
    static const int algorithms[KAFKA_TLS_CIPHERS] = { GCRY_CIPHER_AES128, GCRY_CIPHER_AES256, GCRY_CIPHER_CHACHA20 };

    if (!*handle && gcry_cipher_open(handle, algorithms[key->cipher], mode, 0) != 0)
        return NULL;
    return gcry_cipher_setkey(*handle, key->key, kafka_key_length(key->cipher)) == 0 ? *handle : NULL;
}

/* One handle for each cipher serves all connections. */
static gcry_cipher_hd_t
aead_with(const kafka_tls_key *key)
{
    static gcry_cipher_hd_t handles[KAFKA_TLS_CIPHERS];

    return set_key(&handles[key->cipher], key,
                   key->cipher == KAFKA_CHACHA20_POLY1305 ? GCRY_CIPHER_MODE_POLY1305 : GCRY_CIPHER_MODE_GCM);
}

static gcry_cipher_hd_t
block_cipher_with(const kafka_tls_key *key)
{
    static gcry_cipher_hd_t handles[KAFKA_TLS_CIPHERS];

    return set_key(&handles[key->cipher], key, GCRY_CIPHER_MODE_ECB);
}

/* RFC 5246, 6.2.3.3: the number, and the header with the length of the plaintext */
static void
authenticate_tls12_header(gcry_cipher_hd_t aead, uint64_t number, const uint8_t *header, uint32_t text_length)
{
    uint8_t data[NUMBER_LENGTH + KAFKA_TLS_HEADER_LENGTH];

    phton64(data, number);
    memcpy(data + NUMBER_LENGTH, header, KAFKA_TLS_HEADER_LENGTH);
    phton16(data + sizeof data - sizeof(uint16_t), (uint16_t)text_length);
    gcry_cipher_authenticate(aead, data, sizeof data);
}

bool
kafka_decrypt_record(const kafka_tls_key *key, uint64_t number, const kafka_tls_piece *record, uint8_t *text)
{
    uint32_t start = kafka_ciphertext_offset(key);
    gcry_cipher_hd_t aead = aead_with(key);

    if (!aead || record->length < start + KAFKA_TLS_TAG_LENGTH || record->captured < start)
        return false;

    uint8_t nonce[KAFKA_TLS_NONCE_LENGTH];
    uint64_t counter = has_explicit_nonce(key) ? kafka_explicit_nonce(record) : number;
    memcpy(nonce, key->iv, sizeof nonce);
    phton64(nonce + NUMBER_OFFSET, pntoh64(nonce + NUMBER_OFFSET) ^ counter);
    gcry_cipher_setiv(aead, nonce, sizeof nonce);

    uint32_t end = record->length - KAFKA_TLS_TAG_LENGTH;
    if (key->is_tls13)
        gcry_cipher_authenticate(aead, record->bytes, KAFKA_TLS_HEADER_LENGTH);
    else
        authenticate_tls12_header(aead, number, record->bytes, end - start);

    uint32_t captured = MIN(record->captured, end) - start;
    if (gcry_cipher_decrypt(aead, text, captured, record->bytes + start, captured) != 0)
        return false;
    if (kafka_is_whole(record))
        return gcry_cipher_checktag(aead, record->bytes + end, KAFKA_TLS_TAG_LENGTH) == 0;
    gcry_cipher_reset(aead); /* A new key and IV would leave GCM's last partial block in the next record's tag. */
    return true;
}

/*
 * A tag is GHASH(header, ciphertext) ^ AES(nonce, 1), and GHASH does not depend on the nonce. So the tag under the
 * nonce 0 gives GHASH, and the real tag then gives the real nonce, which is the IV ^ the number. The other 64 bits of
 * that block are known, which tests the key.
 */
bool
kafka_compute_record_number(const kafka_tls_key *key, const kafka_tls_piece *record, uint64_t *number)
{
    static uint8_t unused[KAFKA_TLS_MAX_LENGTH];
    gcry_cipher_hd_t gcm = aead_with(key), aes = block_cipher_with(key);

    if (!gcm || !aes || record->length <= KAFKA_TLS_HEADER_LENGTH + KAFKA_TLS_TAG_LENGTH)
        return false;

    uint32_t end = record->length - KAFKA_TLS_TAG_LENGTH;
    uint8_t block[BLOCK_LENGTH] = { [BLOCK_LENGTH - 1] = 1 }, tag[KAFKA_TLS_TAG_LENGTH];
    gcry_cipher_setiv(gcm, block, KAFKA_TLS_NONCE_LENGTH);
    gcry_cipher_authenticate(gcm, record->bytes, KAFKA_TLS_HEADER_LENGTH);
    gcry_cipher_decrypt(gcm, unused, sizeof unused, record->bytes + KAFKA_TLS_HEADER_LENGTH,
                        end - KAFKA_TLS_HEADER_LENGTH);
    gcry_cipher_gettag(gcm, tag, sizeof tag);

    gcry_cipher_encrypt(aes, block, sizeof block, NULL, 0);
    for (unsigned i = 0; i < sizeof block; i++)
        block[i] ^= tag[i] ^ record->bytes[end + i];
    gcry_cipher_decrypt(aes, block, sizeof block, NULL, 0);

    *number = pntoh64(block + NUMBER_OFFSET) ^ pntoh64(key->iv + NUMBER_OFFSET);
    return memcmp(block, key->iv, NUMBER_OFFSET) == 0 && pntoh32(block + KAFKA_TLS_NONCE_LENGTH) == 1;
}
