/* renames.c
 * renames.txt: a maintainer's decisions about names that the import cannot keep by itself
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "renames.h"

#include <string.h>

#include "schema/source.h"

static const char line_form[] =
    "^(?|(message|struct|field)\\s+([\\w.]+)\\s+([A-Za-z]\\w{0,199})|(gone)\\s+([\\w.]+)())$";

static void
add_line(diag *d, renames *all, const GRegex *form, place at, char *line)
{
    g_autoptr(GMatchInfo) match = NULL;

    line[strcspn(line, "#")] = '\0';
    if (*g_strstrip(line) == '\0')
        return;
    if (!g_regex_match(form, line, 0, &match)) {
        diag_error(d, at, NULL, "expected \"message|struct|field PATH NAME\" or \"gone PATH\"");
        return;
    }

    g_autofree char *kind = g_match_info_fetch(match, 1), *path = g_match_info_fetch(match, 2);
    if (!g_hash_table_insert(all->names, g_strjoin(" ", kind, path, NULL), g_match_info_fetch(match, 3)))
        diag_error(d, at, NULL, "an earlier line already decides about %s", path);
}

renames *
renames_read(diag *d, const char *schemas_dir)
{
    g_autofree char *path = g_build_filename(schemas_dir, "renames.txt", NULL), *text = NULL;
    g_autoptr(GError) error = NULL;
    renames *all = g_new(renames, 1);
    gsize length;

    *all = (renames){ diag_file(d, path), g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free) };
    if (!g_file_test(path, G_FILE_TEST_EXISTS))
        return all;
    if (!source_read_file(path, &text, &length, &error)) {
        diag_error(d, (place){ all->file, 0 }, NULL, "%s", error->message);
        return all;
    }

    g_autoptr(GRegex) form = g_regex_new(line_form, G_REGEX_RAW, 0, NULL);
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    for (int i = 0; lines[i]; i++)
        add_line(d, all, form, (place){ all->file, i + 1 }, lines[i]);
    return all;
}

void
renames_free(renames *all)
{
    g_hash_table_unref(all->names);
    g_free(all);
}

const char *
renames_find(const renames *all, const char *kind, const char *path)
{
    g_autofree char *key = g_strjoin(" ", kind, path, NULL);

    return g_hash_table_lookup(all->names, key);
}
