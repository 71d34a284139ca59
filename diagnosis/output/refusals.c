/* refusals.c
 * Refuses a selector, and gives the kafkashark command the reason as data
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "refusals.h"

#include <stdio.h>

#include "types/json_line.h"

wmem_strbuf_t *
kafka_begin_refusal(const char *kind)
{
    wmem_strbuf_t *facts = wmem_strbuf_new(wmem_epan_scope(), "{");

    kafka_add_json_text(facts, "refusal", kind);
    return facts;
}

void
kafka_refuse_with_facts(const char *argument, const char *reason, wmem_strbuf_t *facts)
{
    if (kafka_statistic_needs(KAFKA_NEEDS_FACTS)) {
        kafka_add_json_text(facts, "reason", reason);
        fprintf(stderr, "%s}\n", wmem_strbuf_get_str(facts));
    }
    kafka_refuse_statistic(argument, reason);
}
