/* embedded_secrets.h
 * The key logs in the Decryption Secrets Blocks of the open capture file
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_EMBEDDED_SECRETS_H
#define KAFKA_WIRESHARK_EMBEDDED_SECRETS_H

#include <epan/packet.h>

/** To be called at the first frame of a capture. Without the switch in internals.h, no block is ever found. */
void kafka_watch_embedded_secrets(const packet_info *pinfo);

/** Has Wireshark read such a block so far? It may be for another protocol than TLS. */
bool kafka_has_embedded_secrets(void);

/** Returns whether there is a block for TLS that no earlier call has returned. If so, sets `text` and `length`. */
bool kafka_take_embedded_key_log(const char **text, size_t *length);

/** To be called when a capture is closed. */
void kafka_forget_embedded_secrets(void);

#endif
