/* words.c
 * A field's name as words, for summaries
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "words.h"

#include <epan/packet.h>
#include <string.h>

typedef struct {
    const char *from, *to;
} ending;

/* The first that matches applies, and the last matches always. What can't be counted has entries: "3 isr entries". */
static const ending plurals[] = {
    { "s data", "s" },        { " data", "s" },        { "status", "statuses" }, { "s", "s" },
    { "entity", "entities" }, { "result", "results" }, { "ment", "ments" },      { "name", "names" },
    { "filter", "filters" },  { "", " entries" },
};
static const ending singulars[] = {
    { "xes", "x" }, { "ches", "ch" }, { "statuses", "status" }, { "ies", "y" }, { "s", "" }, { "", "" },
};

/* "HighWatermark" as "high watermark", without the unit that a value has itself ("TimeoutMs"). */
static const char *
make_plain(const char *name)
{
    size_t length = strlen(name);
    wmem_strbuf_t *words = wmem_strbuf_new(wmem_epan_scope(), "");
    char before = ' ';

    if (length > 2 && strcmp(name + length - 2, "Ms") == 0)
        length -= 2;
    for (size_t i = 0; i < length; i++) {
        if (g_ascii_isupper(name[i]) && !g_ascii_isupper(before) && before != ' ')
            wmem_strbuf_append_c(words, ' ');
        before = name[i] == '_' ? ' ' : name[i];
        wmem_strbuf_append_c(words, g_ascii_tolower(before));
    }
    return wmem_strbuf_finalize(words);
}

/* Changes the ending of the noun, which is the last word or the one before a preposition: "results by partition". */
static const char *
inflect(const char *words, const ending *endings)
{
    const char *rest = strstr(words, " by ");

    if (!rest)
        rest = strstr(words, " with ");
    if (!rest)
        rest = words + strlen(words);

    const char *noun = wmem_strndup(wmem_epan_scope(), words, (size_t)(rest - words));
    while (!g_str_has_suffix(noun, endings->from))
        endings++;
    return wmem_strdup_printf(wmem_epan_scope(), "%.*s%s%s", (int)(strlen(noun) - strlen(endings->from)), noun,
                              endings->to, rest);
}

const kafka_words *
kafka_words_of(const char *name)
{
    static wmem_map_t *made;

    if (!made)
        made = wmem_map_new(wmem_epan_scope(), g_direct_hash, g_direct_equal);

    kafka_words *words = (kafka_words *)wmem_map_lookup(made, name);
    if (!words) {
        words = wmem_new(wmem_epan_scope(), kafka_words);
        words->plain = make_plain(name);
        words->plural = inflect(words->plain, plurals);
        words->singular = inflect(words->plural, singulars);
        words->names_unit = strstr(words->plain, "bytes") || strstr(words->plain, "seconds");
        wmem_map_insert(made, name, words);
    }
    return words;
}
