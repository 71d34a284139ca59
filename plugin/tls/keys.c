/* keys.c
 * Derives the keys of TLS 1.2 and 1.3 from their secrets
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "keys.h"

#include <epan/proto.h>
#include <wsutil/wsgcrypt.h>
#include <glib.h>
#include <string.h>

#define TLS13_PREFIX  "tls13 "
#define TLS12_LABEL   "key expansion"
#define GCM_SALT      4 /* bytes of the IV that TLS 1.2 derives: RFC 5288, 3 */
#define SHA256_LENGTH 32
#define SHA384_LENGTH 48

bool
kafka_has_other_cipher(const kafka_hellos *hellos)
{
    static const struct {
        uint16_t first, last;
    } ranges[] = {
        { 0x009C, 0x00AD }, /* RFC 5288 and 5487 */
        { 0x1301, 0x1303 }, /* RFC 8446 */
        { 0xC02B, 0xC032 }, /* RFC 5289 */
        { 0xCCA8, 0xCCAE }, /* RFC 7905 */
    };

    if (!hellos || hellos->suite == 0)
        return false;
    for (unsigned i = 0; i < G_N_ELEMENTS(ranges); i++)
        if (hellos->suite >= ranges[i].first && hellos->suite <= ranges[i].last)
            return false;
    return true;
}

/* In the ranges above, suites with AES-128 and AES-256 alternate. */
kafka_tls_cipher
kafka_cipher_of_suite(uint16_t suite)
{
    if (suite >= 0xCCA8)
        return KAFKA_CHACHA20_POLY1305;

    unsigned first = suite >= 0xC02B ? 0xC02B : 0x009C;
    return (suite - first) % 2 == 0 ? KAFKA_AES_128_GCM : KAFKA_AES_256_GCM;
}

/* A search derives many keys, so one handle for each hash is kept. Opening one would take as long as using it. */
static gcry_md_hd_t
hmac_with(const kafka_tls_secret *secret, unsigned hash_length)
{
    static gcry_md_hd_t sha256, sha384;
    gcry_md_hd_t *hmac = hash_length == SHA256_LENGTH ? &sha256 : &sha384;

    if (!*hmac && gcry_md_open(hmac, hmac == &sha256 ? GCRY_MD_SHA256 : GCRY_MD_SHA384, GCRY_MD_FLAG_HMAC) != 0)
        REPORT_DISSECTOR_BUG("Libgcrypt has no HMAC with SHA-2");
    gcry_md_setkey(*hmac, secret->bytes, secret->length);
    return *hmac;
}

/* HKDF-Expand-Label with an empty context, for at most the length of the hash: RFC 8446, 7.1 */
static void
expand_label(gcry_md_hd_t hmac, const char *label, uint8_t *result, unsigned length)
{
    const uint8_t lengths[] = { 0, (uint8_t)length, (uint8_t)strlen(label) };
    const uint8_t context_and_counter[] = { 0, 1 };

    gcry_md_reset(hmac);
    gcry_md_write(hmac, lengths, sizeof lengths);
    gcry_md_write(hmac, label, strlen(label));
    gcry_md_write(hmac, context_and_counter, sizeof context_and_counter);
    memcpy(result, gcry_md_read(hmac, 0), length);
}

kafka_tls_key
kafka_tls13_key(const kafka_tls_secret *secret, bool is_chacha)
{
    kafka_tls_cipher aes = secret->length == SHA256_LENGTH ? KAFKA_AES_128_GCM : KAFKA_AES_256_GCM;
    kafka_tls_key key = { .cipher = is_chacha ? KAFKA_CHACHA20_POLY1305 : aes, .is_tls13 = true };
    gcry_md_hd_t hmac = hmac_with(secret, secret->length);

    expand_label(hmac, TLS13_PREFIX "key", key.key, kafka_key_length(key.cipher));
    expand_label(hmac, TLS13_PREFIX "iv", key.iv, sizeof key.iv);
    return key;
}

kafka_tls_secret
kafka_next_tls13_secret(const kafka_tls_secret *secret)
{
    kafka_tls_secret next = { .length = secret->length };

    expand_label(hmac_with(secret, secret->length), TLS13_PREFIX "traffic upd", next.bytes, next.length);
    return next;
}

static void
write_seed(gcry_md_hd_t hmac, const kafka_hellos *hellos)
{
    gcry_md_write(hmac, TLS12_LABEL, strlen(TLS12_LABEL));
    gcry_md_write(hmac, hellos->server_random, sizeof hellos->server_random);
    gcry_md_write(hmac, hellos->client_random, sizeof hellos->client_random);
}

/* RFC 5246, 5 and 6.3. The key block has both keys, and then both IVs. */
kafka_tls_key
kafka_tls12_key(const kafka_tls_secret *master, const kafka_hellos *hellos, kafka_tls_cipher cipher,
                bool is_from_client)
{
    size_t hash_length = cipher == KAFKA_AES_256_GCM ? SHA384_LENGTH : SHA256_LENGTH;
    gcry_md_hd_t hmac = hmac_with(master, (unsigned)hash_length);
    uint8_t chain[SHA384_LENGTH], block[2 * SHA384_LENGTH];

    write_seed(hmac, hellos);
    for (size_t at = 0; at < sizeof block; at += hash_length) {
        memcpy(chain, gcry_md_read(hmac, 0), hash_length);
        gcry_md_reset(hmac);
        gcry_md_write(hmac, chain, hash_length);
        write_seed(hmac, hellos);
        memcpy(block + at, gcry_md_read(hmac, 0), hash_length);
        gcry_md_reset(hmac);
        gcry_md_write(hmac, chain, hash_length);
    }

    kafka_tls_key key = { .cipher = cipher };
    size_t key_length = kafka_key_length(cipher);
    size_t iv_length = cipher == KAFKA_CHACHA20_POLY1305 ? sizeof key.iv : GCM_SALT;
    memcpy(key.key, block + (is_from_client ? 0 : key_length), key_length);
    memcpy(key.iv, block + 2 * key_length + (is_from_client ? 0 : iv_length), iv_length);
    return key;
}
