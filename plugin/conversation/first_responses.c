/* first_responses.c
 * Infers the API and version of a response whose request was sent before the capture began
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "first_responses.h"

#include "heuristics.h"
#include "wireshark/compat.h"

void (*kafka_on_undecoded_response)(const kafka_connection *connection);

static kafka_pref_bool is_enabled = true;
static wmem_map_t *foreseen; /* kafka_request_kinds by TCP stream, or NULL */

void
kafka_foresee_request(uint32_t stream, kafka_request_kind kind)
{
    if (!foreseen)
        foreseen = wmem_map_new(wmem_epan_scope(), g_direct_hash, g_direct_equal);

    kafka_request_kinds *kinds = wmem_map_lookup(foreseen, GUINT_TO_POINTER(stream));
    if (!kinds) {
        kinds = wmem_new0(wmem_epan_scope(), kafka_request_kinds);
        wmem_map_insert(foreseen, GUINT_TO_POINTER(stream), kinds);
    }
    kafka_add_request_kind(kinds, kind);
}

static const kafka_request_kinds *
candidates_of(const kafka_connection *connection)
{
    const kafka_request_kinds *own = &connection->conversation.kinds;
    const kafka_request_kinds *all = foreseen ? wmem_map_lookup(foreseen, GUINT_TO_POINTER(connection->stream)) : NULL;

    return all && all->count > own->count ? all : own;
}

/* Brokers respond in order, so no first response follows one whose request was captured. */
static bool
awaits_first_responses(const kafka_connection *connection)
{
    return is_enabled && connection->opened.frame == 0 && connection->conversation.answered == 0;
}

bool
kafka_may_infer_response(const kafka_connection *connection)
{
    return awaits_first_responses(connection) && candidates_of(connection)->count > 0;
}

/* Clients count their correlation IDs up, or never change them. */
static const kafka_request_kind *
find_only_fit(const kafka_request_kinds *kinds, tvbuff_t *tvb, packet_info *pinfo, int32_t correlation_id)
{
    const kafka_request_kind *found = NULL;

    for (const kafka_request_kind *kind = kinds->all; kind < kinds->all + kinds->count; kind++) {
        if (correlation_id > kind->correlation_id ||
            kafka_fit_response(tvb, pinfo, 0, kind->api_key, kind->api_version) != KAFKA_FITS)
            continue;
        if (found)
            return NULL;
        found = kind;
    }
    return found;
}

const kafka_request_kind *
kafka_infer_response(kafka_connection *connection, tvbuff_t *tvb, packet_info *pinfo, int32_t correlation_id)
{
    uint32_t *last_frame = &connection->conversation.first_responses_end;

    if (PINFO_FD_VISITED(pinfo) ? pinfo->num > *last_frame : !awaits_first_responses(connection))
        return NULL;
    *last_frame = MAX(*last_frame, pinfo->num);

    const kafka_request_kind *found = find_only_fit(candidates_of(connection), tvb, pinfo, correlation_id);
    if (!found && kafka_on_undecoded_response && !PINFO_FD_VISITED(pinfo))
        kafka_on_undecoded_response(connection);
    return found;
}

void
kafka_register_first_responses(module_t *module)
{
    prefs_register_bool_preference(module, "infer_responses", "Infer the API of first responses",
                                   "Decode a response whose request was sent before the capture began by the API and "
                                   "version of another request on its connection, if exactly one of them fits",
                                   &is_enabled);
}
