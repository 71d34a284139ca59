/* assign.c
 * Gives fields, structs and messages their labels, C names, filter names, descriptions, roles and formats
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "assign.h"
#include "check.h"
#include "field_aliases.h"
#include "private_fields.h"
#include "qualified.h"
#include "special_values.h"

#include <string.h>

/* What has a name that must be unique. */
typedef struct {
    const void *owner;                  /* the struct or message with this field */
    const field *field;                 /* or NULL */
    guint32 mask;                       /* of one of its bit fields; 0: the field itself */
    bool given;                         /* the name is from names.json or aliases.json */
    char *where;
} claim;

typedef struct {
    names *names;
    diag *diag;
    GHashTable *identifiers;            /* name -> claim */
    GHashTable *filters;                /* name -> claim */
    GHashTable *aliases;                /* path of a field -> the alias that names it; NULL for an overlay */

    message *message;
    structure *structure;               /* whose fields are named; NULL: the message's own */
    const char *where;                  /* for errors: "FetchRequest.FetchTopic" */

    /* Only for a message of an overlay, which has no `diag`, `identifiers` and `filters` */
    const baseline *baseline;
    unsigned *serial;                   /* ends each C name */
} context;

static void
free_claim(void *data)
{
    claim *c = data;
    g_free(c->where);
    g_free(c);
}

static char *
where_of(const message *m, const structure *s, const field *f)
{
    return g_strjoin(".", m->name, s ? s->name : f ? f->name : NULL, s && f ? f->name : NULL, NULL);
}

/*
 * Fields of the same type may share a name: those with the same name in different versions of a struct, and those with
 * the same filter name in names.json or aliases.json.
 */
static bool
may_share(const claim *a, const claim *b)
{
    if (!a->field || !b->field || a->field->kind != b->field->kind || a->mask != b->mask)
        return false;
    return (a->given && b->given) || (a->owner == b->owner && a->field->array == b->field->array &&
                                      g_str_equal(a->field->name, b->field->name));
}

/* Registers the name `text`, which it frees or keeps, or notes an error if it is already used. */
static void
take(const context *c, GHashTable *table, const char *kind, char *text, place at, claim mine)
{
    mine.owner = c->structure ? (const void *)c->structure : c->message;
    claim *other = g_hash_table_lookup(table, text);
    if (!other) {
        mine.where = where_of(c->message, c->structure, mine.field);
        g_hash_table_insert(table, text, g_memdup2(&mine, sizeof mine));
        return;
    }
    if (!may_share(other, &mine))
        diag_error(c->diag, at, c->where, "%s \"%s\" is already used by %s", kind, text, other->where);
    g_free(text);
}

static void
take_identifier(const context *c, place at, const field *f, const char *before, const char *c_name, const char *after)
{
    if (c->identifiers)
        take(c, c->identifiers, "C name", g_strconcat(before, c_name, after, NULL), at, (claim){ .field = f });
}

static void
take_filter(const context *c, place at, const field *f, const char *filter, const char *after, bool given)
{
    if (c->filters)
        take(c, c->filters, "filter name", g_strconcat(filter, after, NULL), at, (claim){ .field = f, .given = given });
}

/* For the caller to free. */
static char *
c_name_in(const context *c, const char *owner, const char *snake)
{
    return c->serial ? g_strdup_printf("%s_%s_%u", owner, snake, ++*c->serial) : g_strconcat(owner, "_", snake, NULL);
}

static void
apply_entry(const context *c, const char *key, const char *found[ATTRIBUTES])
{
    const entry *e = names_find(c->names->fields, key);

    for (unsigned a = 0; e && a < ATTRIBUTES; a++) {
        if (e->attributes[a].given)
            found[a] = e->attributes[a].text;
    }
}

