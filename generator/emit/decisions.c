/* decisions.c
 * Roles that the value of another field decides
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "emitters.h"

void
emit_undecided_roles(writer *w, const part *p, const names *n)
{
    for (unsigned i = 0; i < p->fields->len; i++) {
        const char *default_role;
        if (!part_decides_late(p, i, n, &default_role))
            continue;

        g_autofree char *otherwise = role_constant(default_role);
        g_autofree char *condition =
            versions_condition(((const field *)p->fields->pdata[i])->present, p->present, "r->version");
        if (condition)
            writer_line(w, "r->decided_role = %s ? KAFKA_UNDECIDED : %s;", condition, otherwise);
        else
            writer_line(w, "r->decided_role = KAFKA_UNDECIDED;");
    }
}

static void
emit_choices(writer *w, const decision *d)
{
    writer_line(w, "static const kafka_decision %s_decisions[] = {", d->by);
    for (unsigned i = 0; i < d->choices->len; i++) {
        const choice *c = d->choices->pdata[i];
        g_autofree char *constant = role_constant(c->role);
        g_autofree char *text = writer_quote(c->value);
        if (d->enumeration)
            writer_line(w, "    { %d, NULL, %s },", c->number, constant);
        else
            writer_line(w, "    { 0, %s, %s },", text, constant);
    }
    writer_line(w, "    { 0, NULL, KAFKA_NO_ROLE },");
    writer_line(w, "};");
    writer_blank(w);
}

void
emit_decisions(writer *w, const names *n)
{
    g_autoptr(writer) by = writer_new();
    g_autoptr(writer) on = writer_new();

    for (unsigned i = 0; i < n->roles->len; i++) {
        const role *r = n->roles->pdata[i];
        const decision *d = names_decision(n, r->name);
        g_autofree char *constant = role_constant(r->name);
        if (d) {
            emit_choices(w, d);
            writer_line(by, "    [%s] = %s_decisions,", constant, r->name);
        }
        if (names_is_decided(n, r->name))
            writer_line(on, "    [%s] = true,", constant);
    }
    writer_line(w, "const kafka_decision *const kafka_decisions[KAFKA_ROLE_COUNT] = {");
    writer_line(w, "%s};", n->decisions->len > 0 ? writer_text(by) : "    [KAFKA_NO_ROLE] = NULL,\n");
    writer_blank(w);
    writer_line(w, "const bool kafka_decided_roles[KAFKA_ROLE_COUNT] = {");
    writer_line(w, "%s};", n->decisions->len > 0 ? writer_text(on) : "    [KAFKA_NO_ROLE] = false,\n");
    writer_blank(w);
}
