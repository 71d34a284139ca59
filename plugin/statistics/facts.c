/* facts.c
 * tshark -z kafka,facts: prints nothing, but gives the tree the fields of wireshark/expert_facts.h
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

void
kafka_register_facts(void)
{
    static const kafka_statistic facts = { .name = "kafka,facts", .needs = KAFKA_NEEDS_EXPERT_FACTS };

    kafka_register_statistic(&facts);
}