/* The keys in "fields" that match apply, the least specific first: "*Id", "TopicId", "Message.Struct.TopicId". */
static void
find_attributes(const context *c, const field *f, const char *path, const char *found[ATTRIBUTES])
{
    g_autofree char *pattern = g_strconcat("*", f->name, NULL);

    if (f->entity_type) {
        g_autofree char *entity = names_snake(c->names, f->entity_type);
        const role *r = names_role(c->names, entity);
        found[ATTRIBUTE_ROLE] = r ? r->name : NULL;
    }
    for (size_t i = strlen(f->name); i-- > 0;) {
        char covered = pattern[i];
        pattern[i] = '*';
        apply_entry(c, pattern + i, found);
        pattern[i] = covered;
    }
    apply_entry(c, f->name, found);
    apply_entry(c, path, found);
}

/* "topic_id" is "Topic id". For the caller to free. */
static char *
in_words(const char *snake)
{
    char *text = g_strdelimit(g_strdup(snake), "_", ' ');
    text[0] = g_ascii_toupper(text[0]);
    return text;
}

/* A copy of UTF-8 text with a space for each line break and other control character. For the caller to free. */
static char *
one_line(const char *text)
{
    char *line = g_strdup(text), *to = line;

    for (const char *next; *text; text = next) {
        next = g_utf8_next_char(text);
        if (g_ascii_isprint(*text) || g_unichar_isprint(g_utf8_get_char(text))) {
            while (text < next)
                *to++ = *text++;
        } else {
            *to++ = ' ';
        }
    }
    *to = '\0';
    return line;
}

/* From the glossary, or made from the name. For the caller to free. */
static char *
describe(const context *c, place at, const char *name, const char *snake, const char *exact_key)
{
    const char *common = name ? names_text(c->names->glossary, name, ATTRIBUTE_TEXT) : NULL;
    const char *exact = names_text(c->names->glossary, exact_key, ATTRIBUTE_TEXT);

    if (exact || common)
        return g_strdup(exact ? exact : common);
    const char *key = name ? name : exact_key;
    diag_warning(c->diag, at, c->where, "\"%s\" has no description in glossary.json", key);
    /* One warning for all fields with this name. */
    entry *made = names_add(c->names->glossary, key, at);
    made->used = true;
    made->attributes[ATTRIBUTE_TEXT].text = in_words(snake);
    return g_strdup(made->attributes[ATTRIBUTE_TEXT].text);
}

/* Lets a search for Kafka's name find the item. Frees the description, and returns another. */
static char *
with_kafka_name(char *blurb, const char *kafka_name)
{
    g_autofree char *plain = kafka_name ? blurb : NULL;

    return kafka_name ? g_strdup_printf("%s (in Kafka: %s)", plain, kafka_name) : blurb;
}

/* The role's name, which belongs to the names; NULL for NULL. */
static const char *
use_role(const context *c, const char *role_name)
{
    role *r = role_name ? names_role(c->names, role_name) : NULL;
    if (r)
        names_use_role(c->names, r);
    return r ? r->name : NULL;
}

static bool
is_integer(type_kind kind)
{
    return (kind >= TYPE_INT8 && kind <= TYPE_INT64) || kind == TYPE_VARINT || kind == TYPE_VARLONG;
}

/* Value strings and CF_FUNCs of enumerations and bit sets take 32 bits. */
static bool
format_fits(format_kind format, type_kind kind)
{
    switch (format) {
    case FORMAT_ENUM:
    case FORMAT_BITS:
    case FORMAT_API_KEY:
        return is_integer(kind) && kind != TYPE_INT64 && kind != TYPE_VARLONG;
    case FORMAT_TIMESTAMP:
    case FORMAT_OFFSET_TIME:
        return kind == TYPE_INT64;
    case FORMAT_MS:
    case FORMAT_SECONDS:
    case FORMAT_BYTES:
        return is_integer(kind);
    case FORMAT_TEXT:
        return kind == TYPE_BYTES;
    case FORMAT_HEX:
        return kind == TYPE_UINT16 || kind == TYPE_UINT32;
    default:
        return true;
    }
}

