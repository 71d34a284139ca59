/* convert.c
 * Writes what is in files as it is now
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "convert.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include <glib/gstdio.h>
#include <wsutil/crc32.h>

#include "content.h"
#include "history.h"
#include "index.h"
#include "reporter.h"

#define CHANGED "deleted or changed while it was read: not all of it is written"

/* What goes into a packet, or into several, and where it is from. */
typedef struct {
    log_file *file;
    part part;
    uint32_t checksum;                  /* of its first bytes; only with --sort */
    unsigned first_finding, findings;   /* what is wrong there */
} place;

typedef struct {
    output *output;
    const wishes *wishes;
    GArray *findings;                   /* of the part that is looked at, or of all with --sort */
    GArray *places;                     /* of all files; only with --sort */
    history *history;                   /* of the partition */
    bool has_all;                       /* its segments are read from the first one on, without any missing */
    int64_t newest;                     /* offset of its newest segment when that was looked for; -1: not yet */
    char *only_log;                     /* in the folder: see index_open_log() */
    bool is_written;                    /* else nothing more can be */
    bool is_whole;                      /* all files could be read */
} conversion;

/* A file while its parts are read. */
typedef struct {
    log_file *file;
    segment segment;
    history *history;                   /* NULL: it has no records */
    index_log *log;                     /* of an offset index; else NULL */
} source;

/* Says that not all of a file can be written, once. */
static void
miss(conversion *c, log_file *f, const char *why)
{
    if (!f->is_missed)
        reporter_say("%s: %s", f->path, why);
    f->is_missed = true;
    c->is_whole = false;
}

static void
write_place(conversion *c, segment *s, const place *p)
{
    const finding *findings = &g_array_index(c->findings, finding, p->first_finding);
    bool is_gone;

    c->is_written = output_write(c->output, s, p->file, &p->part, findings, p->findings, &is_gone);
    if (is_gone)
        miss(c, p->file, CHANGED);
}

/* Tells whether a part is still there: the header of a batch has the checksum of the rest. */
static uint32_t
checksum_at(segment *s, const part *p)
{
    uint8_t bytes[64];
    uint32_t length = MIN(p->size, (uint32_t)sizeof bytes);

    return segment_read(s, p->position, bytes, length) ? crc32_ccitt(bytes, length) : 0;
}

/* Writes a part, or keeps it to be sorted. */
static void
take(conversion *c, source *s, place *p)
{
    p->findings = c->findings->len - p->first_finding;
    if (c->places) {
        p->checksum = checksum_at(&s->segment, &p->part);
        g_array_append_val(c->places, *p);
    } else {
        write_place(c, &s->segment, p);
        g_array_set_size(c->findings, 0);
    }
}

/* ---------------------------------------------------------------------------------------------------------- records */

/* The next batch; reports what is between it and the one before. */
static bool
next_batch(source *s, batch *b)
{
    int64_t begin = s->segment.position, skipped;
    bool is_there = segment_next(&s->segment, b, &skipped);

    if (is_there && !b->is_certain)
        segment_wait(&s->segment, b);
    if (skipped > 0)
        reporter_say("%s: %" PRId64 " bytes from %" PRId64 " on are no records", s->file->path, skipped, begin);
    if (is_there && b->there < b->size)
        reporter_say("%s: the last batch is torn: %u of %u bytes", s->file->path, b->there, b->size);
    reporter_add(s->segment.position - begin);
    return is_there;
}

/* Is it the newest segment of its partition? A broker may have begun another one since the last look. */
static bool
is_newest(conversion *c, const log_file *f)
{
    if (f->base_offset >= c->newest)
        c->newest = file_newest(f);
    return f->base_offset >= c->newest;
}

static void
read_batches(conversion *c, source *s)
{
    batch b, next;

    for (bool goes_on = next_batch(s, &b); goes_on && c->is_written; b = next) {
        place p = { s->file, { b.position, b.time_ms, b.there }, .first_finding = c->findings->len };
        history_add(s->history, &s->segment, &b, c->findings);
        goes_on = next_batch(s, &next);
        if (!goes_on && s->history == c->history && is_newest(c, s->file))
            history_end(s->history, c->findings);
        if (wants_batch(c->wishes, &s->segment, &b))
            take(c, s, &p);
        else
            g_array_set_size(c->findings, p.first_finding);
    }
}

/* ------------------------------------------------------------------------------------------------------ other files */

static void
read_parts(conversion *c, source *s)
{
    place p = { .file = s->file };
    GStatBuf about;

    if (g_stat(s->file->path, &about) == 0)             /* it has no other time */
        p.part.time_ms = (int64_t)about.st_mtime * 1000;
    if (!wants_all_offsets(c->wishes) || !wants_time(c->wishes, p.part.time_ms, p.part.time_ms))
        return;
    while (c->is_written && content_next(&s->segment, s->file->content, &p.part.size)) {
        p.part.position = s->segment.position - p.part.size;
        p.first_finding = c->findings->len;
        if (s->log)
            index_compare(s->log, &s->segment, &p.part, c->findings);
        take(c, s, &p);
    }
    reporter_add(s->segment.length);
}

