/* source.c
 * Reads the schema files of a folder
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "source.h"

#include <string.h>

static void
source_file_free(gpointer data)
{
    source_file *file = data;

    g_free(file->name);
    g_free(file->text);
    g_free(file);
}

static int
compare_files(gconstpointer left, gconstpointer right)
{
    const source_file *a = *(const source_file *const *)left;
    const source_file *b = *(const source_file *const *)right;

    return strcmp(a->name, b->name);
}

GPtrArray *
source_files_new(void)
{
    return g_ptr_array_new_with_free_func(source_file_free);
}

void
source_sort_files(GPtrArray *files)
{
    g_ptr_array_sort(files, compare_files);
}

void
source_add_file(GPtrArray *files, char *name, char *text, gsize length)
{
    source_file *file = g_new0(source_file, 1);

    file->name = name;
    file->text = text;
    file->length = length;
    g_ptr_array_add(files, file);
}

bool
source_read_file(const char *path, char **text, gsize *length, GError **error)
{
    /* Another one, such as a pipe, may have no end. */
    if (g_file_test(path, G_FILE_TEST_EXISTS) && !g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL, "%s: not a regular file", path);
        return false;
    }
    return g_file_get_contents(path, text, length, error);
}

static bool
read_folder(GPtrArray *files, const char *folder, const char *prefix, GError **error)
{
    g_autoptr(GDir) dir = g_dir_open(folder, 0, error);
    const char *name;
    bool ok = true;

    if (!dir)
        return false;
    while (ok && (name = g_dir_read_name(dir)) != NULL) {
        g_autofree char *path = g_build_filename(folder, name, NULL);
        g_autofree char *relative = *prefix ? g_strconcat(prefix, "/", name, NULL) : g_strdup(name);

        if (name[0] == '.')
            continue;
        if (g_file_test(path, G_FILE_TEST_IS_DIR)) {
            /* It may lead back here. */
            if (g_file_test(path, G_FILE_TEST_IS_SYMLINK)) {
                g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_LOOP, "%s: schemas can't be in a link to a folder", path);
                return false;
            }
            ok = read_folder(files, path, relative, error);
        } else if (g_str_has_suffix(name, ".json")) {
            char *text;
            gsize length;

            ok = source_read_file(path, &text, &length, error);
            if (ok)
                source_add_file(files, g_strdup(relative), text, length);
        }
    }
    return ok;
}

GPtrArray *
source_read_folder(const char *folder, GError **error)
{
    g_autoptr(GPtrArray) files = source_files_new();

    if (!read_folder(files, folder, "", error))
        return NULL;
    source_sort_files(files);
    return g_steal_pointer(&files);
}

/** Blanks the block comment at `i`, or the rest of the text if it is unterminated. Returns the position of its end. */
static gsize
blank_block(char *text, gsize length, gsize i)
{
    const char *end = g_strstr_len(text + i + 2, (gssize)(length - i - 2), "*/");
    gsize last = end ? (gsize)(end - text) + 1 : length - 1;

    for (; i <= last; i++) {
        if (text[i] != '\n')
            text[i] = ' ';
    }
    return last;
}

void
source_blank_comments(char *text, gsize length)
{
    bool in_string = false;

    for (gsize i = 0; i < length; i++) {
        if (in_string) {
            if (text[i] == '\\')
                i++;
            else if (text[i] == '"' || text[i] == '\n')
                in_string = false;
        } else if (text[i] == '"') {
            in_string = true;
        } else if (text[i] == '/' && i + 1 < length && text[i + 1] == '/') {
            while (i < length && text[i] != '\n')
                text[i++] = ' ';
        } else if (text[i] == '/' && i + 1 < length && text[i + 1] == '*') {
            i = blank_block(text, length, i);
        }
    }
}
