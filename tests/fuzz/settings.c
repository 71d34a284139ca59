/* settings.c
 * Applies the options of an input, and damages the files that they name
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "settings.h"

#include <wireshark.h>

#include <epan/funnel.h>
#include <epan/packet.h>
#include <epan/prefs.h>
#include <epan/stat_tap_ui.h>
#include <glib/gstdio.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "mutate.h"

static void
refuse(const char *option)
{
    fprintf(stderr, "fuzz: %s cannot be applied\n", option);
    exit(2);
}

static int
compare_names(const void *one, const void *other)
{
    return strcmp(*(const char *const *)one, *(const char *const *)other);
}

static void
copy_file(const char *from, const char *to, bool is_damaged, uint64_t *random)
{
    g_autofree char *text = NULL;
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    gsize length = 0;

    if (!g_file_get_contents(from, &text, &length, NULL))
        refuse(from);
    g_byte_array_append(bytes, (const uint8_t *)text, (unsigned)length);
    if (is_damaged && fuzz_random(random) % 4 == 0)
        fuzz_mutate(bytes, (const uint8_t *)text, (uint32_t)length, random);
    else if (is_damaged)
        fuzz_mutate_text(bytes, random);
    if (!g_file_set_contents_full(to, (const char *)bytes->data, bytes->len, G_FILE_SET_CONTENTS_NONE, 0644, NULL))
        refuse(to);
}

/* One file in `rarity` is damaged. The names are sorted, so that the same seed damages the same files. */
static void
copy(const char *from, const char *to, unsigned rarity, uint64_t *random)
{
    g_autoptr(GDir) folder = g_dir_open(from, 0, NULL);
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);

    if (!folder) {
        copy_file(from, to, fuzz_random(random) % rarity == 0, random);
        return;
    }
    for (const char *name; (name = g_dir_read_name(folder));)
        g_ptr_array_add(names, g_strdup(name));
    g_ptr_array_sort(names, compare_names);
    g_mkdir(to, 0755);
    for (unsigned i = 0; i < names->len; i++) {
        g_autofree char *inner_from = g_build_filename(from, names->pdata[i], NULL);
        g_autofree char *inner_to = g_build_filename(to, names->pdata[i], NULL);
        copy(inner_from, inner_to, rarity, random);
    }
}

static char *
with_copied_path(const char *option, unsigned number, uint64_t *random)
{
    const char *brace = strchr(option, '{');

    if (!brace || !g_str_has_suffix(option, "}"))
        return g_strdup(option);

    g_autofree char *from = g_strndup(brace + 1, strlen(brace) - 2);
    g_autofree char *to = g_strdup_printf("copy-%u", number);
    copy(from, to, 1u << fuzz_random(random) % 6, random);
    return g_strdup_printf("%.*s%s", (int)(brace - option), option, to);
}

/* A rule such as tcp.port==9093,kafka or kafka.topic==orders,json */
static void
decode_as(const char *rule)
{
    g_auto(GStrv) parts = g_regex_split_simple("==|,", rule, 0, 0);
    dissector_handle_t handle = find_dissector(g_str_equal(parts[2], "kafka") ? "kafkashark" : parts[2]);

    if (!handle)
        refuse(rule);
    if (g_ascii_isdigit(*parts[1]))
        dissector_change_uint(parts[0], (uint32_t)g_ascii_strtoull(parts[1], NULL, 10), handle);
    else
        dissector_change_string(parts[0], parts[1], handle);
}

void
fuzz_apply_settings(const GPtrArray *options, bool is_only_pass, uint64_t *random)
{
    static const funnel_ops_t like_tshark;

    if (is_only_pass)
        funnel_set_funnel_ops(&like_tshark);
    for (unsigned i = 0; i < options->len; i++) {
        g_autofree char *option = with_copied_path(options->pdata[i], i, random);
        char *error = NULL;
        if (option[1] == 'o' && prefs_set_pref(option + 2, &error) != PREFS_SET_OK)
            refuse(options->pdata[i]);
        if (option[1] == 'z' && !process_stat_cmd_arg(option + 2))
            refuse(options->pdata[i]);
    }
    prefs_apply_all();
    for (unsigned i = 0; i < options->len; i++)
        if (g_str_has_prefix(options->pdata[i], "-d"))
            decode_as((const char *)options->pdata[i] + 2);
    start_requested_stats();
}
