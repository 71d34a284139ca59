/* headers.c
 * libFuzzer feeds the header parser of the fast path by itself
 *
 * An input is a byte for the link type, two for the number of bytes that were not captured, and the frame.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "wireshark/frame_headers.h"

#define PREFIX_LENGTH 3

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static bool
is_within(const uint8_t *frame, uint32_t size, const void *part, uint32_t length)
{
    const uint8_t *start = part;

    return start >= frame && start <= frame + size && length <= (uint32_t)(frame + size - start);
}

int
LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    if (length < PREFIX_LENGTH)
        return 0;

    const uint8_t *frame = bytes + PREFIX_LENGTH;
    uint32_t captured = (uint32_t)length - PREFIX_LENGTH, missing = (uint32_t)bytes[1] << 8 | bytes[2];
    kafka_frame_headers headers;
    const kafka_tcp_segment *segment = &headers.segment;

    if (!kafka_read_frame_headers((kafka_link)(bytes[0] % KAFKA_LINK_COUNT), frame, captured, captured + missing,
                                  &headers))
        return 0;
    g_assert_true(is_within(frame, captured, headers.source.data, (uint32_t)headers.source.len));
    g_assert_true(is_within(frame, captured, headers.destination.data, (uint32_t)headers.destination.len));
    g_assert_true(is_within(frame, captured, segment->payload, segment->captured));
    g_assert_cmpuint(segment->captured, <=, segment->length);
    g_assert_cmpuint(segment->length - segment->captured, <=, missing);
    return 0;
}
