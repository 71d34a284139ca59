/* history.c
 * What is wrong with a log, batch after batch
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "history.h"

#include <string.h>

#include <glib/gstdio.h>

#include "wireshark/compat.h"

#define MOST_EPOCHS 100000
#define LARGEST_CHECKPOINT (16 << 20)   /* bytes: enough for 100,000 partitions */

typedef struct {
    int64_t epoch;
    int64_t offset;                     /* at which it begins */
} epoch_begin;

struct history {
    bool is_whole;                      /* see history_new() */
    int64_t next_offset;                /* -1: not known */
    int32_t epoch;                      /* of the last batch; -1: none */
    bool has_other_epoch;               /* than by the checkpoint: said once, where that begins */
    bool is_compacted;                  /* or maybe: nothing tells that it is not */
    GArray *epochs;                     /* epoch_begin */
    GHashTable *transactions;           /* producer ID -> first offset of its transaction that is open */
};

/* The file `name` in the folder of a file, or in the one above; NULL: there is none. */
static char *
read_beside(const log_file *f, bool above, const char *name)
{
    g_autofree char *folder = g_path_get_dirname(f->path);
    g_autofree char *path = g_build_filename(folder, above ? ".." : ".", name, NULL);
    char *text = NULL;
    GStatBuf about;

    if (g_stat(path, &about) != 0 || !S_ISREG(about.st_mode) || about.st_size > LARGEST_CHECKPOINT)
        return NULL;
    return g_file_get_contents(path, &text, NULL, NULL) ? text : NULL;
}

/* leader-epoch-checkpoint: version, number of lines, and lines with an epoch and the offset at which it begins. */
static void
read_epochs(history *h, const log_file *f)
{
    g_autofree char *text = read_beside(f, false, "leader-epoch-checkpoint");
    char *at = text ? strchr(text, '\n') : NULL;

    at = at ? strchr(at + 1, '\n') : NULL;
    while (at && h->epochs->len < MOST_EPOCHS) {
        epoch_begin e = { .epoch = g_ascii_strtoll(at + 1, &at, 10) };
        if (*at != ' ')
            break;
        e.offset = g_ascii_strtoll(at, &at, 10);
        g_array_append_val(h->epochs, e);
        at = strchr(at, '\n');
    }
}

/*
 * cleaner-offset-checkpoint of the log directory has a line for each partition that the broker has compacted. One
 * partition tells of all of the topic: a new replica is compacted already, but has no line yet.
 */
static bool
is_maybe_compacted(const log_file *f)
{
    g_autofree char *text = f->topic ? read_beside(f, true, "cleaner-offset-checkpoint") : NULL;

    if (!text)
        return true;
    g_autofree char *line = g_strdup_printf("\n%s ", f->topic);
    return strstr(text, line) != NULL;
}

history *
history_new(const log_file *first, bool is_whole)
{
    history *h = g_new0(history, 1);

    h->next_offset = h->epoch = -1;
    h->epochs = g_array_new(FALSE, FALSE, sizeof(epoch_begin));
    h->transactions = g_hash_table_new_full(kafka_int64_hash, g_int64_equal, g_free, g_free);
    h->is_whole = is_whole;
    h->is_compacted = !is_whole || is_maybe_compacted(first);
    if (is_whole)
        read_epochs(h, first);
    return h;
}

void
history_free(history *h)
{
    if (!h)
        return;
    g_array_free(h->epochs, TRUE);
    g_hash_table_destroy(h->transactions);
    g_free(h);
}

void
history_go_back(history *h, const batch *last)
{
    h->next_offset = last ? last->last_offset + 1 : -1;
    h->epoch = last ? last->epoch : -1;
}

static void
add(GArray *findings, kafka_log_finding what, int64_t first, int64_t second)
{
    finding found = { what, 0, { first, second } };

    g_array_append_val(findings, found);
}

/* The leader epoch that a batch should have; -1: the checkpoint does not say. */
static int64_t
epoch_at(const history *h, int64_t offset)
{
    for (unsigned i = h->epochs->len; i > 0; i--) {
        const epoch_begin *e = &g_array_index(h->epochs, epoch_begin, i - 1);
        if (e->offset <= offset)
            return e->epoch;
    }
    return -1;
}

static void
check_epoch(history *h, const batch *b, GArray *findings)
{
    int64_t expected = epoch_at(h, b->base_offset);
    bool is_newest = h->epochs->len == 0 || b->epoch > g_array_index(h->epochs, epoch_begin, h->epochs->len - 1).epoch;
    bool is_other = expected >= 0 && expected != b->epoch && !is_newest;

    if (b->epoch < 0)                   /* older formats, and brokers before 0.11 */
        return;
    if (b->epoch < h->epoch)
        add(findings, KAFKA_LOG_OLDER_EPOCH, b->epoch, h->epoch);
    else if (is_other && !h->has_other_epoch)
        add(findings, KAFKA_LOG_OTHER_EPOCH, b->epoch, expected);
    h->has_other_epoch = is_other;
    h->epoch = b->epoch;
}

static void
follow_transaction(history *h, const batch *b)
{
    if (!b->is_transactional || !h->is_whole)
        return;
    if (b->is_control)
        g_hash_table_remove(h->transactions, &b->producer_id);
    else if (!g_hash_table_contains(h->transactions, &b->producer_id))
        g_hash_table_insert(h->transactions, g_memdup2(&b->producer_id, sizeof b->producer_id),
                            g_memdup2(&b->base_offset, sizeof b->base_offset));
}

void
history_add(history *h, segment *s, const batch *b, GArray *findings)
{
    uint32_t written = segment_written(s, b);

    if (written < b->size) {            /* the broker will cut it off, and write the next one here */
        add(findings, KAFKA_LOG_TORN, written, b->size);
        return;
    }
    if (h->next_offset >= 0 && b->base_offset < h->next_offset)
        add(findings, KAFKA_LOG_GOES_BACK, b->base_offset, h->next_offset - 1);
    else if (h->next_offset >= 0 && b->base_offset > h->next_offset && !b->is_set && !h->is_compacted)
        add(findings, KAFKA_LOG_GAP, h->next_offset, b->base_offset - 1);
    h->is_compacted = h->is_compacted || b->has_holes;
    h->next_offset = b->last_offset + 1;
    check_epoch(h, b, findings);
    follow_transaction(h, b);
}

static int
compare_offsets(const void *a, const void *b)
{
    const finding *x = (const finding *)a, *y = (const finding *)b;

    return (x->numbers[1] > y->numbers[1]) - (x->numbers[1] < y->numbers[1]);
}

void
history_end(history *h, GArray *findings)
{
    g_autoptr(GArray) open = g_array_new(FALSE, FALSE, sizeof(finding));
    GHashTableIter i;
    void *producer, *offset;

    g_hash_table_iter_init(&i, h->transactions);
    while (g_hash_table_iter_next(&i, &producer, &offset))
        add(open, KAFKA_LOG_OPEN_TRANSACTION, *(const int64_t *)producer, *(const int64_t *)offset);
    g_array_sort(open, compare_offsets);
    g_array_append_vals(findings, open->data, open->len);
}
