/* ascii.h
 * Text of printable ASCII characters alone, as most is: it can be copied as it is
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_ASCII_H
#define KAFKA_TYPES_ASCII_H

#include <epan/packet.h>

/** Are all characters printable ones of ASCII, which format_text() leaves as they are? True if there are none. */
bool kafka_is_printable(const char *text, size_t length);

/** A copy of a text with a NUL behind it, in `scope`: wmem_strndup() looks at each character. */
char *kafka_copy_text(wmem_allocator_t *scope, const char *text, size_t length);

/** `length` bytes of a buffer as UTF-8, what is none of it replaced as Wireshark does, in `scope`; "" if there are none. */
const char *kafka_text_at(wmem_allocator_t *scope, tvbuff_t *tvb, uint32_t offset, int32_t length);

#endif
