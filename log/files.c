/* files.c
 * Finds the log segments below paths
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "files.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "metadata_log.h"
#include "reporter.h"
#include "segment.h"

#define DEEPEST 8                       /* folders within folders */
#define NUMBER_LENGTH 20                /* digits */
#define ID_LENGTH 22                    /* of a tiered segment: a UUID in Base64 */
#define LARGEST_NUMBER (INT64_MAX / 2)  /* so that sums are none that overflow */

/* Behind the name of a partition that is deleted, or moves to another disk. */
#define NOT_IN_USE "\\.[0-9a-f]{32}-(delete|future|stray)$"

/* What is below a path. */
typedef struct {
    GPtrArray *files;
    GPtrArray *links;                   /* to folders */
    GHashTable *known;                  /* folders, by file_identity() */
    const GStatBuf *output;             /* is not read */
    bool all, is_quiet;
    bool is_one_file;                   /* the path is that of a file */
} search;

void
log_file_free(void *file)
{
    log_file *f = (log_file *)file;

    g_free(f->path);
    g_free(f->topic);
    g_free(f);
}

char *
file_identity(const GStatBuf *about)
{
    return g_strdup_printf("%ju %ju", (uintmax_t)about->st_dev, (uintmax_t)about->st_ino);
}

/* A partition's folder is "orders-0", or "orders-0.0123456789abcdef0123456789abcdef-delete" and the like. */
static void
name_partition(log_file *f)
{
    static GRegex *pattern;
    g_autofree char *folder = g_path_get_dirname(f->path);
    g_autofree char *absolute = g_canonicalize_filename(folder, NULL);
    g_autofree char *name = g_path_get_basename(absolute);
    GMatchInfo *match;

    if (!pattern)
        pattern = g_regex_new("^(.+)-([0-9]{1,9})($|" NOT_IN_USE ")", G_REGEX_RAW | G_REGEX_DOTALL, 0, NULL);
    f->partition = -1;
    if (g_regex_match(pattern, name, 0, &match)) {
        g_autofree char *partition = g_match_info_fetch(match, 2);
        f->topic = g_match_info_fetch(match, 1);
        f->partition = (int32_t)g_ascii_strtoll(partition, NULL, 10);
    }
    g_match_info_free(match);
}

/* A copy of the metadata log may be in any folder, even in one that seems to be a partition, such as "ticket-42". */
static void
name_metadata_copy(log_file *f)
{
    if (g_strcmp0(f->topic, METADATA_LOG_TOPIC) == 0 || !metadata_log_begins(f->path))
        return;
    g_free(f->topic);
    f->topic = g_strdup(METADATA_LOG_TOPIC);
    f->partition = 0;
    f->is_copy = true;
}

int64_t
file_number(const char *path)
{
    g_autofree char *name = g_path_get_basename(path);
    size_t length = strspn(name, "0123456789");
    bool is_cached = length > 0 && name[length] == '_' && strcspn(name + length + 1, ".") == ID_LENGTH;
    int64_t number = length == NUMBER_LENGTH || is_cached ? g_ascii_strtoll(name, NULL, 10) : -1;

    return number <= LARGEST_NUMBER ? number : -1;
}

static void
add_file(const search *s, const char *path, const GStatBuf *about, bool is_segment)
{
    if (about->st_dev == s->output->st_dev && about->st_ino == s->output->st_ino)
        return;
    log_file *f = g_new0(log_file, 1);
    f->path = g_strdup(path);
    f->is_segment = is_segment;
    f->base_offset = file_number(path);
    name_partition(f);
    /* The files that a broker has named are not opened here, because --follow lists them again and again. */
    if (!f->topic || s->is_one_file || (is_segment && f->base_offset < 0))
        name_metadata_copy(f);
    g_ptr_array_add(s->files, f);
}

