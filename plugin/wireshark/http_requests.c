/* http_requests.c
 * The host and the URI of the last request on an HTTP connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "http_requests.h"

#include "compat.h"
#include "internals.h"
#include "passes.h"

static wmem_map_t *targets; /* http_req_res_t -> kafka_http_target; NULL: none was ever kept */

const http_conv_t *
kafka_http_of(const conversation_t *conversation)
{
    if (!conversation || !KAFKA_USES_INTERNALS)
        return NULL;
    return conversation_get_proto_data(conversation, proto_get_id_by_filter_name("http"));
}

bool
kafka_has_http_message(const conversation_t *conversation)
{
    const http_conv_t *http = kafka_http_of(conversation);

    return http && http->req_res_tail;
}

kafka_http_target
kafka_last_http_target(const http_conv_t *http)
{
    /* For a response whose request was not captured, Wireshark 4.0 has the URI of the previous request. */
    if (!http || !http->req_res_tail || http->req_res_tail->req_framenum == 0)
        return (kafka_http_target){ NULL, NULL };

    const kafka_http_target *kept = targets ? wmem_map_lookup(targets, http->req_res_tail) : NULL;
    if (kept)
        return *kept;
    return (kafka_http_target){ KAFKA_HTTP_LAST(http)->http_host, KAFKA_HTTP_LAST(http)->request_uri };
}

void
kafka_keep_http_target(packet_info *pinfo)
{
    if (KAFKA_WIRESHARK >= 402 || !kafka_has_gui() || !proto_is_frame_protocol(pinfo->layers, "http"))
        return;

    const http_conv_t *http = kafka_http_of(find_conversation_pinfo(pinfo, 0));
    if (!http || !http->req_res_tail || http->req_res_tail->req_framenum != pinfo->num)
        return;

    kafka_http_target target = kafka_last_http_target(http);
    if (!targets)
        targets = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), g_direct_hash, g_direct_equal);
    wmem_map_insert(targets, http->req_res_tail, wmem_memdup(wmem_file_scope(), &target, sizeof target));
}