/* -------------------------------------------------------------------------------------------------------- all files */

/* Segments that are in use have the history of their partition; others may overlap with them, and have their own. */
static history *
history_of(conversion *c, const log_file *f)
{
    if (f->partition < 0 || f->is_copy || !g_str_has_suffix(f->path, ".log"))
        return history_new(f, false);
    if (!c->history)
        c->history = history_new(f, c->has_all);
    return c->history;
}

static void
convert_file(conversion *c, log_file *f)
{
    source s = { .file = f };

    if (!segment_open(&s.segment, f->path)) {
        miss(c, f, g_strerror(errno));
        c->has_all = false;
        history_free(c->history);
        c->history = NULL;
        return;
    }
    s.segment.next_offset = f->base_offset;
    f->content = content_of(&s.segment);
    if ((f->is_segment && f->content == KAFKA_LOG_CONTENTS) ||
        (g_str_has_suffix(f->path, ".log") && segment_begins_as_one(&s.segment)))
        f->content = KAFKA_LOG_RECORDS;
    if (f->content == KAFKA_LOG_OFFSET_INDEX || f->content == KAFKA_LOG_TIME_INDEX)
        s.log = index_open_log(f, &c->only_log);
    if (f->content == KAFKA_LOG_RECORDS) {
        s.history = history_of(c, f);
        read_batches(c, &s);
    } else if (f->content != KAFKA_LOG_CONTENTS)
        read_parts(c, &s);
    else if (s.segment.length > 0 && content_is_expected(f->path))
        reporter_say("%s: skipped: not UTF-8 text in the format that Kafka writes", f->path);
    if (s.history != c->history)
        history_free(s.history);
    index_close_log(s.log);
    segment_close(&s.segment);
}

static int
compare_times(gconstpointer a, gconstpointer b)
{
    const place *x = (const place *)a, *y = (const place *)b;

    if (x->part.time_ms != y->part.time_ms)
        return x->part.time_ms < y->part.time_ms ? -1 : 1;
    if (x->file != y->file)
        return strcmp(x->file->path, y->file->path);
    return (x->part.position > y->part.position) - (x->part.position < y->part.position);
}

/* Writes the parts of all files in order of time. */
static void
write_sorted(conversion *c)
{
    log_file *f = NULL;
    segment s = { .file = NULL };

    g_array_sort(c->places, compare_times);
    for (unsigned i = 0; i < c->places->len && c->is_written; i++) {
        const place *p = &g_array_index(c->places, place, i);
        if (f != p->file) {
            f = p->file;
            segment_close(&s);
            if (!segment_open(&s, f->path))
                miss(c, f, g_strerror(errno));
        }
        if (s.file && checksum_at(&s, &p->part) == p->checksum)
            write_place(c, &s, p);
        else
            miss(c, f, CHANGED);
    }
    segment_close(&s);
}

static bool
are_neighbours(const log_file *a, const log_file *b)
{
    g_autofree char *x = g_path_get_dirname(a->path), *y = g_path_get_dirname(b->path);

    return strcmp(x, y) == 0;
}

/* Are all segments in the folder of the file `first` to be read, from the oldest to the last one that is? */
static bool
has_all_segments(const GPtrArray *files, unsigned first)
{
    const log_file *f = files->pdata[first];
    g_autofree char *folder = g_path_get_dirname(f->path), *last = g_strdup("");
    g_autoptr(GDir) names = g_dir_open(folder, 0, NULL);
    unsigned read = 0, there = 0;

    for (unsigned i = first; i < files->len && are_neighbours(f, files->pdata[i]); i++) {
        const char *path = ((const log_file *)files->pdata[i])->path;
        if (!g_str_has_suffix(path, ".log"))
            continue;
        g_free(last);
        last = g_path_get_basename(path);
        read++;
    }
    for (const char *name = names ? g_dir_read_name(names) : NULL; name; name = g_dir_read_name(names))
        there += g_str_has_suffix(name, ".log") && strcmp(name, last) <= 0;
    return there <= read;
}

bool
convert(output *o, GPtrArray *files, const wishes *w)
{
    g_autoptr(GArray) findings = g_array_new(FALSE, FALSE, sizeof(finding));
    g_autoptr(GArray) places = w->sort ? g_array_new(FALSE, FALSE, sizeof(place)) : NULL;
    conversion c = { o, w, findings, places, .is_written = true, .is_whole = true };

    reporter_begin(files, w);
    for (unsigned i = 0; i < files->len && c.is_written; i++) {
        log_file *f = (log_file *)files->pdata[i];
        if (i == 0 || !are_neighbours(f, files->pdata[i - 1])) {
            history_free(c.history);
            c.history = NULL;
            c.has_all = has_all_segments(files, i);
            c.newest = -1;
            g_clear_pointer(&c.only_log, g_free);
        }
        if (wants_file(w, f))
            convert_file(&c, f);
    }
    history_free(c.history);
    g_free(c.only_log);
    if (places)
        write_sorted(&c);
    reporter_end();
    return c.is_whole;
}
