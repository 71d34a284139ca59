/* tls_reason_lines.c
 * tshark -z kafka,tls_reasons: the words for each reason why TLS stays encrypted
 *
 * The internal statistic kafka,tls_reasons prints a JSON line for each reason, with the parts of its warning.
 * scripts/update-causes copies them into the Python package, because a scan also warns without running tshark.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include "tls/explanations.h"
#include "types/json_line.h"

void
kafka_start_tls_reason_lines(const char *argument _U_, const char *rest _U_)
{
    for (unsigned obstacle = 0; obstacle < KAFKA_TLS_OBSTACLES; obstacle++) {
        const kafka_tls_explanation *explanation = &kafka_tls_explanations[obstacle];
        const char *more = explanation->needs_earlier_start ? KAFKA_LOG_BEFOREHAND : nullptr;
        g_autofree char *fact = g_strjoin(" ", explanation->outcome, explanation->reason, nullptr);
        g_autofree char *remedy = g_strjoin(" ", explanation->remedy, more, nullptr);
        wmem_strbuf_t *line = kafka_new_typed_line("tls_reason");

        kafka_add_json_text(line, "reason", explanation->name);
        kafka_add_json_text(line, "fact", fact);
        kafka_add_json_text(line, "remedy", remedy);
        kafka_print_json_line(line);
    }
}
