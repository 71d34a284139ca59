/* tls_sender.c
 * Encrypts what one side of a connection sends
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tls_sender.h"

#include <gcrypt.h>
#include <string.h>

#include "tls/cipher.h"

#define NUMBER_LENGTH 8
#define NUMBER_OFFSET (KAFKA_TLS_NONCE_LENGTH - NUMBER_LENGTH)

static gcry_cipher_hd_t
open_cipher(const kafka_tls_key *key, const uint8_t *nonce)
{
    static const int algorithms[KAFKA_TLS_CIPHERS] = { GCRY_CIPHER_AES128, GCRY_CIPHER_AES256, GCRY_CIPHER_CHACHA20 };
    int mode = key->cipher == KAFKA_CHACHA20_POLY1305 ? GCRY_CIPHER_MODE_POLY1305 : GCRY_CIPHER_MODE_GCM;
    gcry_cipher_hd_t aead;

    g_assert_cmpuint(gcry_cipher_open(&aead, algorithms[key->cipher], mode, 0), ==, 0);
    gcry_cipher_setkey(aead, key->key, kafka_key_length(key->cipher));
    gcry_cipher_setiv(aead, nonce, KAFKA_TLS_NONCE_LENGTH);
    return aead;
}

static void
write_header(uint8_t *header, kafka_tls_type type, uint32_t length)
{
    header[0] = (uint8_t)type;
    phton16(header + 1, 0x0303);
    phton16(header + 3, (uint16_t)length);
}

void
fuzz_send_record(fuzz_tls_sender *sender, kafka_tls_type type, const uint8_t *content, uint32_t length,
                 uint32_t padding)
{
    const kafka_tls_key *key = &sender->key;
    uint32_t start = kafka_ciphertext_offset(key), size = length + (key->is_tls13 ? 1 + padding : 0);
    uint32_t total = start + size + KAFKA_TLS_TAG_LENGTH;
    g_autofree uint8_t *record = g_malloc0(total);
    uint8_t nonce[KAFKA_TLS_NONCE_LENGTH];

    memcpy(nonce, key->iv, sizeof nonce);
    phton64(nonce + NUMBER_OFFSET, pntoh64(nonce + NUMBER_OFFSET) ^ sender->number);
    write_header(record, key->is_tls13 ? KAFKA_TLS_APPLICATION_DATA : type, total - KAFKA_TLS_HEADER_LENGTH);
    memcpy(record + KAFKA_TLS_HEADER_LENGTH, nonce + NUMBER_OFFSET, start - KAFKA_TLS_HEADER_LENGTH);
    memcpy(record + start, content, length);

    gcry_cipher_hd_t aead = open_cipher(key, nonce);
    if (key->is_tls13) {
        record[start + length] = (uint8_t)type;
        gcry_cipher_authenticate(aead, record, KAFKA_TLS_HEADER_LENGTH);
    } else {
        uint8_t data[NUMBER_LENGTH + KAFKA_TLS_HEADER_LENGTH];
        phton64(data, sender->number);
        write_header(data + NUMBER_LENGTH, type, length);
        gcry_cipher_authenticate(aead, data, sizeof data);
    }
    gcry_cipher_encrypt(aead, record + start, size, NULL, 0);
    gcry_cipher_gettag(aead, record + start + size, KAFKA_TLS_TAG_LENGTH);
    gcry_cipher_close(aead);
    g_byte_array_append(sender->stream, record, total);
    sender->number++;
}

void
fuzz_use_next_key(fuzz_tls_sender *sender)
{
    sender->secret = kafka_next_tls13_secret(&sender->secret);
    sender->key = kafka_tls13_key(&sender->secret, sender->key.cipher == KAFKA_CHACHA20_POLY1305);
    sender->number = 0;
}
