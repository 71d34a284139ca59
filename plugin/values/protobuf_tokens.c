/* protobuf_tokens.c
 * Splits the text of a .proto file into tokens
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "protobuf_tokens.h"

#include <glib.h>
#include <string.h>

const char *
kafka_skip_blanks(const char *at)
{
    for (;;) {
        const char *end = NULL;
        if (g_ascii_isspace(*at))
            end = at + 1;
        else if (at[0] == '\xc2' && at[1] == '\xa0') /* a no-break space, as in a text from a web page */
            end = at + 2;
        else if (strncmp(at, "//", 2) == 0)
            end = at + strcspn(at, "\n");
        else if (strncmp(at, "/*", 2) == 0) {
            const char *close = strstr(at + 2, "*/");
            end = close ? close + 2 : at + strlen(at);
        }
        if (!end)
            return at;
        at = end;
    }
}

kafka_token
kafka_next_token(const char **at)
{
    const char *begin = kafka_skip_blanks(*at), *end = begin;

    if (*begin == '"' || *begin == '\'') {
        for (end++; *end && *end != *begin; end++)
            if (*end == '\\' && end[1])
                end++;
        if (*end != '\0')
            end++;
    } else {
        while (g_ascii_isalnum(*end) || *end == '_' || *end == '.')
            end++;
        if (end == begin && *end)
            end++;
    }
    *at = end;
    return (kafka_token){ begin, (size_t)(end - begin) };
}

bool
kafka_token_is(kafka_token t, const char *text)
{
    return t.length == strlen(text) && memcmp(t.text, text, t.length) == 0;
}

bool
kafka_is_visibility(kafka_token t, const char *rest)
{
    if (!kafka_token_is(t, "export") && !kafka_token_is(t, "local"))
        return false;

    kafka_token next = kafka_next_token(&rest);
    return kafka_token_is(next, "message") || kafka_token_is(next, "enum");
}
