/* scripts.h
 * Whether a Lua script takes part in the dissection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_SCRIPTS_H
#define KAFKA_WIRESHARK_SCRIPTS_H

#include <epan/packet.h>
#include <stdbool.h>

/**
 * Has a script registered a protocol, as each of its dissectors and postdissectors needs? Wireshark registers _ws.lua
 * after the protocols of all plugins, and before it runs any script, wherever that is stored. The only other way for a
 * script to see a packet is a tap listener, which requires a tree.
 */
static inline bool
kafka_has_lua_protocol(void)
{
    int lua = proto_get_id_by_filter_name("_ws.lua");
    void *cookie;

    for (int id = proto_get_first_protocol(&cookie); lua > 0 && id != -1; id = proto_get_next_protocol(&cookie))
        if (id > lua)
            return true;
    return false;
}

/** Gives the same answer quickly, while a capture is open. */
bool kafka_dissects_with_lua(void);

#endif
