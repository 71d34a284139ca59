/* parse_fields.c
 * The fields of a message or struct
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "parse_fields.h"

#include <string.h>

static const char *const field_keys[] = {
    "name", "type", "versions", "nullableVersions", "taggedVersions", "tag", "flexibleVersions", "default",
    "ignorable", "mapKey", "entityType", "zeroCopy", "length", "bits", "about", "fields", "kafkaName", "kafkaType",
    NULL
};
static const char *const bit_keys[] = { "mask", "enum", "versions", NULL };

static void
parse_length(cursor *c, field *f)
{
    const char *text = member_string(c, "length", false);

    if (!text)
        return;
    for (length_form form = LENGTH_AS_VARINT; form <= LENGTH_REST; form++) {
        if (strcmp(text, length_name(form)) == 0) {
            f->length = form;
            return;
        }
    }
    member_error(c, "length", "unknown \"length\" \"%s\"", text);
}

/** The member `name` of "bits", whose object `outer` is at. */
static bit_field *
parse_bit_field(cursor *outer, const char *name)
{
    bit_field *b = g_new0(bit_field, 1);
    cursor c;

    b->at = member_place(outer, name);
    b->name = g_strdup(name);
    b->present = VERSIONS_ALL;
    member_check_name(outer, name, name);
    if (!member_object(outer, name, &c))
        return b;
    member_check_keys(&c, bit_keys);
    member_node(&c, "mask", true);
    b->mask = (guint32)MAX(0, member_number(&c, "mask", G_MAXINT));
    b->enumeration = g_strdup(member_string(&c, "enum", false));
    member_versions(&c, "versions", false, &b->present);
    return b;
}

static void
parse_bits(cursor *outer, field *f)
{
    cursor c;

    if (!member_object(outer, "bits", &c))
        return;
    f->bits = bit_array_new();
    for (const node *member = c.object->first; member; member = member->next)
        g_ptr_array_add(f->bits, parse_bit_field(&c, member->key));
    if (!c.object->first)
        member_error(outer, "bits", "\"bits\" is empty");
}

static void
parse_default(cursor *c, field *f)
{
    const node *value = member_node(c, "default", false);

    if (!value)
        return;
    f->default_value = g_strdup(value->text);
    f->default_is_string = value->kind == NODE_STRING;
    if (!value->text)
        member_wrong_kind(c, "a string, a number, true, false or null", value);
}

static const char *
element_type(const char *type)
{
    return g_str_has_prefix(type, "[]") ? type + 2 : type;
}

static void
parse_type(cursor *c, field *f)
{
    const char *type = member_string(c, "type", true);

    if (type && !member_is_name(element_type(type))) {
        member_error(c, "type", "invalid type \"%s\"", type);
        type = NULL;
    }
    f->type = g_strdup(type ? type : "");
}

static field *
parse_field(cursor *c, const char *message_name)
{
    field *f = field_new();
    const node *inner;

    member_check_keys(c, field_keys);
    f->at = member_place(c, NULL);
    f->name = g_strdup(member_name(c));
    f->kafka_name = g_strdup(member_optional_name(c, "kafkaName"));
    f->kafka_type = g_strdup(member_optional_name(c, "kafkaType"));
    parse_type(c, f);
    member_versions(c, "nullableVersions", false, &f->nullable);
    member_versions(c, "taggedVersions", false, &f->tagged);
    f->present = f->tagged;
    member_versions(c, "versions", versions_empty(f->tagged), &f->present);
    f->tag = member_number(c, "tag", G_MAXINT);
    f->has_flexible = member_versions(c, "flexibleVersions", false, &f->flexible);
    parse_length(c, f);
    parse_bits(c, f);
    parse_default(c, f);
    f->map_key = member_bool(c, "mapKey");
    f->ignorable = member_bool(c, "ignorable");
    f->zero_copy = member_bool(c, "zeroCopy");
    f->entity_type = g_strdup(member_string(c, "entityType", false));
    f->about = g_strdup(member_string(c, "about", false));

    inner = member_array(c, "fields", false);
    if (inner) {
        g_autofree char *where = g_strdup_printf("%s.%s", message_name, field_element_type(f));

        f->fields = field_array_new();
        parse_fields(c, inner, f->fields, where);
    }
    return f;
}

void
parse_fields(cursor *outer, const node *array, GPtrArray *fields, const char *where)
{
    g_autofree char *message_name = g_strndup(where, strcspn(where, "."));

    for (const node *element = array->first; element; element = element->next) {
        cursor c = *outer;

        c.where = where;
        c.object = member_element(outer, array, element);
        if (!c.object)
            break;
        g_ptr_array_add(fields, parse_field(&c, message_name));
    }
}
