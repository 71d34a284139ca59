/* embedded_secrets.c
 * The key logs in the Decryption Secrets Blocks of the open capture file
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "embedded_secrets.h"

#include <wiretap/secrets-types.h>
#include <wiretap/wtap.h>

#include "internals.h"

static GArray *blocks; /* wtap_block_t. The array grows while the file is read, and is emptied when it is closed. */
static unsigned taken;

/*
 * No function leads from a packet to its file. But the private struct of a session begins with its packet provider, and
 * that begins with the file. tls_get_master_key_map() is exported only from 4.4 on, and has no order of the sessions.
 */
void
kafka_watch_embedded_secrets(const packet_info *pinfo)
{
    wtap **provider = KAFKA_USES_INTERNALS && pinfo->epan ? *(wtap ***)pinfo->epan : NULL;
    wtap_dump_params parameters;

    if (!provider || !*provider)
        return;
    wtap_dump_params_init_no_idbs(&parameters, *provider);
    if (parameters.dsbs_growing)
        blocks = g_array_ref((GArray *)parameters.dsbs_growing);
    wtap_dump_params_cleanup(&parameters);
}

bool
kafka_has_embedded_secrets(void)
{
    return blocks && blocks->len > 0;
}

bool
kafka_take_embedded_key_log(const char **text, size_t *length)
{
    while (blocks && taken < blocks->len) {
        const wtapng_dsb_mandatory_t *block =
            wtap_block_get_mandatory_data(g_array_index(blocks, wtap_block_t, taken++));
        if (block->secrets_type == SECRETS_TYPE_TLS && block->secrets_len > 0) {
            *text = (const char *)block->secrets_data;
            *length = block->secrets_len;
            return true;
        }
    }
    return false;
}

void
kafka_forget_embedded_secrets(void)
{
    g_clear_pointer(&blocks, g_array_unref);
    taken = 0;
}
