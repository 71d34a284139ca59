/* signatures.c
 * Tells compressed data by its first bytes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "signatures.h"

#include <glib.h>
#include <string.h>

#define SIGNATURE(bytes) bytes, sizeof bytes - 1

/* Compression libraries also offer the last two formats, which Kafka does not read. Raw snappy has no signature. */
static const struct {
    const char *name;
    int codec; /* with which Kafka reads it; -1: none */
    const char *bytes;
    size_t length;
} signatures[] = {
    { "GZIP", KAFKA_GZIP, SIGNATURE("\x1f\x8b\x08") },
    { "SNAPPY", KAFKA_SNAPPY, SIGNATURE("\x82SNAPPY\0") },
    { "LZ4", KAFKA_LZ4, SIGNATURE("\x04\x22\x4d\x18") },
    { "ZSTD", KAFKA_ZSTD, SIGNATURE("\x28\xb5\x2f\xfd") },
    { "zlib", -1, SIGNATURE("\x78\x9c") },
    { "framed snappy", -1, SIGNATURE("\xff\x06\0\0sNaPpY") },
};

const char *
kafka_other_signature(kafka_codec declared, const uint8_t *data, size_t length)
{
    for (size_t i = 0; i < G_N_ELEMENTS(signatures); i++)
        if (length >= signatures[i].length && memcmp(data, signatures[i].bytes, signatures[i].length) == 0)
            return signatures[i].codec == (int)declared ? NULL : signatures[i].name;
    return NULL;
}
