/* overlay.c
 * Lays another Kafka's schemas over ours, version by version
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "overlay.h"

#include "error_codes.h"
#include "model/modules.h"
#include "names/assign.h"
#include "schema/parse.h"
#include "schema/resolve.h"
#include "schema/validate.h"
#include "support.h"
#include "tree.h"

#include <string.h>

typedef struct {
    diag *d;
    const baseline *b;
    bool takes_all;
    overlay *result;
    GHashTable *names; /* folded_name() -> message*, of the layers */
} context;

/* Topics */

static const char *
known_topic(const baseline *b, const message *m)
{
    for (const module *one = modules; one->name; one++) {
        message placed = *m;
        placed.topic = (char *)one->topic;
        if (one->topic && baseline_has_message(b, &placed))
            return one->topic;
    }
    return NULL;
}

/* The topic of Apache's records among the messages, if they are of the same kind as `m` and all in one topic. */
static const char *
topic_of_neighbors(const baseline *b, const GPtrArray *messages, const message *m)
{
    const char *topic = NULL;

    for (unsigned i = 0; i < messages->len; i++) {
        const message *other = messages->pdata[i];
        bool is_alike =
            other->content != CONTENT_NONE && (other->content == CONTENT_RECORD) == (m->content == CONTENT_RECORD);
        const char *its = is_alike ? known_topic(b, other) : NULL;
        if (its && topic && its != topic)
            return NULL;
        topic = its ? its : topic;
    }
    return topic;
}

/* A jar and a plain folder do not say to which topic a record belongs. Returns false if that remains unknown. */
static bool
find_topic(const context *c, const GPtrArray *messages, message *m)
{
    if (m->content == CONTENT_NONE || m->topic)
        return true;

    const char *topic = known_topic(c->b, m);
    if (!topic)
        topic = topic_of_neighbors(c->b, messages, m);
    m->topic = g_strdup(topic || m->content != CONTENT_RECORD ? topic : MODULE_METADATA_TOPIC);
    if (!m->topic)
        diag_error(c->d, m->at, NULL, "the topic of %s is unknown: add a \"topic\" to it", m->name);
    return m->topic != NULL;
}

/* Units */

/* Kafka's trees also have data that is in no message or topic, and until 4.0, coordinator records without a type. */
static bool
is_on_wire(const context *c, const message *m)
{
    return !versions_empty(m->valid) &&
           (m->kind != MESSAGE_DATA || m->content != CONTENT_NONE || baseline_has_message(c->b, m));
}

/* Returns the messages of the files, which the caller has to free. */
static GPtrArray *
parse_files(const context *c, const char *source, const GPtrArray *files)
{
    GPtrArray *messages = g_ptr_array_new();

    for (unsigned i = 0; i < files->len; i++) {
        const source_file *file = files->pdata[i];
        g_autofree char *path = g_strconcat(source, G_DIR_SEPARATOR_S, file->name, NULL);
        if (!g_str_has_suffix(path, ".json")) {
            error_codes_read(c->d, (place){ diag_file(c->d, path), 0 }, file, c->b, c->result->errors);
            continue;
        }

        g_autoptr(message) m = parse_message(c->d, path, "overlay", file->text, file->length, ORIGIN_OVERLAY);
        if (!m || !is_on_wire(c, m))
            continue;
        m->overlay_file = g_utf8_make_valid(file->name, -1);
        if (m->content != CONTENT_NONE && !m->topic)
            m->topic = g_strdup(tree_topic_of(file));
        g_ptr_array_add(messages, g_steal_pointer(&m));
    }
    return messages;
}

/* What identifies a message on the wire. A request and its response have the same. For the caller to free. */
static char *
identity_of(const message *m)
{
    if (m->content == CONTENT_NONE && !message_has_header(m))
        return g_strdup(m->name);
    return g_strdup_printf("%d %d %s", m->api_key, m->content == CONTENT_KEY, m->topic ? m->topic : "");
}

/* Takes the messages. Those with one identity are one unit, in which a request comes first. */
static void
form_units(const context *c, GPtrArray *messages)
{
    g_autoptr(GHashTable) by_identity = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(model) homeless = model_new();

    for (unsigned i = 0; i < messages->len; i++) {
        message *m = messages->pdata[i];
        if (!find_topic(c, messages, m)) {
            g_ptr_array_add(homeless->messages, m);
            continue;
        }
        g_autofree char *identity = identity_of(m);
        model *unit = g_hash_table_lookup(by_identity, identity);
        if (!unit) {
            unit = model_new();
            g_hash_table_insert(by_identity, g_steal_pointer(&identity), unit);
            g_ptr_array_add(c->result->units, unit);
        }
        g_ptr_array_insert(unit->messages, m->kind == MESSAGE_REQUEST ? 0 : -1, m);
    }
}

static bool
is_sound(const context *c, model *unit)
{
    unsigned errors = diag_count(c->d);

    if (support_check_size(unit, c->d))
        resolve(unit, c->d);
    if (diag_count(c->d) == errors)
        validate_overlay(unit, c->d);
    if (diag_count(c->d) == errors)
        support_check_layout(unit, c->d);
    return diag_count(c->d) == errors;
}

/* Whether the unit is the baseline's, perhaps under an older name, and not another one with its key. */
static bool
continues(const context *c, const model *unit)
{
    for (unsigned i = 0; i < unit->messages->len; i++) {
        const message *m = unit->messages->pdata[i];
        bool is_alone = message_has_header(m) && unit->messages->len == 1;
        if (!baseline_has_message(c->b, m) && (is_alone || !baseline_reads(c->b, m, m->valid.first)))
            return false;
    }
    return true;
}

