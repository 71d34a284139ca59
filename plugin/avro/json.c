/* json.c
 * JSON that others have written: schemas, and what a registry says
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "json.h"

#include <json_object.h>
#include <json_tokener.h>
#include <limits.h>
#include <string.h>

#include "types/text.h"

/*
 * The parser is json-c. Wireshark's own (wsutil/wsjson.h) searches backwards for the parent of every closing bracket,
 * so its time is quadratic in the number of fields of a schema or entries of an index.
 */

#define DEEPEST         200 /* objects and arrays in each other; they are compiled and freed by recursion */
#define COST_OF_VALUE   32
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

/* Rejects long texts with a value every four bytes or less: even an empty object takes 800 bytes of memory. */
#define MAX_COST(length) (8 * (length) + KAFKA_LONGEST_SCHEMA)

/*
 * Is the text nested no deeper than that? Comments and single quotes could hide brackets, so there must be none. Nor
 * may anything be in front of an outermost bracket. Adds what the values cost to `cost`.
 */
static bool
is_flat_enough(const char *text, size_t length, size_t *cost)
{
    unsigned depth = 0;
    bool in_string = false;
    size_t begin = 0;

    while (begin < length && !g_ascii_isgraph(text[begin]))     /* blanks, and a byte order mark */
        begin++;
    for (size_t i = begin; i < length; i++) {
        if (text[i] == '"')
            in_string = !in_string;
        else if (in_string)
            i += text[i] == '\\';
        else if (text[i] == '/' || text[i] == '#' || text[i] == '\'')
            return false;
        else if ((text[i] == '{' || text[i] == '[') && ((depth == 0 && i > begin) || ++depth > DEEPEST))
            return false;
        else if ((text[i] == '}' || text[i] == ']') && depth > 0)
            depth--;
        if (!in_string && (text[i] == ',' || text[i] == '{' || text[i] == '['))
            *cost += COST_OF_VALUE;
    }
    return true;
}

kafka_json *
kafka_json_parse(const char *text, size_t length)
{
    size_t budget = SIZE_MAX;
    bool is_refused;

    return kafka_json_parse_within(&budget, SIZE_MAX, text, length, &is_refused);
}

/* Replaces comments by blanks: Avro's parser allows them in files, as C++ has them, and JSON does not. */
static void
blank_comments(char *text)
{
    while (*(text += strcspn(text, "\"/"))) {
        size_t length = 1;
        if (*text == '"') {
            for (length = 1; text[length] && text[length] != '"'; length++)
                length += text[length] == '\\' && text[length + 1];
            length += text[length] == '"';
        } else if (text[1] == '/') {
            length = strcspn(text, "\n");
            memset(text, ' ', length);
        } else if (text[1] == '*') {
            const char *end = strstr(text + 2, "*/");
            length = end ? (size_t)(end + 2 - text) : strlen(text);
            memset(text, ' ', length);
        }
        text += length;
    }
}

/* Parses a string that holds exactly one value. */
static kafka_json *
parse_string(const char *text, size_t length)
{
    json_tokener *tokener = json_tokener_new_ex(DEEPEST + 1);
    kafka_json *root = json_tokener_parse_ex(tokener, text, (int)length + 1);

    if (root && json_tokener_get_parse_end(tokener) < length) {
        json_object_put(root);
        root = NULL;
    }
    json_tokener_free(tokener);
    return root;
}

kafka_json *
kafka_json_parse_within(size_t *budget, size_t max_values, const char *text, size_t length, bool *is_refused)
{
    *is_refused = length > *budget || length >= INT_MAX;
    if (*is_refused || !g_utf8_validate(text, (gssize)length, NULL))
        return NULL;

    char *copy = g_strndup(text, length);
    size_t cost = length;
    kafka_json *root = NULL;
    if (g_str_has_prefix(copy, BYTE_ORDER_MARK))
        memset(copy, ' ', strlen(BYTE_ORDER_MARK));
    blank_comments(copy);
    bool is_flat = is_flat_enough(copy, length, &cost);
    *is_refused = is_flat && (cost > MIN(*budget, MAX_COST(length)) || (cost - length) / COST_OF_VALUE > max_values);
    if (is_flat && !*is_refused) {
        *budget -= cost;
        root = parse_string(copy, length);
    }
    g_free(copy);
    return root;
}

