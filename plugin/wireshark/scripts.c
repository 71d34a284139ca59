/* scripts.c
 * Whether a Lua script takes part in the dissection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "scripts.h"

#include <epan/wmem_scopes.h>

bool
kafka_is_script(int protocol)
{
    static int lua;

    if (lua <= 0)
        lua = proto_get_id_by_filter_name("_ws.lua");
    return lua > 0 && protocol > lua;
}

bool
kafka_has_lua_protocol(void)
{
    void *cookie;

    for (int id = proto_get_first_protocol(&cookie); id != -1; id = proto_get_next_protocol(&cookie))
        if (kafka_is_script(id))
            return true;
    return false;
}

bool
kafka_dissects_with_lua(void)
{
    static wmem_map_t *answers; /* It is emptied with each capture, which Wireshark reads again after new scripts. */
    void *answer;

    if (!answers)
        answers = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), g_direct_hash, g_direct_equal);
    if (!wmem_map_lookup_extended(answers, NULL, NULL, &answer))
        wmem_map_insert(answers, NULL, answer = GINT_TO_POINTER(kafka_has_lua_protocol()));
    return answer != NULL;
}
