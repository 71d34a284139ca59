/* protobuf_declarations.c
 * The messages, enums and fields that a Protobuf schema declares
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "protobuf_declarations.h"

#include <stdlib.h>
#include <string.h>

#include "protobuf_tokens.h"

#define MAX_NAME_LENGTH 300

typedef struct {
    kafka_pool *pool;
    struct kafka_schema *schema;
    wmem_map_t *types;
    kafka_protobuf_outline *outline;
    const char *at; /* the rest of a .proto file */
    bool has_edition;
    bool has_failed;
} parser;

/* A type whose fields are being read, or the file, which has the name of its package. */
typedef struct {
    kafka_declared_type type;
    GArray *fields;    /* NULL for the file */
    unsigned position; /* in the outline */
    unsigned oneof_count;
    bool is_in_oneof;
} scope;

static const char *
copy_name(parser *p, kafka_token name)
{
    if (p->outline->types) /* A type keeps its index even if its name is too long. */
        name.length = MIN(name.length, MAX_NAME_LENGTH);

    const char *copy = name.length <= MAX_NAME_LENGTH ? kafka_pool_text(p->pool, name.text, name.length) : NULL;

    if (copy && g_utf8_validate(copy, -1, NULL))
        return copy;
    p->has_failed = true;
    return "";
}

static scope
open_type(parser *p, const scope *outer, kafka_token name)
{
    GString *full_name = g_string_new(outer->type.name);
    scope inner = { .type.schema = p->schema, .fields = g_array_new(false, false, sizeof(kafka_declared_field)) };

    if (full_name->len > 0)
        g_string_append_c(full_name, '.');
    g_string_append_len(full_name, name.text, (gssize)name.length);
    inner.type.name = copy_name(p, (kafka_token){ full_name->str, full_name->len });
    g_string_free(full_name, true);
    inner.type.depth = outer->type.depth + 1;
    if (p->outline->types) {
        inner.position = p->outline->types->len;
        g_ptr_array_add(p->outline->types, NULL);
    }
    return inner;
}

static int
compare_fields(const void *a, const void *b)
{
    const kafka_declared_field *one = a, *other = b;

    return (one->number > other->number) - (one->number < other->number);
}

static void
close_type(parser *p, const scope *inner)
{
    size_t size = inner->fields->len * sizeof(kafka_declared_field);
    kafka_declared_type *type = kafka_pool_take(p->pool, sizeof *type);
    kafka_declared_field *fields = kafka_pool_take(p->pool, MAX(size, 1));

    g_array_sort(inner->fields, compare_fields);
    if (type && fields && kafka_pool_insert(p->pool, p->types, inner->type.name, type)) {
        *type = inner->type;
        type->has_edition = p->has_edition;
        type->fields = fields;
        type->count = inner->fields->len;
        if (size > 0)
            memcpy(fields, inner->fields->data, size);
        if (p->outline->types)
            p->outline->types->pdata[inner->position] = type;
    } else {
        p->has_failed = true;
    }
    g_array_unref(inner->fields);
}

/* Symbols only label numbers, so an outline does without them, and one that cannot be kept is no failure. */
static void
add_symbol(parser *p, const scope *enumeration, kafka_token name, uint32_t number)
{
    if (p->outline->types || name.length > MAX_NAME_LENGTH || !g_utf8_validate(name.text, (gssize)name.length, NULL))
        return;

    kafka_declared_field symbol = { .number = number, .name = copy_name(p, name) };
    g_array_append_val(enumeration->fields, symbol);
}

/* ----------------------------------------------------------------------------------------------------- .proto files */

/* Skips the next token if it is this text. */
static bool
take(parser *p, const char *text)
{
    const char *after = p->at;

    if (!kafka_token_is(kafka_next_token(&after), text))
        return false;
    p->at = after;
    return true;
}

/* A statement ends with a semicolon or with a block. The options in its brackets may have blocks too. */
static void
skip_statement(parser *p)
{
    int braces = 0, brackets = 0;

    for (kafka_token t = kafka_next_token(&p->at); t.length > 0; t = kafka_next_token(&p->at)) {
        if (*t.text == '{')
            braces++;
        else if (*t.text == '}')
            braces--;
        else if (*t.text == '[')
            brackets++;
        else if (*t.text == ']')
            brackets--;
        if (braces < 0) /* The statement lacks its semicolon, and this ends the outer block. */
            p->at = t.text;

        bool ends_statement = *t.text == ';' || (*t.text == '}' && brackets <= 0);
        if (braces < 0 || (braces == 0 && ends_statement))
            return;
    }
}