/* Its key in names.json and glossary.json is Message.Struct.field.bit. */
static void
name_bit(const context *c, const field *f, bit_field *b, bool given)
{
    g_autofree char *snake = names_snake(c->names, b->name);
    g_autofree char *owner = where_of(c->message, c->structure, f);
    g_autofree char *key = g_strdup_printf("%s.%s", owner, b->name);
    const entry *e = names_find(c->names->fields, key);

    b->c_name = g_strdup_printf("%s_%s", f->c_name, snake);
    b->filter = g_strdup_printf("%s.%s", f->filter, snake);
    b->blurb = describe(c, b->at, NULL, snake, key);
    b->role = use_role(c, e ? e->attributes[ATTRIBUTE_ROLE].text : NULL);
    if (e && (e->attributes[ATTRIBUTE_FORMAT].text || e->attributes[ATTRIBUTE_FILTER].text))
        diag_error(c->diag, e->at, NULL, "\"%s\" is a bit field, which can only have a role", key);
    if (b->enumeration && names_format(c->names, b->enumeration) != FORMAT_ENUM)
        diag_error(c->diag, b->at, c->where, "\"%s\": unknown enumeration \"%s\"", b->name, b->enumeration);

    take_identifier(c, b->at, NULL, "hf_", b->c_name, "");
    take(c, c->filters, "filter name", g_strdup(b->filter), b->at,
         (claim){ .field = f, .mask = b->mask, .given = given });
}

static void
name_bits(const context *c, const field *f, bool given)
{
    take_identifier(c, f->at, NULL, "", f->c_name, "_bits");
    take_identifier(c, f->at, NULL, "", f->c_name, "_bit");
    for (unsigned i = 0; i < f->bits->len; i++)
        name_bit(c, f, f->bits->pdata[i], given);
}

/*
 * Structs have no value, but an array of them has: how many there are, for roles that say that. One that decides is a
 * number, if its values are those of an enumeration, and else a string.
 */
static bool
role_fits(const context *c, const char *role_name, const field *f)
{
    const decision *d = names_decision(c->names, role_name);

    if (f->kind == TYPE_STRUCT)
        return f->array && names_is_count(c->names, role_name);
    return !d || (d->enumeration ? is_integer(f->kind) : f->kind == TYPE_STRING);
}

/* Ignores a role or format that the field's type can't have. */
static void
set_role_and_format(const context *c, field *f, const char *role_name, const char *format)
{
    if (role_name && !role_fits(c, role_name, f))
        diag_warning(c->diag, f->at, c->where, "field \"%s\" has type %s, which can't have a role (%s)", f->name,
                     f->type, role_name);
    else
        f->role = use_role(c, role_name);
    if (!format_fits(names_format(c->names, format), f->kind))
        diag_warning(c->diag, f->at, c->where, "field \"%s\" has type %s, which can't have the format \"%s\"", f->name,
                     f->type, format);
    else
        f->format = format;
}

/* The alias that is the filter name of a field, or NULL. What is in records is not found by these names. */
static const alias *
alias_of(const context *c, const field *f)
{
    g_autoptr(GPtrArray) aliases = names_aliases(c->names, f->role);

    if (!message_has_header(c->message) || f->bits)
        return NULL;
    for (unsigned i = 0; i < aliases->len; i++) {
        const alias *a = aliases->pdata[i];
        if (!a->is_hidden && g_str_equal(a->type, type_of_item(f->kind)))
            return a;
    }
    return NULL;
}

/* names.json was written for Apache's fields. One of an overlay may have the same name, but another type or meaning. */
static void
limit_attributes(const context *c, field *f, const char *found[ATTRIBUTES])
{
    if (!c->message->is_private && f->kind == TYPE_BYTES && !f->array && message_has_header(c->message) &&
        g_strcmp0(found[ATTRIBUTE_ROLE], "records") == 0)
        f->kind = TYPE_RECORDS;         /* its type was bytes until Kafka 2.7 */
    if (f->kind == TYPE_RECORDS && !found[ATTRIBUTE_ROLE])
        found[ATTRIBUTE_ROLE] = "records";

    const role *r = found[ATTRIBUTE_ROLE] ? names_role(c->names, found[ATTRIBUTE_ROLE]) : NULL;
    bool keeps_role = r && baseline_has_role(c->baseline, r->name, r->number, f->kind) && role_fits(c, r->name, f) &&
                      (!c->message->is_private || private_field_may_have_role(f, r->name));
    format_kind format = names_format(c->names, found[ATTRIBUTE_FORMAT]);

    if (!keeps_role)
        found[ATTRIBUTE_ROLE] = NULL;
    if (!format_fits(format, f->kind) ||
        (c->message->is_private && !keeps_role && !private_field_may_have_format(f, format)))
        found[ATTRIBUTE_FORMAT] = NULL;
    if (c->message->is_private || (r && !keeps_role))
        found[ATTRIBUTE_FILTER] = NULL;
}

