/* first_responses.c
 * Infers the API and version of a response whose request was sent before the capture began, or in a pause of it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "first_responses.h"

#include <epan/proto_data.h>

#include "apis.h"
#include "heuristics.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/dependencies.h"
#include "wireshark/passes.h"

#define FIRST_RESPONSE_KEY UINT32_C(0xffffffd0) /* of the packet data */

typedef struct {
    kafka_request_kinds kinds;
    const char *client_id;
} later_requests;

void (*kafka_on_unresolved_response)(const kafka_connection *connection);

static kafka_pref_bool is_enabled = true;
static wmem_map_t *foreseen; /* later_requests by TCP stream, or NULL */

bool
kafka_infers_responses(void)
{
    return is_enabled;
}

static later_requests *
foreseen_in(uint32_t stream)
{
    return foreseen ? wmem_map_lookup(foreseen, GUINT_TO_POINTER(stream)) : NULL;
}

void
kafka_foresee_request(uint32_t stream, kafka_request_kind kind, const char *client_id)
{
    later_requests *later = foreseen_in(stream);

    if (!foreseen)
        foreseen = wmem_map_new(wmem_epan_scope(), g_direct_hash, g_direct_equal);
    if (!later) {
        later = wmem_new0(wmem_epan_scope(), later_requests);
        later->client_id = wmem_strdup(wmem_epan_scope(), client_id);
        wmem_map_insert(foreseen, GUINT_TO_POINTER(stream), later);
    }
    kafka_add_request_kind(&later->kinds, kind);
}

static const kafka_request_kinds *
candidates_of(const kafka_connection *connection)
{
    const kafka_request_kinds *own = &connection->conversation.kinds;
    const later_requests *later = foreseen_in(connection->stream);

    return later && later->kinds.count > own->count ? &later->kinds : own;
}

/* Brokers respond in order, so no first response follows one whose request was captured. */
static bool
awaits_first_responses(const kafka_connection *connection)
{
    const kafka_conversation *conversation = &connection->conversation;

    if (conversation->resumed_frame != 0)
        return is_enabled && conversation->answered <= conversation->requests_before_pause;
    return is_enabled && connection->opened.frame == 0 && conversation->answered == 0;
}

bool
kafka_may_infer_response(const kafka_connection *connection)
{
    return awaits_first_responses(connection) && candidates_of(connection)->count > 0;
}

/* Clients count their correlation IDs up, or never change them. */
static const kafka_request_kind *
find_only_fit(const kafka_request_kinds *kinds, tvbuff_t *tvb, packet_info *pinfo, int32_t correlation_id,
              bool is_after_pause)
{
    const kafka_request_kind *found = NULL;

    for (const kafka_request_kind *kind = kinds->all; kind < kinds->all + kinds->count; kind++) {
        bool precedes_pause = kind->frame != 0 && kind->frame < pinfo->num && is_after_pause;
        if ((correlation_id > kind->correlation_id && !precedes_pause) ||
            kafka_fit_response(tvb, pinfo, 0, kind->api_key, kind->api_version) != KAFKA_FITS)
            continue;
        if (found)
            return NULL;
        found = kind;
    }
    return found;
}

typedef enum {
    LATER_RESPONSE,
    AT_START,
    AFTER_PAUSE
} response_kind;

/* Returns whether a response without a request is a first one, and keeps the answer for later passes. */
static response_kind
note_first_response(kafka_connection *connection, packet_info *pinfo)
{
    if (PINFO_FD_VISITED(pinfo))
        return GPOINTER_TO_UINT(p_get_proto_data(wmem_file_scope(), pinfo, proto_kafkashark, FIRST_RESPONSE_KEY));
    if (!awaits_first_responses(connection))
        return LATER_RESPONSE;

    uint32_t resumed = connection->conversation.resumed_frame;
    response_kind kind = resumed != 0 && pinfo->num >= resumed ? AFTER_PAUSE : AT_START;
    if (!kafka_is_only_pass)
        p_set_proto_data(wmem_file_scope(), pinfo, proto_kafkashark, FIRST_RESPONSE_KEY, GUINT_TO_POINTER(kind));
    return kind;
}

static void
report_unresolved(const kafka_connection *connection, const packet_info *pinfo)
{
    kafka_expect_late_need(pinfo);
    if (kafka_on_unresolved_response && !PINFO_FD_VISITED(pinfo))
        kafka_on_unresolved_response(connection);
}

const kafka_request_kind *
kafka_infer_response(kafka_connection *connection, tvbuff_t *tvb, packet_info *pinfo, int32_t correlation_id)
{
    response_kind kind = note_first_response(connection, pinfo);

    if (kind == LATER_RESPONSE)
        return NULL;

    const kafka_request_kind *found =
        find_only_fit(candidates_of(connection), tvb, pinfo, correlation_id, kind == AFTER_PAUSE);
    if (found)
        kafka_depend_on_any_pass(pinfo, found->frame);
    else if (kind == AT_START)
        report_unresolved(connection, pinfo);
    return found;
}

const char *
kafka_infer_client_id(kafka_connection *connection, packet_info *pinfo)
{
    const later_requests *later = foreseen_in(connection->stream);

    if (note_first_response(connection, pinfo) == LATER_RESPONSE)
        return NULL;
    if (connection->conversation.requests > 0) {
        const kafka_request_kind *first = &connection->conversation.kinds.all[0];
        const kafka_api *api = kafka_api_of(first->api_key);
        if (api && !api->request->has_records) /* A client ID does not justify exporting other records. */
            kafka_depend_on_any_pass(pinfo, first->frame);
        return connection->conversation.client_id;
    }
    report_unresolved(connection, pinfo);
    return later && *later->client_id ? kafka_keep_text(later->client_id) : NULL;
}

void
kafka_register_first_responses(module_t *module)
{
    prefs_register_bool_preference(module, "infer_responses", "Infer the API of first responses",
                                   "Decode a response whose request was sent before the capture began by the API and "
                                   "version of another request on its connection, if exactly one of them fits",
                                   &is_enabled);
}
