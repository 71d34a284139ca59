/* mistake_search.c
 * The trials in the search for the likely mistake in a message, and the likeliest of those that fit
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "mistake_search.h"

#include "conversation/apis.h"
#include "plausibility.h"

/* The budget, in bytes, is that of a search for a message in a segment. */
#define FREE_BUDGET     65536
#define BUDGET_PER_BYTE 32

constexpr unsigned MIN_DISTINCTIVE_BYTES = 3;

int64_t
kafka_budget_for(const kafka_reader *r)
{
    return FREE_BUDGET + (int64_t)BUDGET_PER_BYTE * r->captured;
}

void
kafka_read_header(kafka_mistake_search *s, kafka_reading *header, int16_t version, kafka_change change)
{
    kafka_begin_reading(header, s->reader, s->header, version, KAFKA_SIZE_LENGTH);
    header->change = change;
    while (header->state == KAFKA_IS_READING && header->work < s->budget)
        kafka_read_place(header);
    s->budget -= header->work;
}

void
kafka_begin_body(const kafka_mistake_search *s, kafka_reading *r, const kafka_reading *header, int16_t version)
{
    kafka_begin_reading(r, s->reader, s->body, version, header->offset);
    if (header->state != KAFKA_HAS_ENDED)
        r->state = KAFKA_HAS_FAILED;
    r->evidence = header->evidence;
    r->print = header->print;
    r->count = header->count;
    r->first = header->first;
}

bool
kafka_finish_reading(kafka_mistake_search *s, kafka_reading *r, bool allows_unknown_tags)
{
    bool fits = kafka_read_to_end(r, s->budget, allows_unknown_tags);

    s->budget -= r->work;
    return fits;
}

bool
kafka_is_distinctive(const kafka_reader *r, uint32_t offset)
{
    unsigned found = 0;

    for (; offset < r->captured && found < MIN_DISTINCTIVE_BYTES; offset++)
        if (!kafka_is_filler(r->data[offset]))
            found++;
    return found == MIN_DISTINCTIVE_BYTES;
}

static bool
say_the_same(const kafka_mistake_fit *a, const kafka_mistake_fit *b)
{
    if (a->is_local || b->is_local)
        return a->print == b->print;
    return a->kind == b->kind && a->first.at == b->first.at;
}

void
kafka_add_fit(kafka_mistake_search *s, const kafka_mistake_fit *fit)
{
    unsigned at = 0;

    while (at < s->fit_count && !say_the_same(&s->fits[at], fit))
        at++;
    if (at < s->fit_count && s->fits[at].kind == KAFKA_OTHER_VERSION && fit->kind == KAFKA_WRONG_FIELD) {
        if (!s->fits[at].first.place) /* The two versions differ in this field. */
            s->fits[at].first = fit->first;
        return;
    }
    if (at == array_length(s->fits))
        at--;
    if (at == s->fit_count)
        s->fit_count++;
    else if (s->fits[at].evidence >= fit->evidence)
        return;
    for (; at > 0 && s->fits[at - 1].evidence < fit->evidence; at--)
        s->fits[at] = s->fits[at - 1];
    s->fits[at] = *fit;
}
