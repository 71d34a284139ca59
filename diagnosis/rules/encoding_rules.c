/* encoding_rules.c
 * Reports why a message does not fit its schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "checks.h"

#include "summary/mistakes.h"
#include "violations.h"

static kafka_rule_id
rule_of_mistake(const kafka_dissection *m, const kafka_mistake *mistake)
{
    switch (mistake->kind) {
    case KAFKA_OTHER_HEADER:
        return KAFKA_RULE_HEADER_VERSION;
    case KAFKA_OTHER_VERSION:
        if (mistake->has_failed)
            return KAFKA_RULE_SCHEMA;
        return m->builder.summary.is_refused ? KAFKA_RULE_UNREADABLE_VERSION : KAFKA_RULE_BODY_VERSION;
    case KAFKA_LENGTH_TYPE:
        return KAFKA_RULE_LENGTH_TYPE;
    case KAFKA_COMPACT_CLIENT_ID:
        return KAFKA_RULE_CLIENT_ID;
    case KAFKA_NO_TAG_COUNT:
        return KAFKA_RULE_TAG_COUNT;
    case KAFKA_WRONG_MARKER:
        return KAFKA_RULE_MARKER;
    case KAFKA_WRONG_TAG_SIZE:
        return mistake->next ? KAFKA_RULE_SCHEMA : KAFKA_RULE_TAG_SIZE;
    case KAFKA_PLAIN_COUNT:
        return KAFKA_RULE_COMPACT_LENGTH;
    case KAFKA_ODD_REFUSAL:
        return mistake->has_failed ? KAFKA_RULE_SCHEMA : KAFKA_RULE_REFUSAL;
    default:
        return KAFKA_RULE_SCHEMA;
    }
}

static void
report_flaw(kafka_dissection *m, const char *message)
{
    const kafka_reader *r = &m->reader;
    const kafka_flaw *flaw = &r->checks.flaw;
    const char *field = flaw->hf > 0 ? kafka_field_in_schema(r->pinfo->pool, flaw->hf) : NULL;

    switch (flaw->kind) {
    case KAFKA_NO_FLAW:
        break;
    case KAFKA_UNSORTED_TAG:
        KAFKA_VIOLATION(m, KAFKA_RULE_TAG_ORDER, NULL, flaw->at, "the tags in %s do not ascend at tag %u", message,
                        (uint32_t)flaw->number);
        break;
    case KAFKA_ODD_MARKER:
        KAFKA_VIOLATION(m, KAFKA_RULE_ODD_MARKER, NULL, flaw->at, "%s has the marker %d in %s", field, flaw->number,
                        message);
        break;
    case KAFKA_ODD_NULL:
        KAFKA_VIOLATION(m, KAFKA_RULE_ODD_NULL, NULL, flaw->at, "%s has the length %d in %s", field, flaw->number,
                        message);
        break;
    case KAFKA_PADDED_TAG:
        KAFKA_VIOLATION(m, flaw->at + (uint32_t)flaw->number == r->end ? KAFKA_RULE_TRAILING_BYTES : KAFKA_RULE_SCHEMA,
                        NULL, flaw->at, "the tagged field %s has %d byte%s after its content in %s", field,
                        flaw->number, plurality(flaw->number, "", "s"), message);
        break;
    case KAFKA_MISPLACED_TAG:
        KAFKA_VIOLATION(m, KAFKA_RULE_TAG_VERSION, NULL, flaw->at, "%s has tag %u, which belongs to other versions",
                        message, (uint32_t)flaw->number);
        break;
    case KAFKA_LONG_STRING:
        KAFKA_VIOLATION(m, KAFKA_RULE_STRING_LENGTH, NULL, flaw->at, "%s has more than %d bytes in %s", field,
                        INT16_MAX, message);
        break;
    case KAFKA_FORBIDDEN_NULL:
        KAFKA_VIOLATION(m, KAFKA_RULE_NULL, NULL, flaw->at, "%s is null in %s", field, message);
        break;
    case KAFKA_BROKEN_TAG:
        KAFKA_VIOLATION(m, KAFKA_RULE_SCHEMA, NULL, flaw->at,
                        "in %s, the tagged field %s of size %d cannot be decoded from byte %u on", message, field,
                        flaw->number, flaw->at);
        break;
    }
}

void
kafka_report_encoding(kafka_dissection *m, const kafka_message *body)
{
    const kafka_reader *r = &m->reader;
    const kafka_flaw *flaw = &r->checks.flaw;
    const kafka_mistake *mistake = m->builder.summary.mistake;
    const char *message = wmem_strdup_printf(r->pinfo->pool, "%s v%d", body->name, m->exchange->api_version);

    if (mistake)
        KAFKA_VIOLATION(m, rule_of_mistake(m, mistake), NULL, mistake->at, "%s",
                        kafka_describe_mistakes(r->pinfo->pool, mistake));
    else if (r->failure != KAFKA_FINE && flaw->kind != KAFKA_BROKEN_TAG)
        KAFKA_VIOLATION(m, KAFKA_RULE_SCHEMA, NULL, r->failure_offset, "%s cannot be decoded from byte %u on", message,
                        r->failure_offset);
    else if (left(r) == 0 || flaw->kind == KAFKA_BROKEN_TAG)
        report_flaw(m, message);
    else if (flaw->kind != KAFKA_NO_FLAW) /* the flaw may be only an effect of the misreading */
        KAFKA_VIOLATION(m, m->builder.summary.is_refused ? KAFKA_RULE_UNREADABLE : KAFKA_RULE_SCHEMA, NULL, flaw->at,
                        "%s does not fit its schema: byte %u is invalid, and the fields end %u byte%s before the "
                        "message does",
                        message, flaw->at, left(r), plurality(left(r), "", "s"));
    else
        KAFKA_VIOLATION(m, KAFKA_RULE_TRAILING_BYTES, NULL, r->offset, "%s has %u byte%s after its last field", message,
                        left(r), plurality(left(r), "", "s"));
}
