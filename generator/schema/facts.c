/* facts.c
 * What Kafka keeps in its code instead of its schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "facts.h"

#include <string.h>

#define API_VERSIONS        18
#define CONTROLLED_SHUTDOWN 7

int
facts_header(const message *m, int version)
{
    bool is_flexible = versions_has(m->flexible, version);

    if (m->kind == MESSAGE_RESPONSE)
        return is_flexible && m->api_key != API_VERSIONS ? 1 : 0;
    if (m->api_key == CONTROLLED_SHUTDOWN && version == 0)
        return 0;
    return is_flexible ? 2 : 1;
}

/** Kafka's ControlRecordType, and what it writes for each. */
static void
add_control_types(message *m)
{
    static const struct {
        const char *name;
        int type;
    } known[] = {
        { "EndTxnMarker", 0 }, /* ABORT */
        { "EndTxnMarker", 1 }, /* COMMIT */
        { "LeaderChangeMessage", 2 }, { "SnapshotHeaderRecord", 3 }, { "SnapshotFooterRecord", 4 },
        { "KRaftVersionRecord", 5 },  { "VotersRecord", 6 },
    };

    for (unsigned i = 0; i < G_N_ELEMENTS(known); i++) {
        if (strcmp(m->name, known[i].name) == 0)
            g_array_append_val(m->control_types, known[i].type);
    }
}

void
facts_add(message *m)
{
    if (message_has_header(m) && m->headers->len == 0) {
        for (int version = m->valid.first; version <= m->valid.last; version++)
            message_add_header(m, version, facts_header(m, version));
    }
    if (m->kind == MESSAGE_DATA && m->control_types->len == 0)
        add_control_types(m);
    if (m->kind == MESSAGE_RESPONSE && m->api_key == API_VERSIONS && m->fallback < 0 && versions_has(m->valid, 0))
        m->fallback = 0; /* KIP-511 */
}
