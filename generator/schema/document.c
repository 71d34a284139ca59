/* document.c
 * A JSON file that knows the line of each of its members
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "document.h"

#include <json_object.h>
#include <json_tokener.h>
#include <string.h>

/** Kafka's schemas nest 14 deep. */
#define DEEPEST 64
/** So that an int64 can't overflow. */
#define LONGEST_NUMBER 18
/** Some editors put it before UTF-8 text. */
#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define NODES_PER_BLOCK 256
#define MAX_UNINDEXED_MEMBERS 16

struct document {
    diag *d;
    const char *file;
    tolerance allowed;
    const node *root;
    GPtrArray *memory;                  /* the text, blocks of nodes, and decoded values */
    GPtrArray *indexes;
    node *spare;                        /* in the last block */
    unsigned spare_count;

    char *at, *end;                     /* in a copy of the text, in which a NUL replaces each closing quote */
    int line;
};

/** Returns false. */
static bool
refuse(const document *doc, const char *reason)
{
    diag_error(doc->d, (place){ doc->file, doc->line }, NULL, "not valid JSON: %s", reason);
    return false;
}

static bool
refuse_encoding(const document *doc)
{
    diag_error(doc->d, (place){ doc->file, doc->line }, NULL, "not UTF-8 text");
    return false;
}

/** The next character is not the one that `reason` asks for. */
static bool
refuse_character(const document *doc, const char *reason)
{
    if (doc->at == doc->end)
        return refuse(doc, "the file ends before the JSON object does");
    if (*doc->at == '\0' || !g_unichar_validate(g_utf8_get_char_validated(doc->at, -1)))
        return refuse_encoding(doc);
    return refuse(doc, reason);
}

/** Moves to the next token, and returns its first character. An unterminated comment extends to the end. */
static char
skip_blanks(document *doc)
{
    for (char *at = doc->at;;) {
        if (*at == ' ' || *at == '\t' || *at == '\r') {
            at++;
        } else if (*at == '\n') {
            at++;
            doc->line++;
        } else if (*at == '/' && at[1] == '/') {
            at += strcspn(at, "\r\n");
        } else if (*at == '/' && at[1] == '*') {
            const char *close = strstr(at + 2, "*/");
            for (const char *after = close ? close + 2 : doc->end; at < after; at++)
                doc->line += *at == '\n';
        } else {
            doc->at = at;
            return *at;
        }
    }
}

/* Simple values */

static gsize
count_digits(const char *text)
{
    return strspn(text, "0123456789");
}

/** JSON's number, without leading zeros and with digits on both sides of a point. json-c accepts more. */
static bool
is_number(const char *text)
{
    text += *text == '-';
    gsize digits = count_digits(text);
    if (digits == 0 || digits > LONGEST_NUMBER || (digits > 1 && *text == '0'))
        return false;
    text += digits;
    if (*text == '.' && count_digits(text + 1) > 0)
        text += 1 + count_digits(text + 1);
    if (*text == 'e' || *text == 'E') {
        text += 1 + (text[1] == '+' || text[1] == '-');
        digits = count_digits(text);
        return digits > 0 && digits <= 2 && text[digits] == '\0';
    }
    return *text == '\0';
}

/** A number or a literal. */
static bool
read_word(document *doc, node *value)
{
    gsize length = 0;

    while (g_ascii_isalnum(doc->at[length]) || (doc->at[length] && strchr("+-._", doc->at[length])))
        length++;
    if (length == 0)
        return refuse_character(doc, "unexpected character");

    char *word = g_strndup(doc->at, length);
    g_ptr_array_add(doc->memory, word);
    doc->at += length;
    value->text = word;
    if (strcmp(word, "null") == 0)
        return true;
    if (strcmp(word, "true") == 0 || strcmp(word, "false") == 0) {
        value->kind = NODE_BOOLEAN;
        value->integer = *word == 't';
        return true;
    }
    if (!is_number(word))
        return refuse(doc, "expected a number, true, false or null");

    json_object *decoded = json_tokener_parse(word);
    value->kind = json_object_is_type(decoded, json_type_int) ? NODE_INTEGER : NODE_REAL;
    value->integer = value->kind == NODE_INTEGER ? json_object_get_int64(decoded) : 0;
    json_object_put(decoded);
    return true;
}

/** A string without a backslash is its own text. */
static bool
read_string(document *doc, const char **text)
{
    char *open = doc->at, *close = open + 1;
    bool has_escapes = false, is_ascii = true;

    for (;; close++) {
        while ((signed char)*close >= ' ' && *close != '"' && *close != '\\')
            close++;
        if (*close == '"')
            break;
        if ((guchar)*close < ' ' || (*close == '\\' && (guchar)close[1] < ' '))
            return refuse(doc, "unterminated string, or control character in a string");
        has_escapes |= *close == '\\';
        is_ascii &= *close == '\\';
        close += *close == '\\';
    }
    if (!is_ascii && !g_utf8_validate(open, close - open, NULL))
        return refuse_encoding(doc);
    doc->at = close + 1;
    *text = open + 1;
    if (has_escapes) {
        g_autofree char *quoted = g_strndup(open, (gsize)(doc->at - open));
        json_object *decoded = json_tokener_parse(quoted);
        if (!decoded)
            return refuse(doc, "invalid escape sequence in a string");
        char *valid = g_utf8_make_valid(json_object_get_string(decoded), -1);
        g_ptr_array_add(doc->memory, valid);
        json_object_put(decoded);
        *text = valid;
    }
    *close = '\0';
    return true;
}

/* Arrays and objects */

static bool read_value(document *doc, node *value, int depth);