void
kafka_json_free(kafka_json *root)
{
    json_object_put(root);
}

/* The grammar of RFC 8259. Nothing in it is tried twice. */
#define BLANK  "[ \\t\\n\\r]*+"
#define STRING "\"(?:[^\"\\\\\\x00-\\x1f]++|\\\\(?:[\"\\\\/bfnrt]|u[0-9a-fA-F]{4}))*+\""
#define NUMBER "-?+(?:0|[1-9][0-9]*+)(?:\\.[0-9]++)?+(?:[eE][-+]?+[0-9]++)?+"
#define MEMBER BLANK STRING BLANK ":(?&value)"
#define OBJECT "\\{(?:" MEMBER "(?:," MEMBER ")*+|" BLANK ")\\}"
#define ARRAY  "\\[(?:(?&value)(?:,(?&value))*+|" BLANK ")\\]"
#define VALUE  BLANK "(?>" OBJECT "|" ARRAY "|" STRING "|" NUMBER "|true|false|null)" BLANK

bool
kafka_json_is_valid(const char *text, size_t length)
{
    static GRegex *json[2];             /* the second is machine code, whose stack suffices only for ordinary texts */
    size_t cost = 0;

    for (unsigned i = 0; i < 2 && !json[i]; i++)
        json[i] = g_regex_new("(?(DEFINE)(?<value>" VALUE "))\\A(?&value)\\z", i ? G_REGEX_OPTIMIZE : 0, 0, NULL);
    return length > 0 && g_utf8_validate(text, (gssize)length, NULL) && is_flat_enough(text, length, &cost) &&
           (g_regex_match_full(json[1], text, (gssize)length, 0, (GRegexMatchFlags)0, NULL, NULL) ||
            g_regex_match_full(json[0], text, (gssize)length, 0, (GRegexMatchFlags)0, NULL, NULL));
}

kafka_json *
kafka_json_member(kafka_json *object, const char *name)
{
    return json_object_object_get(object, name);
}

const char *
kafka_json_text(kafka_json *node)
{
    return json_object_is_type(node, json_type_string) ? json_object_get_string(node) : NULL;
}

const char *
kafka_json_string(kafka_json *object, const char *name)
{
    return kafka_json_text(kafka_json_member(object, name));
}

int64_t
kafka_json_integer(kafka_json *object, const char *name)
{
    kafka_json *node = kafka_json_member(object, name);

    return json_object_is_type(node, json_type_int) ? json_object_get_int64(node) : -1;
}

kafka_json *
kafka_json_array(kafka_json *object, const char *name)
{
    kafka_json *node = kafka_json_member(object, name);

    return kafka_json_is_array(node) ? node : NULL;
}

bool
kafka_json_is_object(const kafka_json *node)
{
    return json_object_is_type(node, json_type_object);
}

bool
kafka_json_is_array(const kafka_json *node)
{
    return json_object_is_type(node, json_type_array);
}

unsigned
kafka_json_length(const kafka_json *array)
{
    return kafka_json_is_array(array) ? (unsigned)json_object_array_length(array) : 0;
}

kafka_json *
kafka_json_element(const kafka_json *array, unsigned i)
{
    return i < kafka_json_length(array) ? json_object_array_get_idx(array, i) : NULL;
}

char *
kafka_json_line(wmem_allocator_t *pool, const char *text, size_t longest)
{
    char *line = wmem_strndup(pool, text, kafka_length_within(text, longest));

    for (char *at = line; *at; at++)
        if (g_ascii_iscntrl(*at))
            *at = '?';
    return line;
}