/* Reads a type's name. A long one may be wrapped at a dot, so the result may span several tokens. */
static kafka_token
read_type_name(parser *p, kafka_token first)
{
    kafka_token last = first;

    while (last.length > 0 && (last.text[last.length - 1] == '.' || *kafka_skip_blanks(p->at) == '.'))
        last = kafka_next_token(&p->at);
    return (kafka_token){ first.text, (size_t)(p->at - first.text) };
}

static const char *
copy_without_blanks(parser *p, kafka_token name)
{
    GString *joined = g_string_new(NULL);

    for (const char *at = name.text; at < name.text + name.length;) {
        kafka_token part = kafka_next_token(&at);
        g_string_append_len(joined, part.text, (gssize)part.length);
    }
    const char *copy = copy_name(p, (kafka_token){ joined->str, joined->len });
    g_string_free(joined, true);
    return copy;
}

static void
add_field(parser *p, const scope *message, kafka_declared_field field, kafka_token type)
{
    for (kafka_protobuf_type known = KAFKA_PB_DOUBLE; known < KAFKA_PB_TYPE_COUNT; known++)
        if (kafka_token_is(type, kafka_protobuf_encodings[known].name))
            field.type = known;
    if (field.type == KAFKA_PB_UNKNOWN)
        field.type_name = copy_without_blanks(p, type);
    if (message->is_in_oneof)
        field.oneof = message->oneof_count;
    g_array_append_val(message->fields, field);
}

/* Reads `name = 4`. */
static bool
read_name_and_number(parser *p, kafka_declared_field *field)
{
    const char *after = p->at;
    kafka_token name = kafka_next_token(&after);

    if (!kafka_token_is(kafka_next_token(&after), "="))
        return false;
    field->name = copy_name(p, name);
    field->number = g_ascii_strtoull(kafka_next_token(&after).text, NULL, 0);
    p->at = after;
    return true;
}

/* Reads what follows `map<`. The type of the entries gets a name that no schema can use, such as "<tags>". */
static void
read_map(parser *p, const scope *message)
{
    kafka_declared_field field = { .is_repeated = true };
    kafka_token key = kafka_next_token(&p->at);

    if (!take(p, ","))
        return;
    kafka_token value = read_type_name(p, kafka_next_token(&p->at));
    if (!take(p, ">") || !read_name_and_number(p, &field))
        return;

    char *name = g_strdup_printf("<%s>", field.name);
    kafka_token entry_name = { name, strlen(name) };
    scope entry = open_type(p, message, entry_name);
    entry.type.is_map_entry = true;
    entry.type.map_name = field.name;
    add_field(p, &entry, (kafka_declared_field){ .number = KAFKA_PB_MAP_KEY, .name = "key" }, key);
    add_field(p, &entry, (kafka_declared_field){ .number = KAFKA_PB_MAP_VALUE, .name = "value" }, value);
    close_type(p, &entry);
    add_field(p, message, field, entry_name);
    g_free(name);
}

static void
read_field(parser *p, const scope *message, kafka_token first)
{
    kafka_declared_field field = { .is_repeated = kafka_token_is(first, "repeated") };
    kafka_token type = first;

    if (field.is_repeated || kafka_token_is(first, "optional") || kafka_token_is(first, "required"))
        type = kafka_next_token(&p->at);
    type = read_type_name(p, type);
    if (kafka_token_is(type, "map") && take(p, "<"))
        read_map(p, message);
    else if (read_name_and_number(p, &field))
        add_field(p, message, field, type);
}

