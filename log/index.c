/* index.c
 * Compares an index with its log
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "index.h"

#include <string.h>
#include <wsutil/pint.h>

#include "content.h"
#include "wireshark/compat.h"

/* Opens the log of an index whose name tells it: 42.log for 42.index, 42.log.deleted for 42.index.deleted. */
static bool
open_by_name(segment *log, const char *folder, const char *name, char **path)
{
    const char *kind = strchr(name, '.'), *rest = kind ? strchr(kind + 1, '.') : NULL;

    *path = g_strdup_printf("%s/%.*s.log%s", folder, (int)strcspn(name, "."), name, rest ? rest : "");
    return segment_open(log, *path);
}

/* The path of the only segment in a folder, as tiered copies lie there; empty if there is none, or several. */
static char *
find_only_one(const char *folder)
{
    g_autofree char *path = NULL;
    g_autoptr(GDir) names = g_dir_open(folder, 0, NULL);
    unsigned found = 0;

    for (const char *name = names ? g_dir_read_name(names) : NULL; name && found < 2; name = g_dir_read_name(names)) {
        g_autofree char *other = g_build_filename(folder, name, NULL);
        segment s;
        if (!g_file_test(other, G_FILE_TEST_IS_REGULAR) || !segment_open(&s, other))
            continue;
        if (segment_is_one(&s)) {
            found++;
            g_free(path);
            path = g_steal_pointer(&other);
        }
        segment_close(&s);
    }
    return found == 1 ? g_steal_pointer(&path) : g_strdup("");
}

static bool
open_only_one(segment *log, const char *folder, char **only, char **path)
{
    if (!*only)
        *only = find_only_one(folder);
    *path = g_strdup(*only);
    return **only && segment_open(log, *path);
}

struct index_log {
    segment segment;
    char *path;
    kafka_log_content content;          /* of the index */
    int64_t base_offset;
    batch batch;                        /* the last one that was read */
    bool has_batch;                     /* else the log has ended */
};

index_log *
index_open_log(log_file *index, char **only)
{
    g_autofree char *folder = g_path_get_dirname(index->path), *name = g_path_get_basename(index->path);
    index_log *log = g_new0(index_log, 1);
    int64_t skipped;

    if (!(index->base_offset < 0 ? open_only_one(&log->segment, folder, only, &log->path)
                                 : open_by_name(&log->segment, folder, name, &log->path))) {
        g_free(log->path);
        g_free(log);
        return NULL;
    }
    log->has_batch = segment_next(&log->segment, &log->batch, &skipped);
    if (index->base_offset < 0 && log->has_batch)
        index->base_offset = log->batch.base_offset;
    log->base_offset = index->base_offset;
    log->content = index->content;
    return log;
}

void
index_close_log(index_log *log)
{
    if (!log)
        return;
    segment_close(&log->segment);
    g_free(log->path);
    g_free(log);
}

static void
next_batch(index_log *log)
{
    int64_t skipped;

    log->has_batch = segment_next(&log->segment, &log->batch, &skipped);
}

/*
 * Up to Kafka 3.9.0, an append of several batches, as followers make them, gets one entry: its last offset, at the
 * position of its first batch. The append ends before `limit`, the position of the next entry.
 */
static bool
ends_append(index_log *log, int64_t offset, int64_t limit)
{
    while (log->has_batch && log->batch.position < limit && log->batch.last_offset < offset)
        next_batch(log);
    return log->has_batch && log->batch.position < limit && log->batch.last_offset == offset;
}

/* Can a broker have written this entry? If not, `found` has the offsets of the batch at its position. */
static bool
is_valid_entry(index_log *log, int64_t offset, int64_t position, int64_t next_position, int64_t found[2])
{
    while (log->has_batch && log->batch.position < position)
        next_batch(log);
    bool is_there = log->has_batch && log->batch.position == position;
    found[0] = is_there ? log->batch.base_offset : -1;
    found[1] = is_there ? log->batch.last_offset : -1;
    return is_there && offset >= found[0] &&
           (offset <= found[1] || ends_append(log, offset, next_position > position ? next_position : INT64_MAX));
}

void
index_compare(index_log *log, segment *index, const part *p, GArray *findings)
{
    uint8_t entries[(KAFKA_LOG_ENTRIES + 1) * KAFKA_LOG_INDEX_ENTRY] = { 0 };    /* with the first of the next part */
    uint32_t length = (uint32_t)MIN(index->length - p->position, p->size + KAFKA_LOG_INDEX_ENTRY);

    if (log->content != KAFKA_LOG_OFFSET_INDEX || !segment_read(index, p->position, entries, length))
        return;
    for (uint32_t at = 0; at < p->size; at += KAFKA_LOG_INDEX_ENTRY) {
        const uint8_t *entry = entries + at, *next = entry + KAFKA_LOG_INDEX_ENTRY;
        finding wrong = { KAFKA_LOG_WRONG_ENTRY, (int32_t)(at / KAFKA_LOG_INDEX_ENTRY), { 0, 0 } };
        if (!is_valid_entry(log, log->base_offset + pntoh32(entry), pntoh32(entry + 4), pntoh32(next + 4),
                            wrong.numbers))
            g_array_append_val(findings, wrong);
    }
}
