/* unknown_bodies.c
 * The body of a message whose API or version is unknown
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "unknown_bodies.h"

#include "conversation/layout.h"

static bool
is_refused(const kafka_exchange *exchange)
{
    if (!exchange->broker_versions || (uint16_t)exchange->api_key >= KAFKA_OFFERED_APIS)
        return false;

    kafka_offered_range range = kafka_accepted_versions(exchange->broker_versions, exchange->api_key);
    return !range.offered || exchange->api_version > range.last;
}

/*
 * Other bytes, such as a SASL token, may look like a request of an unknown API, so only its response proves one. A
 * client may try any version of ApiVersions (KIP-511), and a broker reads no version that it has not offered.
 */
static bool
may_be_real_traffic(const kafka_dissection *m, const kafka_api *api)
{
    const kafka_exchange *exchange = m->exchange;
    kafka_incomplete reason = m->builder.summary.incomplete;

    if (reason == KAFKA_INCOMPLETE_CLOSED || reason == KAFKA_INCOMPLETE_CAPTURE_END) /* No version could be read. */
        return false;
    if (exchange->api_version < 0 || exchange->sasl || (api && api->response->fallback >= 0))
        return false;
    if (m->is_request)
        return api && exchange->api_version <= KAFKA_MAX_CREDIBLE_VERSION && !is_refused(exchange);
    return exchange->request_frame != 0 && (api || exchange->api_key >= 0);
}

static void
leave_body(kafka_dissection *m, const kafka_api *api)
{
    kafka_message_summary *summary = &m->builder.summary;
    kafka_conversation *conversation = m->conversation;

    summary->is_unknown = true;
    summary->is_unread = may_be_real_traffic(m, api);
    if (summary->is_unread && summary->is_first_pass) {
        unsigned bit =
            api && !api->is_private ? MIN((unsigned)api->key, KAFKA_OTHER_UNREAD_API) : KAFKA_OTHER_UNREAD_API;
        conversation->unread_apis[bit / 64] |= UINT64_C(1) << bit % 64;
        if (conversation->unread_frame == 0)
            conversation->unread_frame = summary->last_segment.frame;
    }
    kafka_show_undecoded(&m->reader, m->tree, m->reader.offset, tvb_reported_length(m->reader.tvb));
}

void
kafka_show_unknown_api(kafka_dissection *m)
{
    const kafka_reader *r = &m->reader;

    kafka_add_expert_info(m->tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_UNKNOWN_API, "Unknown API key %d",
                          m->exchange->api_key);
    leave_body(m, nullptr);
}

void
kafka_show_unknown_version(kafka_dissection *m, const kafka_api *api, const kafka_message *body)
{
    const kafka_reader *r = &m->reader;

    kafka_add_expert_info(m->tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_UNKNOWN_VERSION,
                          "Unknown version: %s v%d (known: v%d to v%d)", api->name, m->exchange->api_version,
                          body->versions.first, body->versions.last);
    leave_body(m, api);
}
