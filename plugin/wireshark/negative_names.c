/* negative_names.c
 * Warns of a filter in tshark's command line that has the name of a negative value
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "negative_names.h"

#include <epan/packet.h>
#include <wsutil/wslog.h>

#include "item_limit.h"

#define OPERATOR   "(?:[=!~<>]+|(?:any_|all_)?(?:eq|ne)\\b|[gl][te]\\b|(?:not\\s+)?in\\b)"
#define VALUE      "\"[^\"]*\"|\\b[A-Za-z]\\w*"
#define COMPARISON "(kafka\\.[\\w.]+)\\s*" OPERATOR "\\s*(\\{[^}]*\\}|" VALUE ")"

/* Returns the names of a signed field's values, or NULL. */
static const value_string *
names_of(const header_field_info *field)
{
    if (!field->strings || (field->type != FT_INT8 && field->type != FT_INT16 && field->type != FT_INT32))
        return NULL;
    if (field->display & BASE_EXT_STRING)
        return VALUE_STRING_EXT_VS_P((const value_string_ext *)field->strings);
    return field->display == BASE_DEC ? field->strings : NULL;
}

/* Returns the value that has this name in one of the fields with a filter name, or 0. */
static int32_t
value_named(const char *filter_name, const char *name)
{
    int id = proto_registrar_get_id_byname(filter_name);

    while (id != -1) {
        const header_field_info *field = proto_registrar_get_nth((unsigned)id);
        for (const value_string *entry = names_of(field); entry && entry->strptr; entry++)
            if (g_ascii_strcasecmp(entry->strptr, name) == 0)
                return (int32_t)entry->value;
        id = field->same_name_prev_id;
    }
    return 0;
}

/* The operand is a name, a string, or a set of them. */
static void
check_operand(const char *filter_name, const char *operand)
{
    g_auto(GStrv) members = g_strsplit_set(operand, "{,}\"", -1);

    for (char **member = members; *member; member++) {
        const char *name = g_strstrip(*member);
        int32_t value = value_named(filter_name, name);
        if (value < 0)
            ws_log(KAFKA_LOG_DOMAIN, LOG_LEVEL_WARNING,
                   "The filter may give a wrong result, because Wireshark misreads the names of negative values. "
                   "Compare %s with %d instead of \"%s\".",
                   filter_name, value, name);
    }
}

static void
check_word(const char *word)
{
    g_autoptr(GRegex) comparison = g_regex_new(COMPARISON, G_REGEX_RAW, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;

    for (g_regex_match(comparison, word, 0, &match); g_match_info_matches(match); g_match_info_next(match, NULL)) {
        g_autofree char *filter_name = g_match_info_fetch(match, 1);
        g_autofree char *operand = g_match_info_fetch(match, 2);
        check_operand(filter_name, operand);
    }
}

void
kafka_warn_of_negative_names(char **words)
{
    for (char **word = words; *word; word++)
        if (strstr(*word, "kafka.") && strpbrk(*word, " =<>"))
            check_word(*word);
}