static void
name_field(const context *c, field *f, const char *c_owner, const char *filter_owner)
{
    const char *found[ATTRIBUTES] = { NULL };
    g_autofree char *snake = names_snake(c->names, f->name);
    g_autofree char *key = where_of(c->message, c->structure, f);

    find_attributes(c, f, key, found);
    if (c->baseline)
        limit_attributes(c, f, found);
    set_role_and_format(c, f, found[ATTRIBUTE_ROLE], found[ATTRIBUTE_FORMAT]);
    f->special_set = special_set_of(c->names, f, c->message->is_private ? NULL : key);
    const alias *shared = found[ATTRIBUTE_FILTER] || !f->role ? NULL : alias_of(c, f);
    const char *given = shared ? shared->filter : found[ATTRIBUTE_FILTER];
    g_autofree char *exact = g_strconcat(filter_owner, ".", snake, NULL);
    f->label = g_strdup(c->message->kind == MESSAGE_HEADER ? snake : f->name);
    f->c_name = c_name_in(c, c_owner, snake);
    f->filter = g_strdup(given ? given : exact);
    if (!c->baseline)
        f->blurb = with_kafka_name(describe(c, f->at, f->name, snake, key), f->kafka_name);
    else
        f->blurb = f->about && *f->about ? one_line(f->about) : in_words(snake);
    if (message_has_header(c->message) && !c->message->is_private)
        assign_field_alias(f, key, c->names);
    if (f->alias && c->aliases)
        g_hash_table_insert(c->aliases, g_strdup(key), (void *)f->alias);

    take_identifier(c, f->at, f, "hf_", f->c_name, "");
    take_filter(c, f->at, f, f->filter, "", given != NULL);
    if (f->array && f->kind != TYPE_STRUCT) {
        f->count_filter = g_strconcat(shared ? exact : f->filter, ".count", NULL);
        take_identifier(c, f->at, f, "hf_", f->c_name, "_count");
        take_filter(c, f->at, f, f->count_filter, "", given && !shared);
    }
    if (f->bits)
        name_bits(c, f, given != NULL);
}

static void
name_fields(const context *c, GPtrArray *fields, const char *c_owner, const char *filter_owner)
{
    for (unsigned i = 0; i < fields->len; i++)
        name_field(c, fields->pdata[i], c_owner, filter_owner);
}

static void
take_functions(const context *c, place at, const char *c_name)
{
    take_identifier(c, at, NULL, "dissect_", c_name, "");
    take_identifier(c, at, NULL, "dissect_", c_name, "_tagged");
}

static bool
is_filter_of_field(const message *m, const char *filter)
{
    for (unsigned i = 0; i < m->fields->len; i++) {
        if (g_str_equal(((const field *)m->fields->pdata[i])->filter, filter))
            return true;
    }
    return false;
}

static void
name_structure(context *c, structure *s)
{
    g_autofree char *where = where_of(c->message, s, NULL);

    c->structure = s;
    c->where = where;
    const char *given = names_text(c->names->structs, where, ATTRIBUTE_FILTER);
    g_autofree char *last = given ? g_strdup(given) : default_struct_name(c->message, s, c->names);
    s->c_name = c_name_in(c, c->message->c_name, last);
    s->filter = g_strconcat(c->message->filter, ".", last, NULL);
    if (c->baseline && s->array && is_filter_of_field(c->message, s->filter)) {
        g_free(s->filter);
        s->filter = g_strconcat(c->message->filter, ".", last, "_entry", NULL);
    }

    take_functions(c, s->at, s->c_name);
    take_identifier(c, s->at, NULL, "", s->c_name, "");
    if (s->array) {
        take_identifier(c, s->at, NULL, "hf_", s->c_name, "");
        take_filter(c, s->at, NULL, s->filter, "", false);
    }
    name_fields(c, s->fields, s->c_name, s->filter);
}

