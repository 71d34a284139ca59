/* tolerance.c
 * Reads on after the flaws that Kafka tolerates
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tolerance.h"

static bool
is_whole_for_kafka(const kafka_reader *r)
{
    kafka_reader trial = kafka_trial_reader(r, NULL, NULL);

    trial.offset = r->message_offset;
    trial.end = r->captured;
    trial.checks.main_reader = &trial;
    trial.checks.tolerance = KAFKA_TOLERATED;
    kafka_read_fields(&trial, NULL, r->message);
    return !kafka_is_misfit(&trial) && trial.checks.flaw.kind <= KAFKA_LAST_TOLERATED_FLAW;
}

bool
kafka_tolerates(kafka_reader *r, kafka_flaw flaw)
{
    if (r->checks.main_reader != r)
        return false;
    if (r->checks.tolerance == KAFKA_UNTRIED)
        r->checks.tolerance = is_whole_for_kafka(r) ? KAFKA_TOLERATED : KAFKA_NOT_TOLERATED;
    if (r->checks.tolerance == KAFKA_NOT_TOLERATED)
        return false;
    kafka_note_flaw(r, flaw);
    return true;
}

void
kafka_show_tolerated(const kafka_reader *r, proto_tree *tree, kafka_expert otherwise, const char *format, ...)
{
    va_list arguments;

    if (r->quiet)
        return;
    va_start(arguments, format);
    kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_TOLERATED_FLAW, "%s",
                          wmem_strdup_vprintf(r->pinfo->pool, format, arguments));
    va_end(arguments);
    kafka_add_filters_of(tree, r->tvb, r->offset, otherwise);
}
