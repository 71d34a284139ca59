/* jar.c
 * Reads schema files out of a jar
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "jar.h"

#include <archive.h>
#include <archive_entry.h>
#include <errno.h>
#include <string.h>

typedef struct archive archive;
G_DEFINE_AUTOPTR_CLEANUP_FUNC(archive, archive_read_free)

static bool
is_wanted(const char *name, const char *const *folders, const char *const *exact)
{
    for (; *exact; exact++) {
        if (strcmp(name, *exact) == 0)
            return true;
    }
    for (; *folders; folders++) {
        if (g_str_has_prefix(name, *folders) && name[strlen(*folders)] == '/' && g_str_has_suffix(name, ".json"))
            return true;
    }
    return false;
}

/** The content of the current member of `jar`; NULL if it can't be read or has more than `room` bytes. */
static char *
read_member(struct archive *jar, gsize room, gsize *length)
{
    g_autoptr(GByteArray) text = g_byte_array_new();
    guint8 block[8192];
    la_ssize_t got;

    while ((got = archive_read_data(jar, block, sizeof block)) > 0) {
        if (text->len + (gsize)got > room) {
            archive_set_error(jar, EINVAL, "too large for Kafka's schemas");
            return NULL;
        }
        g_byte_array_append(text, block, (guint)got);
    }
    if (got < 0)
        return NULL;
    *length = text->len;
    g_byte_array_append(text, (const guint8 *)"", 1);
    return (char *)g_byte_array_free(g_steal_pointer(&text), FALSE);
}

static bool
read_jar(GPtrArray *files, struct archive *jar, const char *const *folders, const char *const *exact)
{
    struct archive_entry *entry;
    gsize room = SOURCE_MAX_TOTAL_SIZE;
    int status;

    while ((status = archive_read_next_header(jar, &entry)) >= ARCHIVE_WARN && status != ARCHIVE_EOF) {
        const char *name = archive_entry_pathname(entry);
        char *text;
        gsize length;

        if (!name || !is_wanted(name, folders, exact))
            continue;
        text = read_member(jar, MIN(room, SOURCE_MAX_SIZE), &length);
        if (!text)
            return false;
        room -= length;
        source_add_file(files, g_strdup(name), text, length);
    }
    return status == ARCHIVE_EOF;
}

GPtrArray *
source_read_jar(const char *path, const char *const *folders, const char *const *exact, GError **error)
{
    g_autoptr(GPtrArray) files = source_files_new();
    g_autoptr(archive) jar = archive_read_new();

    archive_read_support_format_zip(jar);
    if (archive_read_open_filename(jar, path, 65536) != ARCHIVE_OK || !read_jar(files, jar, folders, exact)) {
        const char *reason = archive_error_string(jar);

        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_FAILED, "%s: %s", path, reason ? reason : "not a jar");
        return NULL;
    }
    source_sort_files(files);
    return g_steal_pointer(&files);
}
