/* registry_evidence.c
 * Whether an HTTP server is a schema registry
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "registry_evidence.h"

#include <epan/to_str.h>

#define SEARCHED_LENGTH 4096 /* bytes at the beginning of a body */

static const char *const own_paths[] = { "/schemas/ids/",       "/schemas/guids/",
                                         "/ids/globalIds/",     "/ids/contentIds/",
                                         "/ids/contentHashes/", "/apis/registry/",
                                         "/apis/ccompat/",      NULL };

/* Without white space. The key "schema" alone is common, but not with the text of a schema as its value. */
static const char *const own_keys[] = { "\"schema\":\"{",
                                        "\"schema\":\"[",
                                        "\"schema\":\"\\\"",
                                        "\"schema\":\"syntax",
                                        "\"schemaType\":\"AVRO\"",
                                        "\"schemaType\":\"PROTOBUF\"",
                                        "\"artifactType\":\"AVRO\"",
                                        "\"artifactType\":\"PROTOBUF\"",
                                        NULL };

static bool
contains_any(const char *text, const char *const *parts)
{
    for (; *parts; parts++)
        if (strstr(text, *parts))
            return true;
    return false;
}

static const char *
beginning_without_space(wmem_allocator_t *pool, tvbuff_t *body)
{
    unsigned length = MIN(tvb_captured_length(body), SEARCHED_LENGTH), kept = 0;
    const uint8_t *bytes = tvb_get_ptr(body, 0, (int)length);
    char *text = wmem_alloc(pool, length + 1);

    for (unsigned i = 0; i < length; i++)
        if (!g_ascii_isspace(bytes[i]))
            text[kept++] = (char)bytes[i];
    text[kept] = '\0';
    return text;
}

bool
kafka_is_evident_registry(packet_info *pinfo, bool is_response, const char *uri, tvbuff_t *body, bool has_own_type)
{
    static wmem_map_t *registries; /* a set of addresses with their ports */
    const char *host = address_to_str(pinfo->pool, is_response ? &pinfo->src : &pinfo->dst);
    const char *server = wmem_strdup_printf(pinfo->pool, "%s %u", host, is_response ? pinfo->srcport : pinfo->destport);

    if (!registries)
        registries = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), wmem_str_hash, g_str_equal);
    if (wmem_map_contains(registries, server))
        return true;
    if (!has_own_type && !contains_any(uri, own_paths) &&
        !contains_any(beginning_without_space(pinfo->pool, body), own_keys))
        return false;
    wmem_map_insert(registries, wmem_strdup(wmem_file_scope(), server), NULL);
    return true;
}