static int
compare_names(gconstpointer a, gconstpointer b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Is it a segment, or one that is deleted or compacted just now? */
static bool
has_segment_name(const char *name)
{
    return g_str_has_suffix(name, ".log") || g_str_has_suffix(name, ".log.deleted") ||
           g_str_has_suffix(name, ".log.cleaned") || g_str_has_suffix(name, ".log.swap");
}

/* Adds the files in a folder and in those below it, each folder once; links to folders are kept for later. */
static bool
add_folder(search *s, const char *path, unsigned depth)
{
    GStatBuf about = { 0 };
    bool is_readable = g_stat(path, &about) == 0 && g_access(path, R_OK | X_OK) == 0;
    g_autoptr(GDir) folder = is_readable ? g_dir_open(path, 0, NULL) : NULL;
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    bool is_read = true;

    if (!folder) {
        if (!s->is_quiet)
            reporter_say("%s: %s", path, g_strerror(errno));
        return false;
    }
    if (!g_hash_table_add(s->known, file_identity(&about)))
        return true;
    for (const char *name = g_dir_read_name(folder); name; name = g_dir_read_name(folder))
        g_ptr_array_add(names, g_strdup(name));
    g_ptr_array_sort(names, compare_names);
    for (unsigned i = 0; i < names->len; i++) {
        const char *name = names->pdata[i];
        g_autofree char *below = g_build_filename(path, name, NULL);
        if (g_stat(below, &about) != 0)
            continue;
        if (S_ISDIR(about.st_mode)) {
            if (!s->all && g_regex_match_simple(NOT_IN_USE, name, G_REGEX_RAW, 0))
                continue;
            if (g_file_test(below, G_FILE_TEST_IS_SYMLINK))
                g_ptr_array_add(s->links, g_steal_pointer(&below));
            else if (depth < DEEPEST)
                is_read = add_folder(s, below, depth + 1) && is_read;
        } else if (S_ISREG(about.st_mode) && (s->all || g_str_has_suffix(name, ".log")))
            add_file(s, below, &about, has_segment_name(name));
    }
    return is_read;
}

bool
files_add(GPtrArray *files, const char *path, const GStatBuf *output, bool all, bool is_quiet)
{
    g_autoptr(GPtrArray) links = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GHashTable) known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    search s = { files, links, known, output, all, is_quiet, false };
    GStatBuf about;

    if (g_stat(path, &about) == 0 && S_ISREG(about.st_mode)) {
        s.is_one_file = true;
        add_file(&s, path, &about, true);
        return true;
    }
    if (!g_file_test(path, G_FILE_TEST_IS_DIR)) {
        if (!is_quiet)
            reporter_say("%s: neither a file nor a folder", path);
        return false;
    }
    bool is_read = add_folder(&s, path, 0);
    for (unsigned i = 0; i < links->len; i++)
        is_read = add_folder(&s, links->pdata[i], 0) && is_read;
    return is_read;
}

static int
compare_paths(gconstpointer a, gconstpointer b)
{
    return strcmp((*(const log_file *const *)a)->path, (*(const log_file *const *)b)->path);
}

void
files_sort(GPtrArray *files)
{
    g_autoptr(GHashTable) known = g_hash_table_new_full(g_str_hash, g_str_equal, free, NULL);

    g_ptr_array_sort(files, compare_paths);
    for (unsigned i = 0; i < files->len;) {
        char *path = realpath(((const log_file *)files->pdata[i])->path, NULL);
        if (!path || g_hash_table_add(known, path))
            i++;
        else
            g_ptr_array_remove_index(files, i);
    }
}

static bool
has_records(const char *folder, const char *name)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    int64_t skipped;
    segment s;
    batch first;

    if (!segment_open(&s, path))
        return false;
    bool is_there = segment_next(&s, &first, &skipped);
    segment_close(&s);
    return is_there;
}

int64_t
file_newest(const log_file *f)
{
    g_autofree char *folder = g_path_get_dirname(f->path);
    g_autoptr(GDir) names = g_dir_open(folder, 0, NULL);
    int64_t newest = -1;

    for (const char *name = names ? g_dir_read_name(names) : NULL; name; name = g_dir_read_name(names))
        if (g_str_has_suffix(name, ".log") && file_number(name) > newest && has_records(folder, name))
            newest = file_number(name);
    return newest;
}
