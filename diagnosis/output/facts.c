/* facts.c
 * -z kafka,facts: the reader is a kafkashark command, which needs facts in the place of some sentences
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "facts.h"

#include <stdio.h>

#include "types/json_line.h"

static bool prints_facts;

void
kafka_start_facts(const char *argument _U_, const char *rest _U_)
{
    prints_facts = true;
}

bool
kafka_prints_facts(void)
{
    return prints_facts;
}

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
    if (prints_facts) {
        kafka_add_json_text(facts, "reason", reason);
        fprintf(stderr, "%s}\n", wmem_strbuf_get_str(facts));
    }
    kafka_refuse_statistic(argument, reason);
}