static node *
new_node(document *doc)
{
    if (doc->spare_count == 0) {
        doc->spare = g_new(node, NODES_PER_BLOCK);
        doc->spare_count = NODES_PER_BLOCK;
        g_ptr_array_add(doc->memory, doc->spare);
    }
    doc->spare_count--;
    *doc->spare = (node){ .kind = NODE_NULL, .line = doc->line };
    return doc->spare++;
}

const node *
document_member(const node *object, const char *key)
{
    if (object->index)
        return g_hash_table_lookup(object->index, key);

    const node *member = object->first;
    while (member && (member->key[0] != key[0] || strcmp(member->key, key) != 0))
        member = member->next;
    return member;
}

static bool
read_key(document *doc, node *member)
{
    if (*doc->at != '"')
        return refuse_character(doc, "unexpected character");
    if (!read_string(doc, &member->key))
        return false;
    if (skip_blanks(doc) != ':')
        return refuse_character(doc, "expected a colon");
    doc->at++;
    return true;
}

/** If the object already has the key, `member` takes the place of that member. Returns whether it has. */
static bool
replace_member(const document *doc, const node *object, const node *member)
{
    node *known = (node *)document_member(object, member->key);

    if (!known)
        return false;

    bool is_equal = known->kind == member->kind && known->text && strcmp(known->text, member->text) == 0;
    if (doc->allowed == TOLERATES_NOTHING || (doc->allowed == TOLERATES_EQUAL_KEYS && !is_equal))
        diag_error(doc->d, (place){ doc->file, member->line }, NULL, "duplicate key \"%s\"", member->key);

    node *next = known->next;
    *known = *member;
    known->next = next;
    return true;
}

static void
index_members(document *doc, node *object, node *from)
{
    if (!object->index) {
        object->index = g_hash_table_new(g_str_hash, g_str_equal);
        g_ptr_array_add(doc->indexes, object->index);
        from = object->first;
    }
    for (; from; from = from->next)
        g_hash_table_insert(object->index, (gpointer)from->key, from);
}

static bool
read_children(document *doc, node *parent, int depth)
{
    bool is_object = parent->kind == NODE_OBJECT;
    char close = is_object ? '}' : ']';
    node **link = &parent->first;
    unsigned count = 0;

    if (depth > DEEPEST)
        return refuse(doc, "nested too deeply");
    doc->at++;
    while (skip_blanks(doc) != close) {
        if (count > 0) {
            if (*doc->at != ',')
                return refuse_character(doc, is_object ? "expected a comma or }" : "expected a comma or ]");
            doc->at++;
            if (skip_blanks(doc) == close)
                return refuse(doc, "trailing comma");
        }

        node *child = new_node(doc);
        if ((is_object && !read_key(doc, child)) || !read_value(doc, child, depth))
            return false;
        if (is_object && replace_member(doc, parent, child))
            continue;
        *link = child;
        link = &child->next;
        if (++count > MAX_UNINDEXED_MEMBERS && is_object)
            index_members(doc, parent, child);
    }
    doc->at++;
    return true;
}

static bool
read_value(document *doc, node *value, int depth)
{
    char first = skip_blanks(doc);

    if (first == '"') {
        value->kind = NODE_STRING;
        return read_string(doc, &value->text);
    }
    if (first != '{' && first != '[')
        return read_word(doc, value);
    value->kind = first == '{' ? NODE_OBJECT : NODE_ARRAY;
    return read_children(doc, value, depth + 1);
}

document *
document_read(diag *d, const char *file, const char *text, gsize length, tolerance allowed)
{
    g_autoptr(document) doc = g_new(document, 1);
    char *copy = g_malloc(length + 1);

    memcpy(copy, text, length);
    copy[length] = '\0';
    *doc = (document){ .d = d, .file = file, .allowed = allowed, .at = copy, .end = copy + length, .line = 1 };
    doc->memory = g_ptr_array_new_with_free_func(g_free);
    doc->indexes = g_ptr_array_new_with_free_func((GDestroyNotify)g_hash_table_unref);
    g_ptr_array_add(doc->memory, copy);
    if (strncmp(copy, BYTE_ORDER_MARK, strlen(BYTE_ORDER_MARK)) == 0)
        doc->at += strlen(BYTE_ORDER_MARK);

    skip_blanks(doc);
    node *root = new_node(doc);
    if (doc->at < doc->end && !read_value(doc, root, 0))
        return NULL;
    skip_blanks(doc);
    if (doc->at < doc->end && (allowed != TOLERATES_AS_KAFKA || root->kind != NODE_OBJECT)) {
        refuse_character(doc, "text after the end of the JSON object");
        return NULL;
    }
    if (root->kind != NODE_OBJECT) {
        diag_error(d, (place){ file, 1 }, NULL, "the file is not a JSON object");
        return NULL;
    }
    doc->root = root;
    return g_steal_pointer(&doc);
}

void
document_free(document *doc)
{
    if (!doc)
        return;
    g_ptr_array_unref(doc->indexes);
    g_ptr_array_unref(doc->memory);
    g_free(doc);
}

const node *
document_root(const document *doc)
{
    return doc->root;
}

place
document_place(const document *doc, const node *object, const char *member)
{
    const node *found = member ? document_member(object, member) : NULL;

    return (place){ doc->file, found ? found->line : object->first ? object->first->line : object->line };
}

const char *
document_kind(const node *value)
{
    static const char *const kinds[] = {
        [NODE_NULL] = "null",       [NODE_BOOLEAN] = "true or false", [NODE_INTEGER] = "a number",
        [NODE_REAL] = "a number",   [NODE_STRING] = "a string",       [NODE_ARRAY] = "an array",
        [NODE_OBJECT] = "an object",
    };
    return kinds[value->kind];
}
