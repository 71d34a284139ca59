/* members.c
 * The members of a JSON object, one kind each, with errors for all else
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "members.h"

#include <string.h>

/** Kafka's have up to 50 letters. */
#define LONGEST_NAME 200

place
member_place(const cursor *c, const char *member)
{
    return document_place(c->doc, c->object, member);
}

void
member_error(const cursor *c, const char *member, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    diag_verror(c->d, member_place(c, member), c->where, format, arguments);
    va_end(arguments);
}

const node *
member_node(cursor *c, const char *name, bool required)
{
    const node *member = document_member(c->object, name);

    if (member && member->kind == NODE_NULL && c->is_lenient)
        member = NULL;
    if (!member && required)
        member_error(c, NULL, "\"%s\" is missing", name);
    return member;
}

void
member_wrong_kind(cursor *c, const char *wanted, const node *member)
{
    member_error(c, member->key, "\"%s\" must be %s, not %s", member->key, wanted, document_kind(member));
}

static const node *
member_of_kind(cursor *c, const char *name, bool required, node_kind kind)
{
    const node *member = member_node(c, name, required);

    if (!member || member->kind == kind || (c->is_lenient && kind == NODE_STRING && member->text))
        return member;
    member_wrong_kind(c, document_kind(&(node){ .kind = kind }), member);
    return NULL;
}

const char *
member_string(cursor *c, const char *name, bool required)
{
    const node *member = member_of_kind(c, name, required, NODE_STRING);

    return member ? member->text : NULL;
}

/** Kafka 2.8 has an "ignorable": "true" in one of its files. */
bool
member_bool(cursor *c, const char *name)
{
    const node *member = member_node(c, name, false);

    if (member && g_strcmp0(member->text, "true") == 0)
        return true;
    if (member && g_strcmp0(member->text, "false") != 0)
        member_wrong_kind(c, "true or false", member);
    return false;
}

int
member_number(cursor *c, const char *name, int largest)
{
    const node *member = member_node(c, name, false);
    gint64 value = -1;

    if (!member)
        return -1;
    if (member->kind == NODE_STRING) {
        char *end;

        value = g_ascii_strtoll(member->text, &end, 10);
        if (!g_ascii_isdigit(*member->text) || *end != '\0')
            value = -1;
    } else if (member->kind == NODE_INTEGER) {
        value = member->integer;
    } else if (member->kind != NODE_REAL) {
        member_wrong_kind(c, "a number", member);
        return -1;
    }
    if (value < 0 || value > largest) {
        member_error(c, name, "\"%s\" must be a whole number from 0 to %d", name, largest);
        return -1;
    }
    return (int)value;
}

bool
member_versions(cursor *c, const char *name, bool required, versions *v)
{
    g_autofree char *text = g_strdup(member_string(c, name, required));

    if (text && c->is_lenient)
        g_strstrip(text);
    if (!text || (c->is_lenient && !*text && !required))
        return false;
    if (versions_parse(text, v))
        return true;
    member_error(c, name, "\"%s\": invalid version range \"%s\"", name, text);
    return false;
}

bool
member_object(cursor *c, const char *name, cursor *inside)
{
    const node *member = member_of_kind(c, name, false, NODE_OBJECT);

    if (!member)
        return false;
    *inside = *c;
    inside->object = member;
    return true;
}

const node *
member_array(cursor *c, const char *name, bool required)
{
    return member_of_kind(c, name, required, NODE_ARRAY);
}

bool
member_is_name(const char *text)
{
    if (!g_ascii_isalpha(*text) || strlen(text) > LONGEST_NAME)
        return false;
    while (g_ascii_isalnum(*text) || *text == '_')
        text++;
    return *text == '\0';
}

bool
member_check_name(cursor *c, const char *member, const char *name)
{
    if (member_is_name(name))
        return true;
    member_error(c, member,
                 "invalid name \"%s\": it must have up to %d letters, digits and underscores, and start with a letter",
                 name, LONGEST_NAME);
    return false;
}

const char *
member_optional_name(cursor *c, const char *member)
{
    const char *name = member_string(c, member, false);

    return name && member_check_name(c, member, name) ? name : NULL;
}

const char *
member_name(cursor *c)
{
    const char *name = member_string(c, "name", true);

    return name && member_check_name(c, "name", name) ? name : NULL;
}

void
member_check_keys(cursor *c, const char *const *known)
{
    for (const node *member = c->object->first; member && !c->is_lenient; member = member->next) {
        if (!g_strv_contains(known, member->key))
            member_error(c, member->key, "unknown key \"%s\"", member->key);
    }
}

const node *
member_element(cursor *outer, const node *array, const node *element)
{
    unsigned number = 1;

    if (element->kind == NODE_OBJECT)
        return element;
    for (const node *other = array->first; other != element; other = other->next)
        number++;
    diag_error(outer->d, document_place(outer->doc, element, NULL), outer->where,
               "element %u of \"%s\" must be an object, not %s", number, array->key, document_kind(element));
    return NULL;
}
