/* switches.c
 * tshark -z kafka,switch,NAME: changes what the other statistics and the tree give our programs
 *
 * The internal statistic kafka,switch has no output of its own. It can be given several times, and must precede the
 * statistics that it changes. NAME is one of:
 *
 *   facts        Our programs get as data what is otherwise only in sentences. The tree gets the hidden fields of
 *                wireshark/expert_facts.h. kafka,select also reports an unknown cause or an unmatched name as a JSON
 *                line on standard error, and prints the addresses that may belong to a selected broker. kafka,clients
 *                prints nothing for an empty table, and the lines of kafka,list have the parts of their summaries.
 *   live         The statistics report at once what they miss, as missed_traffic.h describes. They also stop waiting
 *                for responses that cannot be read.
 *   origins      Findings name the file of each frame. The diagnosis adds this switch: see its core/origins.h.
 *   routine      kafka,exchanges gets a last column of that name. It is 1 if all errors of a row are routine, 0 if one
 *                is not, and empty if the row has none.
 *   sessionless  A Fetch gets no hidden items for the topics of its session, unless a filter names their field.
 *                __cluster_metadata stays, because golden takes it for a sign of secrets.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include "missed_traffic.h"

static GSList *switches; /* const kafka_switch */

void
kafka_register_switch(const kafka_switch *added)
{
    switches = g_slist_prepend(switches, (void *)added);
}

static void
turn_on(const char *argument, const char *rest)
{
    bool has_name = kafka_take_prefix(&rest, ",");

    for (const GSList *at = switches; has_name && at; at = at->next) {
        const kafka_switch *candidate = at->data;
        if (strcmp(rest, candidate->name) != 0)
            continue;
        kafka_declared_needs |= candidate->needs;
        if (candidate->start)
            candidate->start();
        return;
    }
    kafka_refuse_statistic(argument, "there is no such switch");
}

void
kafka_register_switches(void)
{
    static const kafka_statistic statistic = { .name = "kafka,switch", .start = turn_on, .reads_options = true };
    static const kafka_switch own[] = {
        { .name = "facts", .needs = KAFKA_NEEDS_FACTS },
        { .name = "live", .needs = KAFKA_NEEDS_LIVE_LINES, .start = kafka_start_missed_traffic },
        { .name = "routine", .needs = KAFKA_NEEDS_ROUTINE_COLUMN },
        { .name = "sessionless", .needs = KAFKA_NEEDS_OWN_TOPICS },
    };

    kafka_register_statistic(&statistic);
    for (unsigned i = 0; i < G_N_ELEMENTS(own); i++)
        kafka_register_switch(&own[i]);
}
