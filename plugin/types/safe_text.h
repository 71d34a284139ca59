/* safe_text.h
 * Makes text from the wire safe to print and to store
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_SAFE_TEXT_H
#define KAFKA_TYPES_SAFE_TEXT_H

#include <epan/packet.h>

/**
 * A copy of a text in which U+2028 and U+2029 are escaped, as labels and JSON escape other characters; NULL if it has
 * neither. Wireshark and GLib take these separators of lines and paragraphs for printable.
 */
char *kafka_escape_separators(wmem_allocator_t *scope, const char *text);

/**
 * A copy of a name, or of a line of names, in which an asterisk replaces each secret, such as the key in a connection
 * string that was configured as a user name or client ID; NULL if it has none. See docs/security.md.
 */
char *kafka_conceal_secrets(wmem_allocator_t *scope, const char *name);

#endif
