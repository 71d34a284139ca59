/* copies.c
 * Lets a statistic count a message once, although the capture has it on both legs of a connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "copies.h"

#include <wsutil/wslog.h>

#include "legs/evidence.h"
#include "wireshark/item_limit.h"
#include "wireshark/passes.h"

#define SLOTS 4096

/* What a statistic has received of a connection. */
typedef struct {
    uint64_t connection; /* its ID */

    /* Its correlation IDs of the responses that its second leg has delivered before `is_received` was set. */
    int32_t first_early, last_early;
    bool has_early;

    bool is_received;
    bool is_second_leg; /* at its last message */
} receipt;

static wmem_map_t *statistics; /* statistic -> SLOTS receipts; a connection displaces the one in its slot */

static receipt *
receipt_of(const void *statistic, uint64_t connection)
{
    if (!statistics)
        statistics = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), g_direct_hash, g_direct_equal);

    receipt *all = wmem_map_lookup(statistics, statistic);
    if (!all) {
        all = wmem_alloc0_array(wmem_file_scope(), receipt, SLOTS);
        wmem_map_insert(statistics, statistic, all);
    }

    receipt *found = &all[connection % SLOTS];
    if (found->connection != connection)
        *found = (receipt){ .connection = connection };
    return found;
}

static void
warn_of_late_decision(const kafka_connection *connection)
{
    static bool has_warned;

    if (has_warned)
        return;
    has_warned = true;
    ws_log(KAFKA_LOG_DOMAIN, LOG_LEVEL_WARNING,
           "A single pass found out too late whether TCP stream %u is a copy after NAT or a proxy. Its first messages, "
           "and those of similar streams, may be counted twice or left out. Add -2 for exact counts.",
           connection->stream);
}

bool
kafka_is_copy(const void *statistic, const kafka_message_summary *message)
{
    if (!message->conversation)
        return false;

    const kafka_connection *connection = kafka_connection_of(message->conversation);
    receipt *own = receipt_of(statistic, connection->id);
    int32_t id = message->correlation_id;
    bool was_early = !message->is_request && own->has_early && id >= own->first_early && id <= own->last_early;

    if (kafka_is_only_pass && own->is_received && own->is_second_leg != message->is_second_leg)
        warn_of_late_decision(connection);
    own->is_received = true;
    own->is_second_leg = message->is_second_leg;
    if (!message->is_second_leg)
        return was_early;

    receipt *first = receipt_of(statistic, kafka_first_leg_of(connection));
    if (first->is_received)
        return true;

    /* A response passes the second leg first. If a filter selects only responses, the first leg may still follow. */
    if (!message->is_request) {
        const kafka_twins *twins = message->exchange ? kafka_earlier_twins(message->exchange) : NULL;
        if (twins)
            id = twins->first_correlation_id;
        if (!first->has_early)
            first->first_early = id;
        first->last_early = id;
        first->has_early = true;
    }
    return was_early;
}

void
kafka_reset_copies(const void *statistic)
{
    if (statistics && wmem_map_contains(statistics, statistic))
        wmem_free(wmem_file_scope(), wmem_map_remove(statistics, statistic));
}
