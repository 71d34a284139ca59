/* mistake_search.c
 * The trials in the search for the likely mistake in a message, and what they find
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "mistake_search.h"

#include "conversation/apis.h"

/* The budget, in bytes, is that of a search for a message in a segment. */
#define FREE_BUDGET     65536
#define BUDGET_PER_BYTE 32
#define MIN_COST        64 /* of a trial */

int64_t
kafka_budget_for(const kafka_reader *r)
{
    return FREE_BUDGET + (int64_t)BUDGET_PER_BYTE * r->captured;
}

kafka_reader
kafka_try_reading(kafka_mistake_search *s, kafka_reading reading)
{
    kafka_reader r;

    kafka_reader_init(&r, s->reader->tvb, s->reader->pinfo);
    kafka_tell_roles(&r, reading.on_role, reading.context);
    if (reading.changes)
        kafka_change_rules(&r, reading.changes);
    r.quiet = r.checks.limits_tags = true;
    r.offset = reading.offset;
    if (s->budget <= 0 || reading.offset == 0)
        kafka_fail(&r, KAFKA_TOO_MANY_ITEMS);
    kafka_read_message(&r, NULL, reading.part, (int16_t)reading.version);
    s->budget -= MAX(r.offset - reading.offset, MIN_COST);
    return r;
}

bool
kafka_is_credible_text(const uint8_t *bytes, uint32_t length)
{
    for (uint32_t i = 0; i < length; i++)
        if (g_ascii_iscntrl(bytes[i]) && !g_ascii_isspace(bytes[i]))
            return false;
    return g_utf8_validate((const char *)bytes, (gssize)length, NULL);
}

void
kafka_check_string(kafka_reader *r, proto_tree *tree _U_, kafka_role role _U_, const kafka_value *value)
{
    if (value->hf <= 0 || value->length <= 0 || proto_registrar_get_nth((unsigned)value->hf)->type != FT_STRING)
        return;
    if (!kafka_is_credible_text(r->data + value->offset, (uint32_t)value->length))
        kafka_fail(r, KAFKA_TOO_MANY_ITEMS);
}

uint32_t
kafka_end_of_header(kafka_mistake_search *s, int version, kafka_changed_rules *changes)
{
    kafka_reader r = kafka_try_reading(s, (kafka_reading){ s->header, version, KAFKA_SIZE_LENGTH, changes,
                                                           changes ? kafka_check_string : NULL, NULL });

    return r.failure == KAFKA_FINE ? r.offset : 0;
}

/* Any bytes fit into an unknown tagged field, so a reading that needs one proves nothing. */
bool
kafka_body_fits(kafka_mistake_search *s, uint32_t offset, int version, kafka_changed_rules *changes)
{
    kafka_reader r =
        kafka_try_reading(s, (kafka_reading){ s->body, version, offset, changes, kafka_check_string, NULL });

    return !kafka_is_misfit(&r) && !r.checks.unknown_tag_end;
}

bool
kafka_has_evidence(const kafka_reader *r, uint32_t offset, unsigned needed)
{
    for (; offset < r->captured && needed > 0; offset++)
        if (r->data[offset] != 0 && r->data[offset] != UINT8_MAX)
            needed--;
    return needed == 0;
}

void
kafka_add_mistake(kafka_mistake_search *s, kafka_mistake_kind kind, uint32_t at, const char *format, ...)
{
    wmem_allocator_t *pool = s->reader->pinfo->pool;
    kafka_mistake **last = &s->found;
    va_list arguments;

    for (; *last; last = &(*last)->next)
        if ((*last)->kind == kind && (*last)->at == at)
            return;
    *last = wmem_new(pool, kafka_mistake);
    va_start(arguments, format);
    **last = (kafka_mistake){ .kind = kind, .at = at, .text = wmem_strdup_vprintf(pool, format, arguments) };
    va_end(arguments);
}