/* Reads what follows `enum`, but leaves the position after the name. */
static void
read_enum(parser *p, const scope *outer)
{
    scope inner = open_type(p, outer, kafka_next_token(&p->at));
    const char *block = p->at;

    inner.type.is_enum = true;
    for (bool is_open = take(p, "{"); is_open;) {
        kafka_token name = kafka_next_token(&p->at);
        is_open = name.length > 0 && *name.text != '}';
        if (!is_open || *name.text == ';')
            continue;
        if (take(p, "=")) {
            bool is_negative = take(p, "-");
            uint32_t number = (uint32_t)g_ascii_strtoull(kafka_skip_blanks(p->at), NULL, 0);
            add_symbol(p, &inner, name, is_negative ? -number : number);
        }
        skip_statement(p);
    }
    p->at = block;
    close_type(p, &inner);
}

/* Reads a statement other than `message` and `oneof`. */
static void
read_statement(parser *p, scope *outer, kafka_token first)
{
    if (kafka_token_is(first, "enum")) {
        read_enum(p, outer);
    } else if (kafka_token_is(first, "option")) {
        if (take(p, "map_entry") && take(p, "=")) /* in a text that a registry has made from a descriptor */
            outer->type.is_map_entry = take(p, "true");
    } else if (outer->fields) {
        read_field(p, outer, first);
    } else if (kafka_token_is(first, "edition")) {
        p->has_edition = true;
    } else if (kafka_token_is(first, "package")) {
        outer->type.name = p->outline->package = copy_name(p, kafka_next_token(&p->at));
    } else if (kafka_token_is(first, "import")) {
        p->outline->imports++;
        if (take(p, "public"))
            p->outline->has_public_import = true;
    }
    skip_statement(p);
}

static void
read_block(parser *p, scope *outer, unsigned depth)
{
    if (depth > KAFKA_PB_MAX_DEPTH)
        p->has_failed = true;
    while (!p->has_failed) {
        kafka_token first = kafka_next_token(&p->at);
        if (first.length == 0 || (kafka_token_is(first, "}") && depth > 0))
            return;
        if (kafka_token_is(first, "message")) {
            kafka_token name = kafka_next_token(&p->at);
            if (!take(p, "{"))
                continue;
            scope inner = open_type(p, outer, name);
            read_block(p, &inner, depth + 1);
            close_type(p, &inner);
        } else if (kafka_token_is(first, "oneof")) {
            kafka_next_token(&p->at);
            outer->oneof_count++;
            outer->is_in_oneof = true;
            if (take(p, "{"))
                read_block(p, outer, depth + 1);
            outer->is_in_oneof = false;
        } else if (!strchr(";}", *first.text) && !kafka_is_visibility(first, p->at)) {
            read_statement(p, outer, first);
        }
    }
}

/* ------------------------------------------------------------------------------------------------------ descriptors */

/* These numbers are from descriptor.proto. */
#define ANY_NAME         1
#define FILE_PACKAGE     2
#define FILE_IMPORT      3
#define FILE_MESSAGE     4
#define FILE_ENUM        5
#define FILE_PUBLIC      10
#define FILE_EDITION     14
#define MESSAGE_FIELD    2
#define MESSAGE_NESTED   3
#define MESSAGE_ENUM     4
#define MESSAGE_OPTIONS  7
#define OPTION_MAP_ENTRY 7
#define ENUM_SYMBOL      2
#define SYMBOL_NUMBER    2
#define FIELD_NUMBER     3
#define FIELD_LABEL      4
#define FIELD_TYPE       5
#define FIELD_TYPE_NAME  6
#define FIELD_ONEOF      9
#define LABEL_REPEATED   3

static kafka_token
text_in(kafka_protobuf_bytes descriptor, uint64_t number)
{
    kafka_protobuf_bytes text = kafka_find_wire_field(descriptor, number).content;

    return (kafka_token){ (const char *)text.at, kafka_protobuf_length(text) };
}

static void
read_field_descriptor(parser *p, const scope *message, kafka_protobuf_bytes descriptor)
{
    uint64_t type = kafka_find_wire_field(descriptor, FIELD_TYPE).value;
    kafka_wire_field oneof = kafka_find_wire_field(descriptor, FIELD_ONEOF);
    kafka_token type_name = text_in(descriptor, FIELD_TYPE_NAME);
    kafka_declared_field field = {
        .number = kafka_find_wire_field(descriptor, FIELD_NUMBER).value,
        .name = copy_name(p, text_in(descriptor, ANY_NAME)),
        .is_repeated = kafka_find_wire_field(descriptor, FIELD_LABEL).value == LABEL_REPEATED,
    };

    if (oneof.number == FIELD_ONEOF)
        field.oneof = (unsigned)oneof.value + 1;
    if (type_name.length > 0 && type != KAFKA_PB_GROUP)
        field.type_name = copy_name(p, type_name);
    else if (type < KAFKA_PB_TYPE_COUNT)
        field.type = (kafka_protobuf_type)type;
    g_array_append_val(message->fields, field);
}

