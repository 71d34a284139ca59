/* refusals.c
 * Refuses a selector, and gives the kafkashark command the reason as data
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "refusals.h"

#include <stdio.h>

#include "types/json_line.h"

void
kafka_refuse_with_facts(const char *argument, const char *reason, wmem_strbuf_t *facts)
{
    if (kafka_statistic_needs(KAFKA_NEEDS_FACTS)) {
        kafka_add_json_text(facts, "reason", reason);
        fprintf(stderr, "%s}\n", wmem_strbuf_get_str(facts));
    }
    kafka_refuse_statistic(argument, reason);
}
