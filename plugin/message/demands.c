/* demands.c
 * Decides who wants a message, by the rows of demand_table.h
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "batch_links.h"
#include "cluster/topic_proofs.h"
#include "context.h"
#include "conversation/apis.h"
#include "embedded/topic_dissectors.h"
#include "error_subjects.h"
#include "lag.h"
#include "leg_fields.h"
#include "observer/observer.h"
#include "parties.h"
#include "records/records.h"
#include "selection.h"
#include "summary/acknowledgements.h"
#include "tap.h"
#include "topic_column.h"
#include "types/role_fields.h"
#include "wireshark/dependencies.h"
#include "wireshark/needs.h"
#include "wireshark/passes.h"

#define WANTS(names)                            ((demands & (names)) != 0)
#define DECIDE(name, place, condition, ...)     demands |= (condition) ? (name) : 0;
#define MARK_ROLES(name, place, condition, ...) kafka_mark_roles(KAFKA_ROLES(__VA_ARGS__), listeners, name);

G_STATIC_ASSERT(1 << KAFKA_DEMAND_COUNT <= KAFKA_FOR_JSON);

static G_GNUC_NO_INLINE const uint32_t *
make_listeners(int16_t api_key)
{
    uint32_t *listeners = wmem_alloc_array(wmem_epan_scope(), uint32_t, KAFKA_ROLE_COUNT);

    for (unsigned role = 0; role < KAFKA_ROLE_COUNT; role++) {
        const uint16_t *parts = kafka_info_part_of_role[role];
        listeners[role] = KAFKA_FOR_SUMMARY | KAFKA_FOR_JSON | (parts[false] || parts[true] ? KAFKA_FOR_INFO : 0) |
                          (kafka_decisions[role] || kafka_decided_roles[role] ? KAFKA_FOR_LATER_MESSAGES : 0);
    }
    KAFKA_DEMANDS(MARK_ROLES)
    kafka_mark_observed_roles(api_key, listeners, KAFKA_FOR_ANALYSIS);
    return listeners;
}

/* Returns the consumers of each role in the messages of an API. Unknown and private APIs share the last key. */
static inline const uint32_t *
listeners_of(unsigned key)
{
    static const uint32_t **by_key;

    if (!by_key)
        by_key = wmem_alloc0_array(wmem_epan_scope(), const uint32_t *, kafka_api_count + 1);
    if (!by_key[key])
        by_key[key] = make_listeners((int16_t)key);
    return by_key[key];
}

bool
kafka_find_message_demands(kafka_dissection *m)
{
    kafka_reader *r = &m->reader;
    bool is_first_pass = !PINFO_FD_VISITED(r->pinfo);
    uint32_t demands = 0;

    if (m->tree && !kafka_message_is_wanted(m->tree) && !kafka_subdissectors_are_wanted(m->tree))
        m->tree = NULL;
    KAFKA_MESSAGE_DEMANDS(DECIDE)
    r->listening = demands;
    r->listeners = listeners_of(kafka_api_count);
    return is_first_pass || WANTS(KAFKA_FOR_DESCRIPTION | KAFKA_FOR_EXPERT_INFOS) || kafka_credentials_are_listed() ||
           kafka_is_late_need_expected(r->pinfo);
}

void
kafka_find_body_demands(kafka_dissection *m, const kafka_api *api, const kafka_message *body, int16_t version)
{
    kafka_reader *r = &m->reader;
    bool is_first_pass = !PINFO_FD_VISITED(r->pinfo);
    bool is_about_batches = (api->request->has_records || body->has_records) && !api->is_private;
    bool has_batch_events = is_about_batches || kafka_delimits_transaction(m);

    if (G_UNLIKELY(kafka_selection.kinds)) {
        if (m->is_new_request) /* the selectors need the client ID now */
            kafka_keep_parties(m->exchange, &m->builder.summary, r->pinfo->pool);
        m->builder.summary.is_ruled_out = kafka_rule_out(r, &m->builder.summary, body, version);
        if (m->builder.summary.is_ruled_out)
            kafka_find_message_demands(m);
    }

    uint32_t demands = r->listening;
    KAFKA_BODY_DEMANDS(DECIDE)
    if (WANTS(KAFKA_FOR_INFO) && body->lacks_info) { /* the column then shows the first few fields */
        r->summary = &m->info.fields;
        demands |= KAFKA_FOR_SUMMARY;
    }
    r->listening = demands;
    r->listeners = listeners_of(kafka_apache_key(api));
    if (WANTS(KAFKA_FOR_BATCH_INDEX | KAFKA_FOR_BATCH_LINKS))
        kafka_begin_batch_links(m);
    if (r->references && body->has_records)
        r->references->shows_records = kafka_records_are_wanted(m->tree);
}