static void
read_enum_descriptor(parser *p, const scope *outer, kafka_protobuf_bytes descriptor)
{
    scope inner = open_type(p, outer, text_in(descriptor, ANY_NAME));
    kafka_wire_field part;

    inner.type.is_enum = true;
    while (kafka_read_wire_field(&descriptor, &part))
        if (part.number == ENUM_SYMBOL)
            add_symbol(p, &inner, text_in(part.content, ANY_NAME),
                       (uint32_t)kafka_find_wire_field(part.content, SYMBOL_NUMBER).value);
    close_type(p, &inner);
}

static void
read_message_descriptor(parser *p, const scope *outer, kafka_protobuf_bytes descriptor, unsigned depth)
{
    scope message = open_type(p, outer, text_in(descriptor, ANY_NAME));
    kafka_wire_field part;

    if (depth > KAFKA_PB_MAX_DEPTH)
        p->has_failed = true;
    while (!p->has_failed && kafka_read_wire_field(&descriptor, &part)) {
        if (part.number == MESSAGE_FIELD)
            read_field_descriptor(p, &message, part.content);
        else if (part.number == MESSAGE_NESTED)
            read_message_descriptor(p, &message, part.content, depth + 1);
        else if (part.number == MESSAGE_ENUM)
            read_enum_descriptor(p, &message, part.content);
        else if (part.number == MESSAGE_OPTIONS)
            message.type.is_map_entry = kafka_find_wire_field(part.content, OPTION_MAP_ENTRY).value != 0;
    }
    close_type(p, &message);
}

static void
read_file_descriptor(parser *p, const char *base64)
{
    size_t length;
    uint8_t *bytes = g_base64_decode(base64, &length);
    kafka_protobuf_bytes descriptor = { bytes, bytes + length };
    scope file = { .type.name = copy_name(p, text_in(descriptor, FILE_PACKAGE)) };
    kafka_wire_field part;

    p->has_edition = kafka_find_wire_field(descriptor, FILE_EDITION).value != 0;
    p->outline->package = file.type.name;
    while (!p->has_failed && kafka_read_wire_field(&descriptor, &part)) {
        if (part.number == FILE_IMPORT)
            p->outline->imports++;
        if (part.number == FILE_PUBLIC)
            p->outline->has_public_import = true;
        if (part.number == FILE_MESSAGE)
            read_message_descriptor(p, &file, part.content, 1);
        else if (part.number == FILE_ENUM)
            read_enum_descriptor(p, &file, part.content);
    }
    g_free(bytes);
}

/* -------------------------------------------------------------------------------------------------------- interface */

bool
kafka_is_protobuf_descriptor(const char *schema)
{
    static const char base64[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=\r\n";

    schema += strspn(schema, base64);
    return !schema[strspn(schema, " \t\r\n")];
}

wmem_map_t *
kafka_read_protobuf_declarations(kafka_pool *pool, const char *text, struct kafka_schema *schema,
                                 kafka_protobuf_outline *outline)
{
    kafka_protobuf_outline unused = { .types = NULL };
    parser p = { .pool = pool, .schema = schema, .types = kafka_pool_map(pool), .at = text };

    p.outline = outline ? outline : &unused;
    if (!p.types)
        return NULL;
    if (kafka_is_protobuf_descriptor(text))
        read_file_descriptor(&p, text);
    else
        read_block(&p, &(scope){ .type.name = "" }, 0);
    return p.has_failed ? NULL : p.types;
}

kafka_declared_field *
kafka_find_declared_field(const kafka_declared_type *type, uint64_t number)
{
    const kafka_declared_field wanted = { .number = number };

    return type ? bsearch(&wanted, type->fields, type->count, sizeof wanted, compare_fields) : NULL;
}
