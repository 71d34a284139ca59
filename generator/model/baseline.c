/* baseline.c
 * What the generated code knows, as a set of fingerprints
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "baseline.h"

#include <stdlib.h>

/* What a fingerprint, or a part of one, stands for. */
enum {
    NAME = 1,
    MESSAGE,
    ROLE,
    ERROR_CODE,
    NULLABLE,
    RECORDS,
    TAG,
    END
};

/* One version of a message, whose fingerprints are added to `prints`, or else looked up in `known`. */
typedef struct {
    int version;
    GArray *prints;
    const baseline *known;
    bool is_known;
    unsigned field_count;
} survey;

static guint64
mix(guint64 print, gint64 number)
{
    print = (print ^ (guint64)number) * G_GUINT64_CONSTANT(0x9e3779b97f4a7c15) + 1;
    return print ^ print >> 32;
}

static guint64
mix_text(guint64 print, const char *text)
{
    for (; *text; text++)
        print = mix(print, (guchar)*text);
    return mix(print, END);
}

static int
compare_prints(const void *left, const void *right)
{
    guint64 a = *(const guint64 *)left, b = *(const guint64 *)right;

    return (a > b) - (a < b);
}

static bool
contains(const baseline *b, guint64 print)
{
    return b->count > 0 && bsearch(&print, b->prints, b->count, sizeof print, compare_prints);
}

static void
note(survey *s, guint64 print)
{
    if (s->prints)
        g_array_append_val(s->prints, print);
    else
        s->is_known = s->is_known && contains(s->known, print);
}

static guint64 layout_of_fields(survey *s, const GPtrArray *fields, guint64 path);

/* `path` identifies the field in its version. A null struct has a marker byte; other types have a special length. */
static guint64
layout_of_field(survey *s, const field *f, guint64 path)
{
    bool is_nullable = versions_has(f->nullable, s->version);
    bool is_fixed = f->has_flexible && !versions_has(f->flexible, s->version);
    guint64 layout = mix(f->kind == TYPE_RECORDS ? TYPE_BYTES : f->kind, f->array << 8 | is_fixed << 9);

    if (is_nullable)
        note(s, mix(path, NULLABLE));
    if (f->kind == TYPE_RECORDS)
        note(s, mix(path, RECORDS));
    if (!f->structure)
        return layout;
    return mix(mix(layout, is_nullable && !f->array), (gint64)layout_of_fields(s, f->structure->fields, path));
}

/* Returns the fingerprint of the untagged fields. Each tagged field has one of its own. */
static guint64
layout_of_fields(survey *s, const GPtrArray *fields, guint64 path)
{
    guint64 layout = 0;
    int position = 0;

    for (unsigned i = 0; i < fields->len && s->field_count++ < MAX_EXPANDED_FIELDS; i++) {
        const field *f = fields->pdata[i];
        if (!versions_has(f->present, s->version))
            continue;
        if (versions_has(f->tagged, s->version)) {
            guint64 tag = mix(mix(path, TAG), f->tag);
            gint64 content = (gint64)layout_of_field(s, f, tag);
            note(s, mix(mix_text(tag, f->name), content));
            if (f->kafka_name && s->prints)
                note(s, mix(mix_text(tag, f->kafka_name), content));
        } else {
            layout = mix(layout, (gint64)layout_of_field(s, f, mix(path, --position)));
        }
    }
    return mix(layout, END);
}

static guint64
identity_of(const message *m)
{
    guint64 kind = mix(MESSAGE, m->kind << 8 | m->content);

    if (m->content == CONTENT_NONE && !message_has_header(m))
        return mix_text(kind, m->name);
    return mix_text(mix(kind, m->api_key), m->topic ? m->topic : "");
}

static void
survey_version(survey *s, const message *m)
{
    guint64 path = mix(identity_of(m), s->version);
    guint64 framing = mix(mix(path, versions_has(m->flexible, s->version)), message_header(m, s->version));

    note(s, mix(framing, (gint64)layout_of_fields(s, m->fields, path)));
}

static guint64
print_of_role(const char *role_name, unsigned number, type_kind kind)
{
    return mix(mix(mix_text(ROLE, role_name), number), kind);
}

static void
add_name(GArray *prints, const message *m, const char *name)
{
    guint64 names[] = { mix_text(NAME, name), mix_text(identity_of(m), name) };

    g_array_append_vals(prints, names, G_N_ELEMENTS(names));
}

void
baseline_add_message(GArray *prints, const message *m)
{
    add_name(prints, m, m->name);
    if (m->kafka_name)
        add_name(prints, m, m->kafka_name);
    for (int version = m->valid.first; version <= MIN(m->valid.last, MAX_OVERLAY_VERSION); version++)
        survey_version(&(survey){ .version = version, .prints = prints }, m);
}

void
baseline_add_role(GArray *prints, const char *role_name, unsigned number, type_kind kind)
{
    guint64 print = print_of_role(role_name, number, kind);

    g_array_append_val(prints, print);
}

void
baseline_add_error(GArray *prints, int code, const char *name)
{
    guint64 print = mix(mix_text(ERROR_CODE, name), code);

    g_array_append_val(prints, print);
}

baseline
baseline_of(GArray *prints)
{
    unsigned count = 0;

    g_array_sort(prints, compare_prints);
    guint64 *all = (guint64 *)(void *)prints->data;
    for (unsigned i = 0; i < prints->len; i++) {
        if (count == 0 || all[i] != all[count - 1])
            all[count++] = all[i];
    }
    return (baseline){ all, count };
}

bool
baseline_has_name(const baseline *b, const char *name)
{
    return contains(b, mix_text(NAME, name));
}

bool
baseline_has_message(const baseline *b, const message *m)
{
    return contains(b, mix_text(identity_of(m), m->name));
}

bool
baseline_reads(const baseline *b, const message *m, int version)
{
    survey s = { .version = version, .known = b, .is_known = true };

    survey_version(&s, m);
    return s.is_known;
}

bool
baseline_has_role(const baseline *b, const char *role_name, unsigned number, type_kind kind)
{
    return contains(b, print_of_role(role_name, number, kind));
}

bool
baseline_has_error(const baseline *b, int code, const char *name)
{
    return contains(b, mix(mix_text(ERROR_CODE, name), code));
}
