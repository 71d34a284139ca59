/* decompress.h
 * Decompresses what producers compress: gzip, snappy, lz4, zstd
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_COMPRESSION_DECOMPRESS_H
#define KAFKA_COMPRESSION_DECOMPRESS_H

#include <stddef.h>
#include <stdint.h>

/** The codecs by the numbers that the attributes of batches and messages have. */
typedef enum {
    KAFKA_UNCOMPRESSED,
    KAFKA_GZIP,
    KAFKA_SNAPPY,
    KAFKA_LZ4,
    KAFKA_ZSTD,                         /* KIP-110 */
    KAFKA_ZLIB = 8                      /* not of batches, whose attributes have 3 bits for it: of single values */
} kafka_codec;

typedef enum {
    KAFKA_DECOMPRESSED,
    KAFKA_CORRUPT,                      /* it is something else, or ends too early */
    KAFKA_TOO_LARGE,                    /* it has more bytes than the limit */
    KAFKA_UNKNOWN_CODEC
} kafka_codec_result;

/** What came out. */
typedef struct {
    uint8_t *data;                      /* the caller's, for g_free; NULL if there is nothing */
    size_t length;                      /* in bytes, never more than the limit */
    size_t first_frame;                 /* bytes from the first LZ4 frame, all that Kafka reads; 0: it is not whole */
    const char *odd_framing;            /* what snappy-java refuses in the framing that was read; NULL: nothing */
} kafka_decompressed;

/**
 * Decompresses `length` bytes of `data`. What came out before something was
 * wrong is in `out`, too. Neither more memory is touched than twice the limit
 * and what a codec needs for itself, nor more time is spent than that takes:
 * nothing is believed that the compressed bytes say of their size.
 *
 * - gzip: also several members one after another; what follows the last one is
 *   ignored, as Java's GZIPInputStream does. zlib: one stream.
 * - snappy: raw, or in blocks as snappy-java (xerial) frames them. Numbers of
 *   that framing are big-endian; some clients write them little-endian. A raw one
 *   that is too large gives no bytes, for libsnappy has no streams.
 * - lz4: frames, also several. The checksum of the first one's header is not looked
 *   at: clients before 0.10 computed it over the wrong bytes (KAFKA-3160, KIP-57).
 * - zstd: frames, also several. A window beyond 128 MiB counts as too large.
 */
kafka_codec_result kafka_decompress(kafka_codec codec, const uint8_t *data, size_t length, size_t limit,
                                    kafka_decompressed *out);

/** Is it possible that kafka_decompress() reads this data although Kafka refuses it? */
bool kafka_may_have_odd_framing(kafka_codec codec, const uint8_t *data, size_t length);

/** Do the bytes begin with the header of an LZ4 frame, with the checksum that KIP-57 requires? */
bool kafka_is_lz4_header(const uint8_t *data, size_t length);

#endif
