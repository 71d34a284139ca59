/* legacy_layout.h
 * The layout of a message of Kafka 0.7
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_LEGACY_LAYOUT_H
#define KAFKA_RECORDS_LEGACY_LAYOUT_H

#include <stdint.h>

/* A message has a length, a magic, a codec if the magic is 1, a checksum and the payload. */
#define KAFKA_LEGACY_MAGIC_OFFSET   4
#define KAFKA_LEGACY_CODEC_MAGIC    1
#define KAFKA_LEGACY_CODEC_OFFSET   5
#define KAFKA_LEGACY_PAYLOAD_OFFSET 10 /* in a message with a codec */
#define KAFKA_LEGACY_MAX_NESTING    3  /* levels of compression that are read */

/** Returns the codec of a message of `length` bytes, or 0 if it has none. */
static inline unsigned
kafka_legacy_codec(const uint8_t *message, uint32_t length)
{
    if (length <= KAFKA_LEGACY_CODEC_OFFSET || message[KAFKA_LEGACY_MAGIC_OFFSET] != KAFKA_LEGACY_CODEC_MAGIC)
        return 0;
    return message[KAFKA_LEGACY_CODEC_OFFSET];
}

#endif
