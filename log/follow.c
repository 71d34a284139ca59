/* follow.c
 * Follows log segments that a broker writes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "follow.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "content.h"
#include "reporter.h"

#define PAUSE_US 500000                 /* between two looks at the files */
#define SETTLED 2                       /* seconds since a change after which its time tells of the next one */
#define REMEMBERED 250                  /* batches of a file whose end a follower may cut off without a repetition */

static volatile sig_atomic_t is_stopped;

static void
stop(int signal_number)
{
    (void)signal_number;
    is_stopped = 1;
}

/* The segments of a folder: the log cleaner replaces them by others, which have nothing new. */
typedef struct {
    char *path;
    GHashTable *names;                  /* up to ".log" */
    int64_t last_offset;                /* of the last batch that was read, … */
    int32_t epoch;                      /* … and its leader's */
} partition;

/* How far a file was read. */
typedef struct {
    int64_t length;
    time_t changed;
    GArray *batches;                    /* the last that were read: a follower may cut them off again … */
    GArray *marks;                      /* … and more of them: every so many of the file */
    unsigned count, distance;           /* batches that were read, and from one mark to the next */
    history *history;
} progress;

static void
free_progress(void *data)
{
    progress *p = (progress *)data;

    g_array_free(p->batches, TRUE);
    g_array_free(p->marks, TRUE);
    history_free(p->history);
    g_free(p);
}

static void
free_partition(void *data)
{
    partition *p = (partition *)data;

    g_free(p->path);
    g_hash_table_destroy(p->names);
    g_free(p);
}

/* What is known by now, by file_identity(). */
typedef struct {
    GHashTable *files;                  /* progress */
    GHashTable *folders;                /* partition */
} memory;

/* Was the folder renamed or removed? Another one may get its identity then. */
static gboolean
is_moved(void *identity, void *value, void *unused G_GNUC_UNUSED)
{
    GStatBuf about;

    if (g_stat(((const partition *)value)->path, &about) != 0)
        return TRUE;
    g_autofree char *now = file_identity(&about);
    return strcmp(now, (const char *)identity) != 0;
}

/* That of a segment; NULL for other files. `is_known` if one of its name was read before. */
static partition *
partition_of(GHashTable *known, const char *path, bool *is_known)
{
    g_autofree char *folder = g_path_get_dirname(path), *name = g_path_get_basename(path);
    char *end = strstr(name, ".log");
    GStatBuf about;

    *is_known = false;
    if (!end || g_stat(folder, &about) != 0)
        return NULL;
    g_autofree char *identity = file_identity(&about);
    partition *p = (partition *)g_hash_table_lookup(known, identity);
    if (!p) {
        p = g_new0(partition, 1);
        p->path = g_steal_pointer(&folder);
        p->names = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
        p->last_offset = -1;
        g_hash_table_insert(known, g_steal_pointer(&identity), p);
    }
    *end = '\0';
    *is_known = !g_hash_table_add(p->names, g_steal_pointer(&name));
    return p;
}

static progress *
progress_of(GHashTable *known, const GStatBuf *about)
{
    g_autofree char *identity = file_identity(about);
    progress *p = (progress *)g_hash_table_lookup(known, identity);

    if (!p) {
        p = g_new0(progress, 1);
        p->length = -1;
        p->batches = g_array_new(FALSE, FALSE, sizeof(batch));
        p->marks = g_array_new(FALSE, FALSE, sizeof(batch));
        p->distance = 1;
        g_hash_table_insert(known, g_steal_pointer(&identity), p);
    }
    return p;
}

/* Notes how the file is now. Has it changed since it was read? Preallocated ones keep their length. */
static bool
note_change(progress *p, const GStatBuf *about)
{
    bool is_same = p->length == about->st_size && p->changed == about->st_mtime;

    p->length = about->st_size;
    p->changed = about->st_mtime;
    return !is_same || time(NULL) - about->st_mtime <= SETTLED;
}

/* The last ones are kept, and of all of them one in `distance`, which grows with the file. */
static void
remember(progress *p, const batch *b)
{
    if (p->batches->len == 2 * REMEMBERED)
        g_array_remove_range(p->batches, 0, REMEMBERED);
    g_array_append_val(p->batches, *b);
    if (p->count++ % p->distance != 0)
        return;
    if (p->marks->len == REMEMBERED) {
        batch *marks = (batch *)p->marks->data;
        for (unsigned i = 1; i < REMEMBERED / 2; i++)
            marks[i] = marks[2 * i];
        g_array_set_size(p->marks, REMEMBERED / 2);
        p->distance *= 2;
    }
    g_array_append_val(p->marks, *b);
}

