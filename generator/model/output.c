/* output.c
 * A folder of generated files
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "output.h"

#include <errno.h>
#include <glib/gstdio.h>
#include <stdio.h>
#include <string.h>

struct output {
    char *folder;
    GHashTable *files; /* name -> writer */
};

output *
output_new(const char *folder)
{
    output *o = g_new0(output, 1);
    o->folder = g_strdup(folder);
    o->files = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)writer_free);
    return o;
}

void
output_free(output *o)
{
    if (o) {
        g_hash_table_destroy(o->files);
        g_free(o->folder);
        g_free(o);
    }
}

void
output_add(output *o, const char *name, writer *w)
{
    g_return_if_fail(!g_hash_table_contains(o->files, name));
    g_hash_table_insert(o->files, g_strdup(name), w);
}

static gint
compare_names(gconstpointer a, gconstpointer b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

GPtrArray *
output_names(const output *o)
{
    GPtrArray *names = g_ptr_array_new();
    GHashTableIter iter;
    void *name;

    g_hash_table_iter_init(&iter, o->files);
    while (g_hash_table_iter_next(&iter, &name, NULL))
        g_ptr_array_add(names, name);
    g_ptr_array_sort(names, compare_names);
    return names;
}

static bool
set_errno_error(GError **error, const char *what, const char *path)
{
    int number = errno;
    g_set_error(error, G_FILE_ERROR, (int)g_file_error_from_errno(number), "can't %s %s: %s", what, path,
                g_strerror(number));
    return false;
}

/* Opens a file, but no pipe or device, which may have no end; NULL if it can't be read. */
static FILE *
open_file(const char *path)
{
    return g_file_test(path, G_FILE_TEST_IS_REGULAR) ? g_fopen(path, "rb") : NULL;
}

/* Whether a file has this text, and no more. */
static bool
has_text(const char *path, const char *text)
{
    gsize length = strlen(text);
    char *old = g_malloc(length + 1);
    FILE *file = open_file(path);
    bool same = file && fread(old, 1, length + 1, file) == length && memcmp(old, text, length) == 0;

    g_free(old);
    if (file)
        fclose(file);
    return same;
}

bool
write_file(const char *path, const char *text, bool *written, GError **error)
{
    g_autofree char *folder = g_path_get_dirname(path);

    *written = !has_text(path, text);
    if (!*written)
        return true;
    if (g_mkdir_with_parents(folder, 0777) != 0)
        return set_errno_error(error, "create folder", folder);
    return g_file_set_contents(path, text, -1, error);
}

/* `mark` must be in the line's first 200 bytes. */
static bool
first_line_has(const char *path, const char *mark)
{
    char line[200] = "";
    FILE *file = open_file(path);
    bool found = file && fgets(line, sizeof line, file) && strstr(line, mark);

    if (file)
        fclose(file);
    return found;
}

/* `name` is relative to the output's folder, "" for the folder itself. */
static bool
remove_stale(const output *o, const char *name, const char *mark, GError **error)
{
    g_autofree char *path = g_build_filename(o->folder, name, NULL);
    bool ok = true;

    if (g_file_test(path, G_FILE_TEST_IS_DIR) && !g_file_test(path, G_FILE_TEST_IS_SYMLINK)) {
        g_autoptr(GDir) folder = g_dir_open(path, 0, error);
        const char *entry;
        ok = folder != NULL;
        while (ok && (entry = g_dir_read_name(folder))) {
            g_autofree char *inside = *name ? g_strconcat(name, "/", entry, NULL) : g_strdup(entry);
            ok = remove_stale(o, inside, mark, error);
        }
    } else if (!g_hash_table_contains(o->files, name) && first_line_has(path, mark) && g_unlink(path) != 0) {
        ok = set_errno_error(error, "remove", path);
    }
    return ok;
}

bool
output_write(const output *o, const char *mark, GError **error)
{
    g_autoptr(GPtrArray) names = output_names(o);
    bool ok = true;
    bool written;

    for (unsigned i = 0; ok && i < names->len; i++) {
        const char *name = g_ptr_array_index(names, i);
        g_autofree char *path = g_build_filename(o->folder, name, NULL);
        ok = write_file(path, writer_text(g_hash_table_lookup(o->files, name)), &written, error);
    }
    return ok && remove_stale(o, "", mark, error);
}
