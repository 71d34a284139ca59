/* topic_ids.c
 * Replaces topic IDs in texts that were written before the names were known
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "topic_ids.h"

#include <stdbool.h>
#include <string.h>

#define ID_LENGTH 22 /* in Base64 */

static GHashTable *by_id; /* to the address of the name, or to NULL if the ID is protected. NULL: it is empty */
static bool has_topics;   /* otherwise no text needs to be searched */

static bool
is_in_id(char character)
{
    return g_ascii_isalnum(character) || character == '-' || character == '_';
}

/*
 * An ID is a whole word, or is followed by a hyphen and a partition. Copies the next one before `end`; NULL if there is
 * none. Each candidate is read from its last character, so that most characters of short words are skipped.
 */
static const char *
find_id(const char **rest, const char *end, char id[ID_LENGTH + 1])
{
    while (end - *rest >= ID_LENGTH) {
        const char *word = *rest, *start = word + ID_LENGTH;
        while (start > word && is_in_id(start[-1]))
            start--;
        *rest = start;
        if (start > word)
            continue;

        *rest += ID_LENGTH;
        while (is_in_id(**rest))
            ++*rest;
        if (*rest == word + ID_LENGTH || word[ID_LENGTH] == '-') {
            g_strlcpy(id, word, ID_LENGTH + 1);
            return word;
        }
    }
    return NULL;
}

static void
insert(const char *id, const char *const *name)
{
    if (!by_id)
        by_id = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, NULL);
    g_hash_table_insert(by_id, g_strdup(id), (void *)name);
}

void
kafka_remember_topic_id(const char *id_text, const char *const *name)
{
    if (!by_id || !g_hash_table_contains(by_id, id_text))
        insert(id_text, name);
    has_topics = true;
}

void
kafka_protect_name(const char *name)
{
    const char *end = name + strlen(name);
    char id[ID_LENGTH + 1];

    while (find_id(&name, end, id))
        insert(id, NULL);
}

void
kafka_forget_topic_ids(void)
{
    g_clear_pointer(&by_id, g_hash_table_unref);
    has_topics = false;
}

char *
kafka_replace_topic_ids(wmem_allocator_t *scope, const char *text)
{
    if (!has_topics || !text)
        return NULL;

    wmem_strbuf_t *copy = NULL;
    const char *uncopied = text, *end = text + strlen(text);
    char id[ID_LENGTH + 1];

    for (const char *word; (word = find_id(&text, end, id));) {
        const char *const *name = (const char *const *)g_hash_table_lookup(by_id, id);
        if (!name || strcmp(*name, id) == 0)
            continue;
        copy = copy ? copy : wmem_strbuf_new(scope, "");
        wmem_strbuf_append_printf(copy, "%.*s%s", (int)(word - uncopied), uncopied, *name);
        uncopied = word + ID_LENGTH;
    }
    if (!copy)
        return NULL;
    wmem_strbuf_append(copy, uncopied);
    return wmem_strbuf_finalize(copy);
}