/* The last of these batches that is still there; those behind it are forgotten. NULL: none is. */
static const batch *
last_there(segment *s, GArray *batches)
{
    for (; batches->len > 0; g_array_set_size(batches, batches->len - 1)) {
        const batch *last = &g_array_index(batches, batch, batches->len - 1);
        if (segment_has(s, last))
            return last;
    }
    return NULL;
}

/* Goes on behind the last batch that was read and is still there. False if none is. */
static bool
resume(segment *s, progress *p, const log_file *f)
{
    unsigned count = p->batches->len;
    const batch *last = last_there(s, p->batches);

    if (!last)
        last = last_there(s, p->marks);
    s->next_offset = last ? last->last_offset + 1 : f->base_offset;
    if (last) {
        s->position = last->position + last->size;
        s->time_ms = last->time_ms;
        s->magic = last->magic;
    }
    if (!last || p->batches->len < count)
        history_go_back(p->history, last);
    return last != NULL;
}

/* False if the batch was in a segment that this one replaces. Another leader may write others at the same offsets. */
static bool
note_batch(partition *folder, const batch *b, bool is_replaced)
{
    if (!folder)
        return true;
    if (is_replaced && b->last_offset <= folder->last_offset && b->epoch <= folder->epoch)
        return false;
    folder->last_offset = b->last_offset;
    folder->epoch = b->epoch;
    return true;
}

/* Writes the batches of a file that are whole by now, or only notes them. False if the output ends. */
static bool
read_new(output *o, const followed *what, const log_file *f, memory *m, progress *p, bool is_first)
{
    bool is_replaced;
    partition *folder = partition_of(m->folders, f->path, &is_replaced);
    g_autoptr(GArray) findings = g_array_new(FALSE, FALSE, sizeof(finding));
    bool is_written = true, is_gone = false;
    int64_t skipped;
    segment s;
    batch b;

    if (!segment_open(&s, f->path))     /* deleted meanwhile */
        return true;
    if (!p->history)
        p->history = history_new(f, false);
    is_replaced = !resume(&s, p, f) && is_replaced && !is_first;
    is_gone = !f->is_segment && content_of(&s) != KAFKA_LOG_RECORDS;
    while (is_written && !is_gone && !is_stopped && segment_next(&s, &b, &skipped) && b.is_certain) {
        const part whole = { b.position, b.time_ms, b.size };
        g_array_set_size(findings, 0);
        history_add(p->history, &s, &b, findings);
        bool is_new = note_batch(folder, &b, is_replaced) && !(is_first && what->only_new);
        if (is_new && wants_batch(what->wishes, &s, &b))
            is_written = output_write(o, &s, f, &whole, (const finding *)findings->data, findings->len, &is_gone);
        if (!is_gone)
            remember(p, &b);
    }
    segment_close(&s);
    return is_written;
}

/* Looks at all files once. */
static bool
look(output *o, const followed *what, memory *m, bool is_first)
{
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(log_file_free);

    g_hash_table_foreach_remove(m->folders, is_moved, NULL);
    for (unsigned i = 0; what->paths[i]; i++)
        files_add(files, what->paths[i], &what->output, what->wishes->all, what->is_quiet || !is_first);
    for (unsigned i = 0; i < files->len && !is_stopped; i++) {
        const log_file *f = files->pdata[i];
        GStatBuf about;
        if (!wants_file(what->wishes, f) || g_stat(f->path, &about) != 0)
            continue;
        progress *p = progress_of(m->files, &about);
        if (p->length < 0 && !what->is_quiet && g_access(f->path, R_OK) != 0)
            reporter_say("%s: %s", f->path, g_strerror(errno));
        if (note_change(p, &about) && !read_new(o, what, f, m, p, is_first))
            return false;
    }
    return output_flush(o);
}

void
follow(output *o, const followed *what)
{
    g_autoptr(GHashTable) files = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, free_progress);
    g_autoptr(GHashTable) folders = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, free_partition);
    memory m = { files, folders };

    signal(SIGTERM, stop);
    signal(SIGINT, stop);
    signal(SIGPIPE, SIG_IGN);
    for (bool is_first = true; !is_stopped && look(o, what, &m, is_first); is_first = false)
        g_usleep(PAUSE_US);
}
