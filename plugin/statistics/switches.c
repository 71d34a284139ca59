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
 *   guessing     The messages are guesses at what pasted bytes are. Many wrong guesses fit a mistake in one field, so
 *                those mistakes are not tried.
 *   live         The statistics report at once what they miss, as missed_traffic.h describes. They also stop waiting
 *                for responses that cannot be read.
 *   packed       The plain records of a batch are one item, which only kafka,items can read, and no filter.
 *   routine      kafka,exchanges gets a last column of that name. It is 1 if all errors of a row are routine, 0 if one
 *                is not, and empty if the row has none.
 *   sessionless  A Fetch gets no hidden items for the topics of its session, unless a filter names their field.
 *                __cluster_metadata stays, because golden takes it for a sign of secrets.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include "missed_traffic.h"

static const struct {
    const char *name;
    unsigned needs;      /* a set of kafka_need */
    void (*start)(void); /* NULL if it only declares needs; may be called several times */
} switches[] = {
    { .name = "facts", .needs = KAFKA_NEEDS_FACTS },
    { .name = "guessing", .needs = KAFKA_NEEDS_ONLY_WIDE_MISTAKES },
    { .name = "live", .needs = KAFKA_NEEDS_LIVE_LINES, .start = kafka_start_missed_traffic },
    { .name = "packed", .needs = KAFKA_NEEDS_PACKED_RECORDS },
    { .name = "routine", .needs = KAFKA_NEEDS_ROUTINE_COLUMN },
    { .name = "sessionless", .needs = KAFKA_NEEDS_OWN_TOPICS },
};

static void
turn_on(const char *argument, const char *rest)
{
    bool has_name = kafka_take_prefix(&rest, ",");

    for (unsigned i = 0; has_name && i < G_N_ELEMENTS(switches); i++) {
        if (strcmp(rest, switches[i].name) != 0)
            continue;
        kafka_declared_needs |= switches[i].needs;
        if (switches[i].start)
            switches[i].start();
        return;
    }
    kafka_refuse_statistic(argument, "there is no such switch");
}

void
kafka_register_switches(void)
{
    static const kafka_statistic statistic = { .name = "kafka,switch", .start = turn_on, .reads_options = true };

    kafka_register_statistic(&statistic);
}