/* A request or response may come alone only if the baseline has the other. */
static bool
is_complete(const context *c, const model *unit)
{
    const message *m = unit->messages->pdata[0];

    if (!message_has_header(m) || unit->messages->len == 2)
        return true;
    diag_error(c->d, m->at, NULL, "%s is left out, because API key %d has no valid %s", m->name, m->api_key,
               m->kind == MESSAGE_REQUEST ? "response" : "request");
    return false;
}

/* Names that differ only in case or underscores may give one name in C and in filters. For the caller to free. */
static char *
folded_name(const message *m)
{
    char *folded = g_strdup(m->name), *to = folded;

    for (const char *from = m->name; *from; from++) {
        if (*from != '_')
            *to++ = g_ascii_tolower(*from);
    }
    *to = '\0';
    return folded;
}

static bool
has_new_names(const context *c, const model *unit)
{
    for (unsigned i = 0; i < unit->messages->len; i++) {
        const message *m = unit->messages->pdata[i];
        g_autofree char *name = folded_name(m);
        const message *other = g_hash_table_lookup(c->names, name);
        if (other) {
            diag_error(c->d, m->at, NULL, "duplicate message \"%s\": see %s", m->name, other->at.file);
            return false;
        }
    }
    return true;
}

static layer_kind
kind_of(const message *m)
{
    if (m->content != CONTENT_NONE)
        return m->content == CONTENT_RECORD ? LAYER_RECORD : m->content == CONTENT_KEY ? LAYER_KEY : LAYER_VALUE;
    return m->kind == MESSAGE_REQUEST ? LAYER_REQUEST : m->kind == MESSAGE_RESPONSE ? LAYER_RESPONSE : LAYER_NAMED;
}

static void
add_layer(const context *c, message *m, bool is_continued)
{
    layer made = { m, kind_of(m), is_continued, g_new0(bool, (gsize)m->valid.last + 1) };
    bool reads_any = false;

    for (int version = m->valid.first; version <= m->valid.last; version++) {
        made.reads[version] = !is_continued || c->takes_all || !baseline_reads(c->b, m, version);
        reads_any |= made.reads[version];
    }
    if (reads_any) {
        g_array_append_val(c->result->layers, made);
        g_hash_table_insert(c->names, folded_name(m), m);
    } else {
        g_free(made.reads);
    }
}

static void
add_unit(const context *c, model *unit)
{
    if (!is_sound(c, unit) || !has_new_names(c, unit))
        return;

    bool is_continued = continues(c, unit);
    if (!is_continued && !is_complete(c, unit))
        return;
    for (unsigned i = 0; i < unit->messages->len; i++)
        add_layer(c, unit->messages->pdata[i], is_continued);
}

static void
add_roles(GArray *prints, const GPtrArray *fields, const names *n)
{
    for (unsigned i = 0; i < fields->len; i++) {
        const field *f = fields->pdata[i];
        if (f->role)
            baseline_add_role(prints, f->role, names_role(n, f->role)->number, f->kind);
    }
}

baseline
overlay_baseline(GArray *prints, const model *m, const names *n)
{
    const value_set *errors = names_enumeration(n, "error");

    for (unsigned i = 0; i < m->messages->len; i++) {
        const message *one = m->messages->pdata[i];
        if (strcmp(one->folder, "rpc") != 0 && strcmp(one->folder, "data") != 0) /* Kafka has no schema for it */
            continue;
        baseline_add_message(prints, one);
        add_roles(prints, one->fields, n);
        for (unsigned j = 0; j < one->structures->len; j++)
            add_roles(prints, ((const structure *)one->structures->pdata[j])->fields, n);
    }
    for (unsigned i = 0; errors && i < errors->values->len; i++) {
        const named_value *error = &g_array_index(errors->values, named_value, i);
        baseline_add_error(prints, error->value, error->name);
    }
    return baseline_of(prints);
}

overlay *
overlay_new(diag *d, const char *source, const GPtrArray *files, const baseline *b, bool takes_all)
{
    overlay *o = g_new(overlay, 1);
    g_autoptr(GHashTable) by_name = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    context c = { d, b, takes_all, o, by_name };

    o->layers = g_array_new(FALSE, FALSE, sizeof(layer));
    o->errors = value_set_new("error");
    o->units = g_ptr_array_new_with_free_func((GDestroyNotify)model_free);

    g_autoptr(GPtrArray) messages = parse_files(&c, source, files);
    form_units(&c, messages);
    for (unsigned i = 0; i < o->units->len; i++)
        add_unit(&c, o->units->pdata[i]);
    return o;
}

void
overlay_free(overlay *o)
{
    if (!o)
        return;
    for (unsigned i = 0; i < o->layers->len; i++)
        g_free(g_array_index(o->layers, layer, i).reads);
    g_array_unref(o->layers);
    value_set_free(o->errors);
    g_ptr_array_unref(o->units);
    g_free(o);
}

void
overlay_assign_names(overlay *o, names *n, const baseline *b)
{
    for (unsigned i = 0; i < o->layers->len; i++) {
        const layer *one = &g_array_index(o->layers, layer, i);
        assign_overlay_names(one->message, n, b, one->continues || baseline_has_name(b, one->message->name));
    }
}
