/* support.c
 * The limits for the messages of an overlay
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "support.h"

#define MAX_FIELDS 1000 /* Kafka's messages have under 100 */
#define MAX_DEPTH  16   /* of structs; Kafka's have up to 7. KAFKA_JSON_DEPTH in the plugin depends on this. */

static unsigned
count_fields(const GPtrArray *fields)
{
    unsigned count = fields ? fields->len : 0;

    for (unsigned i = 0; fields && i < fields->len; i++)
        count += count_fields(((const field *)fields->pdata[i])->fields);
    return count;
}

bool
support_check_size(const model *unit, diag *d)
{
    unsigned errors = diag_count(d);

    for (unsigned i = 0; i < unit->messages->len; i++) {
        const message *m = unit->messages->pdata[i];
        unsigned count = count_fields(m->fields) + m->common->len;
        for (unsigned j = 0; j < m->common->len; j++)
            count += count_fields(((const structure *)m->common->pdata[j])->fields);
        if (count > MAX_FIELDS)
            diag_error(d, m->at, NULL, "%s has more than %d fields", m->name, MAX_FIELDS);
        if (m->valid.last > MAX_OVERLAY_VERSION)
            diag_error(d, m->at, NULL, "%s has versions above %d", m->name, MAX_OVERLAY_VERSION);
    }
    return diag_count(d) == errors;
}

/* Returns why the plugin cannot read a field, or NULL. */
static const char *
fault_of(const message *m, const field *f, unsigned depth, unsigned count)
{
    if (count > MAX_EXPANDED_FIELDS)
        return "exceeds the limit of " G_STRINGIFY(MAX_EXPANDED_FIELDS) " fields, in which each use of a struct counts";
    if (depth > MAX_DEPTH)
        return "is inside of more than " G_STRINGIFY(MAX_DEPTH) " structs";
    if (f->bits || f->length != LENGTH_BY_VERSION)
        return "has \"bits\" or \"length\", which are not part of Kafka's format";
    if (f->kind == TYPE_RECORDS && (f->array || !message_has_header(m)))
        return "has records, which only a single field of a request or response can have";
    return NULL;
}

/* Stops at the first error. */
static bool
check_fields(const message *m, const GPtrArray *fields, unsigned depth, unsigned *count, diag *d)
{
    for (unsigned i = 0; i < fields->len; i++) {
        const field *f = fields->pdata[i];
        const char *fault = fault_of(m, f, depth, ++*count);
        if (fault)
            diag_error(d, f->at, m->name, "field \"%s\" %s", f->name, fault);
        if (fault || (f->structure && !check_fields(m, f->structure->fields, depth + 1, count, d)))
            return false;
    }
    return true;
}

void
support_check_layout(const model *unit, diag *d)
{
    for (unsigned i = 0; i < unit->messages->len; i++) {
        const message *m = unit->messages->pdata[i];
        check_fields(m, m->fields, 0, &(unsigned){ 0 }, d);
    }
}
