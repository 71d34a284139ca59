/* scripts.h
 * Whether a Lua script takes part in the dissection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_SCRIPTS_H
#define KAFKA_WIRESHARK_SCRIPTS_H

#include <epan/packet.h>

/**
 * Is this the ID of a script's protocol? Wireshark registers _ws.lua after the protocols of all plugins, and before it
 * runs any script, wherever that is stored.
 *
 * Reload Lua Plugins frees the handles and fields of such a protocol while the capture is open, and tells no plugin. So
 * in the window, a pointer to one of them may be invalid in the next frame.
 */
bool kafka_is_script(int protocol);

/**
 * Has a script registered a protocol, as each of its dissectors and postdissectors needs? The only other way for a
 * script to see a packet is a tap listener, which requires a tree.
 */
bool kafka_has_lua_protocol(void);

/** Gives the same answer quickly, while a capture is open. */
bool kafka_dissects_with_lua(void);

#endif
