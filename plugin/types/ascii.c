/* ascii.c
 * Text of printable ASCII characters alone, as most is: it can be copied as it is
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "ascii.h"

#define EACH(byte) (UINT64_C(0x0101010101010101) * (byte))

/*
 * Wireshark's functions treat each character, which is much of what a short message costs. This looks at eight at once:
 * the highest bit of a byte of the sums is set for a control character, for DEL and for what is not ASCII, and maybe for
 * what stands behind one.
 */
static inline bool
are_printable(uint64_t text)
{
    return ((text | (text - EACH(' ')) | (text + EACH(1))) & EACH(0x80)) == 0;
}

bool
kafka_is_printable(const char *text, size_t length)
{
    uint64_t eight, last = EACH(' ');

    if (length < sizeof last) {
        while (length > 0)
            last = last << 8 | (uint8_t)text[--length];
        return are_printable(last);
    }

    const char *tail = text + length - sizeof last;
    for (; text < tail; text += sizeof eight) {
        memcpy(&eight, text, sizeof eight);
        if (!are_printable(eight))
            return false;
    }
    memcpy(&last, tail, sizeof last);
    return are_printable(last);
}

char *
kafka_copy_text(wmem_allocator_t *scope, const char *text, size_t length)
{
    char *copy = (char *)wmem_alloc(scope, length + 1);

    memcpy(copy, text, length);
    copy[length] = '\0';
    return copy;
}

const char *
kafka_text_at(wmem_allocator_t *scope, tvbuff_t *tvb, uint32_t offset, int32_t length)
{
    if (length <= 0)
        return "";

    const char *text = (const char *)tvb_get_ptr(tvb, (int)offset, length);
    return kafka_is_printable(text, (size_t)length) || g_utf8_validate(text, length, NULL)
               ? kafka_copy_text(scope, text, (size_t)length)
               : (const char *)tvb_get_string_enc(scope, tvb, (int)offset, length, ENC_UTF_8);
}
