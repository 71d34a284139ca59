/* renames.c
 * renames.txt: a maintainer's decisions about names that the import cannot keep by itself
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "renames.h"

#include <string.h>

#include "schema/source.h"

static const char line_form[] =
    "^(?|(message|struct|field)\\s+([\\w.]+)\\s+([A-Za-z][A-Za-z0-9]{0,199})|(gone)\\s+([\\w.]+)())$";

typedef struct {
    char *kind, *path, *name;
    place at;
    bool is_used;
} decision;

static void
free_decision(void *data)
{
    decision *line = data;

    g_free(line->kind);
    g_free(line->path);
    g_free(line->name);
    g_free(line);
}

static decision *
find_line(const renames *all, const char *kind, const char *path)
{
    for (unsigned i = 0; i < all->lines->len; i++) {
        decision *line = all->lines->pdata[i];
        if (g_str_equal(line->kind, kind) && g_str_equal(line->path, path))
            return line;
    }
    return NULL;
}

static void
add_line(diag *d, renames *all, const GRegex *form, place at, char *text)
{
    g_autoptr(GMatchInfo) match = NULL;

    text[strcspn(text, "#")] = '\0';
    if (*g_strstrip(text) == '\0')
        return;
    if (!g_regex_match(form, text, 0, &match)) {
        diag_error(d, at, NULL,
                   "expected \"message|struct|field PATH NAME\" or \"gone PATH\", with a NAME of letters and digits");
        return;
    }

    decision *line = g_new(decision, 1);
    *line = (decision){ g_match_info_fetch(match, 1), g_match_info_fetch(match, 2), g_match_info_fetch(match, 3), at,
                        false };
    if (find_line(all, line->kind, line->path))
        diag_error(d, at, NULL, "an earlier line already decides about %s", line->path);
    g_ptr_array_add(all->lines, line);
}

renames *
renames_read(diag *d, const char *schemas_dir)
{
    g_autofree char *path = g_build_filename(schemas_dir, "renames.txt", NULL), *text = NULL;
    g_autoptr(GError) error = NULL;
    renames *all = g_new(renames, 1);
    gsize length;

    *all = (renames){ diag_file(d, path), g_ptr_array_new_with_free_func(free_decision) };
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
    g_ptr_array_unref(all->lines);
    g_free(all);
}

const char *
renames_find(const renames *all, const char *kind, const char *path)
{
    const decision *line = find_line(all, kind, path);

    return line ? line->name : NULL;
}

const char *
renames_use(const renames *all, const char *kind, const char *path)
{
    decision *line = find_line(all, kind, path);

    if (!line)
        return NULL;
    line->is_used = true;
    return line->name;
}

void
renames_check_use(diag *d, const renames *all)
{
    for (unsigned i = 0; i < all->lines->len; i++) {
        const decision *line = all->lines->pdata[i];
        if (!line->is_used)
            diag_error(
                d, line->at, NULL,
                "there is nothing to decide about %s. To change the decision of an earlier import, first restore "
                "the schemas that it has written",
                line->path);
    }
}
