/* decompress.c
 * Decompresses what producers compress: gzip, snappy, lz4, zstd
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "decompress.h"

#include <glib.h>
#include <lz4frame.h>
#include <snappy-c.h>
#include <string.h>
#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#define FIRST_ROOM 4096
#define USUAL_RATIO 4

/*
 * Bytes that are being made. There may be one more than the limit, so that what
 * has exactly as many as the limit is told from what has more.
 */
typedef struct {
    uint8_t *data;
    size_t length;
    size_t room;
    size_t limit;
    size_t first_frame;                 /* see kafka_decompressed */
    const char *odd_framing;            /* the same */
} output;

/* Makes the room at least `room`, which is not beyond limit + 1; false if there is no memory. */
static bool
set_room(output *out, size_t room)
{
    uint8_t *data = room > out->room ? (uint8_t *)g_try_realloc(out->data, room) : out->data;

    if (!data)
        return false;
    out->data = data;
    out->room = MAX(room, out->room);
    return true;
}

/* Makes sure that there is some room; false at the limit. */
static bool
has_room(output *out)
{
    if (out->length < out->room)
        return true;
    return out->length <= out->limit && set_room(out, MIN(MAX(out->room * 2, FIRST_ROOM), out->limit + 1));
}

static uint32_t
big_endian(const uint8_t *bytes)
{
    return (uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 | (uint32_t)bytes[2] << 8 | bytes[3];
}

static uint32_t
little_endian(const uint8_t *bytes)
{
    return (uint32_t)bytes[3] << 24 | (uint32_t)bytes[2] << 16 | (uint32_t)bytes[1] << 8 | bytes[0];
}

/* --------------------------------------------------------------------------------------------------------- gzip */

#define GZIP_ONLY 16                    /* added to the window's bits: no zlib header */

static bool
begins_member(const z_stream *stream)
{
    return stream->avail_in >= 2 && stream->next_in[0] == 0x1f && stream->next_in[1] == 0x8b;
}

static kafka_codec_result
inflate_members(z_stream *stream, output *out)
{
    while (has_room(out)) {
        stream->next_out = out->data + out->length;
        stream->avail_out = (uInt)MIN(out->room - out->length, UINT_MAX);
        int status = inflate(stream, Z_NO_FLUSH);
        out->length = (size_t)(stream->next_out - out->data);
        if (status == Z_STREAM_END) {
            if (!begins_member(stream))
                return KAFKA_DECOMPRESSED;
            inflateReset(stream);
        } else if (status != Z_OK)
            return KAFKA_CORRUPT;
    }
    return KAFKA_TOO_LARGE;
}

static kafka_codec_result
inflate_format(int format, const uint8_t *data, size_t length, output *out)
{
    z_stream stream = { .next_in = (z_const Bytef *)(uintptr_t)data, .avail_in = (uInt)MIN(length, UINT_MAX) };

    if (inflateInit2(&stream, format + MAX_WBITS) != Z_OK)
        return KAFKA_CORRUPT;
    kafka_codec_result result = inflate_members(&stream, out);
    inflateEnd(&stream);
    return result;
}

static kafka_codec_result
decompress_gzip(const uint8_t *data, size_t length, output *out)
{
    return inflate_format(GZIP_ONLY, data, length, out);
}

static kafka_codec_result
decompress_zlib(const uint8_t *data, size_t length, output *out)
{
    return inflate_format(0, data, length, out);
}

/* ------------------------------------------------------------------------------------------------------- snappy */

#define XERIAL_MAGIC "\x82SNAPPY"       /* and the zero behind it */
#define XERIAL_HEADER 16                /* magic, version, oldest version that can read it */
#define XERIAL_VERSION_OFFSET 8
#define XERIAL_OLDEST_OFFSET 12
#define XERIAL_LENGTH 4
#define LONGEST_COPY          64 /* what one element of 3 bytes makes at the most */

/* A raw one. It says how many bytes it makes. */
static kafka_codec_result
decompress_block(const uint8_t *data, size_t length, output *out)
{
    size_t made;

    if (snappy_uncompressed_length((const char *)data, length, &made) != SNAPPY_OK ||
        made / LONGEST_COPY > length)
        return KAFKA_CORRUPT;
    if (made > out->limit - out->length || !set_room(out, out->length + MAX(made, 1)))
        return KAFKA_TOO_LARGE;
    if (snappy_uncompress((const char *)data, length, (char *)out->data + out->length, &made) != SNAPPY_OK)
        return KAFKA_CORRUPT;
    out->length += made;
    return KAFKA_DECOMPRESSED;
}

static bool
begins_xerial(const uint8_t *data, size_t length)
{
    return length >= XERIAL_HEADER && memcmp(data, XERIAL_MAGIC, sizeof XERIAL_MAGIC) == 0;
}

static kafka_codec_result
decompress_snappy(const uint8_t *data, size_t length, output *out)
{
    kafka_codec_result result = KAFKA_DECOMPRESSED;
    bool little = false;

    if (!begins_xerial(data, length))
        return decompress_block(data, length, out);
    while (result == KAFKA_DECOMPRESSED && length > 0) {
        if (begins_xerial(data, length)) {
            little = data[XERIAL_OLDEST_OFFSET] != 0;
            if ((int32_t)big_endian(data + XERIAL_VERSION_OFFSET) < 1)
                out->odd_framing = "a version below 1 in its header";
            data += XERIAL_HEADER;
            length -= XERIAL_HEADER;
            continue;
        }
        if (length < XERIAL_LENGTH)
            return KAFKA_CORRUPT;
        size_t block = big_endian(data);
        if (little && block > length - XERIAL_LENGTH) {
            block = little_endian(data);
            out->odd_framing = "block lengths that are little-endian";
        }
        if (block > length - XERIAL_LENGTH)
            return KAFKA_CORRUPT;
        result = decompress_block(data + XERIAL_LENGTH, block, out);
        data += XERIAL_LENGTH + block;
        length -= XERIAL_LENGTH + block;
    }
    return result;
}

/* ---------------------------------------------------------------------------------------------------------- lz4 */

#define LZ4_MAGIC_LENGTH 4

/*
 * Reads a frame's header. The first one may have any checksum: clients before 0.10, which write a single frame, computed
 * it over the wrong bytes (KAFKA-3160). It is one byte, and the library compares it, so one of 256 values is right.
 * Returns the header's length; 0 if it is none.
 */
static size_t
read_frame_header(LZ4F_dctx *context, const uint8_t *data, size_t length, bool is_first)
{
    unsigned tries = is_first ? UINT8_MAX + 1 : 1;
    uint8_t header[LZ4F_HEADER_SIZE_MAX];
    size_t size = length >= LZ4F_MIN_SIZE_TO_KNOW_HEADER_LENGTH ? LZ4F_headerSize(data, length) : 0;

    if (LZ4F_isError(size) || size > sizeof header || size > length || size <= LZ4_MAGIC_LENGTH)
        return 0;
    memcpy(header, data, size);
    for (unsigned i = 0; i < tries; i++, header[size - 1]++) {
        size_t taken = size, made = 0;
        if (!LZ4F_isError(LZ4F_decompress(context, NULL, &made, header, &taken, NULL)))
            return size;
        LZ4F_resetDecompressionContext(context);
    }
    return 0;
}

static kafka_codec_result
decompress_frames(LZ4F_dctx *context, const uint8_t *data, size_t length, output *out)
{
    bool between = true;
    const uint8_t *first = data;

    while (has_room(out)) {
        if (between) {
            size_t header = read_frame_header(context, data, length, data == first);
            if (header == 0)
                return KAFKA_CORRUPT;
            data += header;
            length -= header;
        }
        size_t made = out->room - out->length, taken = length;
        size_t wanted = LZ4F_decompress(context, out->data + out->length, &made, data, &taken, NULL);
        if (LZ4F_isError(wanted))
            return KAFKA_CORRUPT;
        out->length += made;
        data += taken;
        length -= taken;
        between = wanted == 0;
        if (between && out->first_frame == 0)
            out->first_frame = out->length;
        if (between && length == 0)
            return KAFKA_DECOMPRESSED;
        if (!between && made == 0 && taken == 0)
            return KAFKA_CORRUPT;
    }
    return KAFKA_TOO_LARGE;
}

static kafka_codec_result
decompress_lz4(const uint8_t *data, size_t length, output *out)
{
    LZ4F_dctx *context;

    if (LZ4F_isError(LZ4F_createDecompressionContext(&context, LZ4F_VERSION)))
        return KAFKA_CORRUPT;
    kafka_codec_result result = decompress_frames(context, data, length, out);
    LZ4F_freeDecompressionContext(context);
    return result;
}

/* --------------------------------------------------------------------------------------------------------- zstd */

static kafka_codec_result
decompress_stream(ZSTD_DStream *stream, const uint8_t *data, size_t length, output *out)
{
    ZSTD_inBuffer in = { data, length, 0 };

    while (has_room(out)) {
        ZSTD_outBuffer made = { out->data, out->room, out->length };
        size_t taken = in.pos, wanted = ZSTD_decompressStream(stream, &made, &in);
        bool advances = made.pos > out->length || in.pos > taken;

        out->length = made.pos;
        if (ZSTD_isError(wanted))
            return ZSTD_getErrorCode(wanted) == ZSTD_error_frameParameter_windowTooLarge ? KAFKA_TOO_LARGE
                                                                                          : KAFKA_CORRUPT;
        if (wanted == 0 && in.pos == in.size)
            return KAFKA_DECOMPRESSED;
        if (!advances)
            return KAFKA_CORRUPT;
    }
    return KAFKA_TOO_LARGE;
}

static kafka_codec_result
decompress_zstd(const uint8_t *data, size_t length, output *out)
{
    ZSTD_DStream *stream = ZSTD_createDStream();

    if (!stream)
        return KAFKA_CORRUPT;
    kafka_codec_result result = decompress_stream(stream, data, length, out);
    ZSTD_freeDStream(stream);
    return result;
}

/* ------------------------------------------------------------------------------------------------------------------ */

kafka_codec_result
kafka_decompress(kafka_codec codec, const uint8_t *data, size_t length, size_t limit, kafka_decompressed *out)
{
    static kafka_codec_result (*const decompressors[])(const uint8_t *, size_t, output *) = {
        [KAFKA_GZIP] = decompress_gzip,
        [KAFKA_SNAPPY] = decompress_snappy,
        [KAFKA_LZ4] = decompress_lz4,
        [KAFKA_ZSTD] = decompress_zstd,
        [KAFKA_ZLIB] = decompress_zlib,
    };
    output made = { .limit = limit };
    kafka_codec_result result = KAFKA_UNKNOWN_CODEC;

    if ((unsigned)codec < G_N_ELEMENTS(decompressors) && decompressors[codec]) {
        set_room(&made, MIN(MAX(length < limit ? length * USUAL_RATIO : limit, FIRST_ROOM), limit + 1));
        result = decompressors[codec](data, length, &made);
    }
    if (made.length > limit) {
        made.length = limit;
        result = KAFKA_TOO_LARGE;
    }
    /* A packet can have many fields that are small: none keeps more room than it needs. */
    *out = (kafka_decompressed){ (uint8_t *)g_realloc(made.data, made.length), made.length,
                                 made.first_frame <= made.length ? made.first_frame : 0, made.odd_framing };
    return result;
}

bool
kafka_may_have_odd_framing(kafka_codec codec, const uint8_t *data, size_t length)
{
    if (codec == KAFKA_SNAPPY && begins_xerial(data, length))
        return big_endian(data + XERIAL_VERSION_OFFSET) != 1 || big_endian(data + XERIAL_OLDEST_OFFSET) != 1;
    return codec == KAFKA_LZ4;
}

bool
kafka_is_lz4_header(const uint8_t *data, size_t length)
{
    LZ4F_dctx *context;
    LZ4F_frameInfo_t info;

    if (LZ4F_isError(LZ4F_createDecompressionContext(&context, LZ4F_VERSION)))
        return true;                    /* nothing speaks against it */

    bool is_valid = !LZ4F_isError(LZ4F_getFrameInfo(context, &info, data, &length));
    LZ4F_freeDecompressionContext(context);
    return is_valid;
}