/* "Body of a Fetch request", "Request header". */
static char *
made_blurb(const message *m)
{
    if (!message_has_header(m))
        return in_words(m->c_name);
    const char *kind = m->kind == MESSAGE_REQUEST ? "Request" : "Response";
    int length = (int)(strlen(m->name) - (g_str_has_suffix(m->name, kind) ? strlen(kind) : 0));
    return g_strdup_printf("Body of %s %.*s %s", strchr("AEIOU", m->name[0]) ? "an" : "a", length, m->name,
                           m->kind == MESSAGE_REQUEST ? "request" : "response");
}

static void
name_message(context *c, message *m)
{
    const char *key = m->is_private ? "" : m->name;
    const char *label = names_text(c->names->messages, key, ATTRIBUTE_LABEL);
    const char *filter = names_text(c->names->messages, key, ATTRIBUTE_FILTER);
    const char *blurb = c->baseline ? NULL : names_text(c->names->glossary, key, ATTRIBUTE_TEXT);

    c->message = m;
    c->structure = NULL;
    c->where = m->name;
    m->label = g_strdup(label ? label : m->name);
    m->c_name = names_snake(c->names, m->name);
    m->filter = filter ? g_strdup(filter) : g_strconcat("kafka.", m->c_name, NULL);
    m->blurb = with_kafka_name(blurb ? g_strdup(blurb) : made_blurb(m), m->kafka_name);
    if (c->baseline) {
        g_autofree char *snake = m->c_name;
        m->c_name = g_strconcat("overlay_", snake, NULL);
    }

    take_functions(c, m->at, m->c_name);
    take_identifier(c, m->at, NULL, "kafka_", m->c_name, "");
    take_identifier(c, m->at, NULL, "hf_", m->c_name, "");
    take_identifier(c, m->at, NULL, "", m->c_name, "_fields");
    take_identifier(c, m->at, NULL, "", m->c_name, "_trees");
    take_identifier(c, m->at, NULL, "", m->c_name, "_qualified_names");
    take_identifier(c, m->at, NULL, "", m->c_name, "_field_aliases");
    take_identifier(c, m->at, NULL, "", m->c_name, "_headers");
    take_filter(c, m->at, NULL, m->filter, "", false);
    name_fields(c, m->fields, m->c_name, m->filter);
    for (unsigned i = 0; i < m->structures->len; i++)
        name_structure(c, m->structures->pdata[i]);
    assign_qualified_names(m, c->names);
}

static void
check_aliases(const context *c)
{
    for (unsigned i = 0; i < c->names->aliases->len; i++) {
        const alias *a = c->names->aliases->pdata[i];
        const claim *other = g_hash_table_lookup(c->filters, a->filter);
        bool used = false;

        if (other && !other->given)
            diag_error(c->diag, a->at, NULL, "alias \"%s\" is the filter name of %s", a->filter, other->where);
        for (unsigned j = 0; j < a->roles->len; j++)
            used = used || names_role(c->names, a->roles->pdata[j])->used;
        if (!used && a->roles->len > 0)
            diag_warning(c->diag, a->at, NULL, "no field has a role of alias \"%s\"", a->filter);
        check_field_aliases(a, c->diag, c->aliases);
    }
}

void
assign_names(model *m, names *n, diag *d)
{
    g_autoptr(GHashTable) identifiers = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, free_claim);
    g_autoptr(GHashTable) filters = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, free_claim);
    g_autoptr(GHashTable) aliases = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    context c = { .names = n, .diag = d, .identifiers = identifiers, .filters = filters, .aliases = aliases };

    for (unsigned i = 0; i < m->messages->len; i++)
        name_message(&c, m->messages->pdata[i]);
    check_aliases(&c);
    names_check_used(n, d);
}

void
assign_overlay_names(message *m, names *n, const baseline *b, bool is_apaches)
{
    m->is_private = !is_apaches;
    name_message(&(context){ .names = n, .baseline = b, .serial = &(unsigned){ 0 } }, m);
}
