/* protobuf_syntax.c
 * Finds a syntax error in a .proto file
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "protobuf_syntax.h"

#include <glib.h>
#include <string.h>

#include "protobuf_tokens.h"

#define MAX_DEPTH 100 /* of blocks; deeper ones are only matched with their closing braces */

typedef enum {
    IN_FILE,
    IN_MESSAGE, /* also in a oneof, a group or an extension */
    IN_ENUM
} block_kind;

typedef struct {
    const char *at;
    const char *statement; /* the beginning of the current one */
} checker;

static bool check_block(checker *c, block_kind kind, unsigned depth);

/* The empty token at the end of the text counts as each of the marks. */
static bool
is_mark_or_end(kafka_token t, const char *marks)
{
    return strchr(marks, *t.text) != NULL;
}

static bool
is_one_of(kafka_token t, const char *const *words)
{
    while (*words && !kafka_token_is(t, *words))
        words++;
    return *words != NULL;
}

/* Moves past the bracket that closes one which has just been read. */
static bool
skip_brackets(checker *c)
{
    for (size_t depth = 1; depth > 0;) {
        kafka_token t = kafka_next_token(&c->at);
        if (t.length == 0)
            return false;
        if (is_mark_or_end(t, "{["))
            depth++;
        else if (is_mark_or_end(t, "}]"))
            depth--;
    }
    return true;
}

/* If a statement such as `option` or `import` lacks its semicolon, the parts of the next one appear in it. */
static bool
check_directive(checker *c, kafka_token first)
{
    static const char *const with_value[] = { "option", "syntax", "edition", NULL };
    bool may_assign = is_one_of(first, with_value);
    kafka_token previous = first;

    for (kafka_token t = kafka_next_token(&c->at); !kafka_token_is(t, ";"); t = kafka_next_token(&c->at)) {
        bool follows_string = is_mark_or_end(previous, "\"'");
        if (is_mark_or_end(t, "}") || (follows_string && !is_mark_or_end(t, "\"',")))
            return false;
        if (kafka_token_is(t, "=") && !may_assign)
            return false;
        if (kafka_token_is(t, "{") && !kafka_token_is(previous, "="))
            return false;
        if (is_mark_or_end(t, "{[") && !skip_brackets(c))
            return false;
        if (kafka_token_is(t, "="))
            may_assign = false;
        previous = t;
    }
    return true;
}

/* Checks the rest of `repeated string tags = 4 [deprecated = true];`, of a group, or of an enum's `OPEN = -1;`. */
static bool
check_member(checker *c, block_kind kind, unsigned depth)
{
    size_t words = 1;
    kafka_token t;

    for (t = kafka_next_token(&c->at); !is_mark_or_end(t, "=;{}"); t = kafka_next_token(&c->at))
        words++;
    if (!kafka_token_is(t, "=") || (words == 1) != (kind == IN_ENUM))
        return false;

    t = kafka_next_token(&c->at);
    if (kafka_token_is(t, "-"))
        t = kafka_next_token(&c->at);
    if (!g_ascii_isdigit(*t.text))
        return false;

    t = kafka_next_token(&c->at);
    if (kafka_token_is(t, "[") && skip_brackets(c))
        t = kafka_next_token(&c->at);
    if (kafka_token_is(t, "{") && kind == IN_MESSAGE)
        return check_block(c, IN_MESSAGE, depth + 1);
    return kafka_token_is(t, ";");
}

/* Moves past the name and the opening brace that follow a word such as `message`. An extended name may have dots. */
static bool
take_head(checker *c)
{
    const char *after = c->at;
    kafka_token t = kafka_next_token(&after);

    if (is_mark_or_end(t, "=;{}"))
        return false;
    while (!is_mark_or_end(t, "=;{}"))
        t = kafka_next_token(&after);
    if (!kafka_token_is(t, "{"))
        return false;
    c->at = after;
    return true;
}

static bool
check_statement(checker *c, kafka_token first, block_kind kind, unsigned depth)
{
    static const char *const with_fields[] = { "message", "oneof", "extend", NULL };
    static const char *const of_file[] = { "syntax", "edition", "package", "import", "option", NULL };
    static const char *const of_type[] = { "option", "reserved", "extensions", NULL };

    if (is_one_of(first, with_fields) && take_head(c))
        return check_block(c, IN_MESSAGE, depth + 1);
    if (kafka_token_is(first, "enum") && take_head(c))
        return check_block(c, IN_ENUM, depth + 1);
    if (kafka_token_is(first, "service") && take_head(c))
        return skip_brackets(c);
    if (kind == IN_FILE)
        return is_one_of(first, of_file) && check_directive(c, first);
    if (is_one_of(first, of_type) && *kafka_skip_blanks(c->at) != '=')
        return check_directive(c, first);
    return check_member(c, kind, depth);
}

static bool
check_block(checker *c, block_kind kind, unsigned depth)
{
    const char *head = c->statement;

    if (depth > MAX_DEPTH)
        return skip_brackets(c);
    for (;;) {
        kafka_token first = kafka_next_token(&c->at);
        c->statement = first.length > 0 ? first.text : head;
        if (first.length == 0)
            return kind == IN_FILE;
        if (kafka_token_is(first, "}"))
            return kind != IN_FILE;
        if (kafka_token_is(first, ";") || kafka_is_visibility(first, c->at))
            continue;
        if (!check_statement(c, first, kind, depth))
            return false;
    }
}

unsigned
kafka_find_syntax_error(const char *text)
{
    static const char byte_order_mark[] = "\xef\xbb\xbf";
    checker c = { .at = text, .statement = text };
    unsigned line = 1;

    if (g_str_has_prefix(text, byte_order_mark))
        c.at += strlen(byte_order_mark);
    if (check_block(&c, IN_FILE, 0))
        return 0;
    for (const char *at = text; at < c.statement; at++)
        line += *at == '\n';
    return line;
}
