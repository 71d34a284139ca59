/* segment.c
 * The record batches of a log segment, one after another
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "segment.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <time.h>
#include <unistd.h>

#include <glib/gstdio.h>
#include <wsutil/crc32.h>
#include <wsutil/pint.h>

#include "wireshark/compat.h"

#define MANY_STEPS 1024                 /* over zeros, after which it is asked where the file goes on */
#define MOMENT_US 50000                 /* in which a broker goes on with a batch that it is writing */
#define RECENT 2                        /* seconds since the last change of a file that a broker may be writing */
#define LEAST_ZEROS 16                  /* at the end of a batch that was not written completely */
#define FEW 256                         /* bytes that are read for a header alone … */
#define NEAR 4096                       /* … unless the one before it was so near: then many are read at a time */
#define EFFORT 8                        /* bytes that are looked at in searches, by those that the file has */

/* What was read already is read again. */
static void
forget_windows(segment *s)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(s->windows); i++)
        s->windows[i].begin = s->windows[i].end = 0;
}

/* The bytes that were read already, if all of them were; else NULL. */
static const uint8_t *
find(const segment *s, int64_t position, size_t length)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(s->windows); i++) {
        const segment_window *w = &s->windows[i];
        if (position >= w->begin && position + (int64_t)length <= w->end)
            return w->bytes + (position - w->begin);
    }
    return NULL;
}

/* Returns the number of bytes read, which is less than `length` only at the end of the file, or -1 after an error. */
static ssize_t
read_at(const segment *s, int64_t position, uint8_t *target, size_t length)
{
    size_t total = 0;

    while (total < length) {
        ssize_t count = pread(fileno(s->file), target + total, length - total, (off_t)(position + (int64_t)total));
        if (count == 0)
            break;
        if (count < 0 && errno != EINTR)
            return -1;
        total += (size_t)MAX(count, 0);
    }
    return (ssize_t)total;
}

/* `length` bytes from `position` on, zeros behind the end of the file; NULL if it can't be read. */
static const uint8_t *
peek(segment *s, int64_t position, size_t length)
{
    const uint8_t *bytes = find(s, position, length);
    int64_t last = s->windows[s->newest].begin;
    size_t wanted = MAX(length, position >= last && position - last < NEAR ? SEGMENT_WINDOW : FEW);

    if (bytes)
        return bytes;
    s->newest = (s->newest + 1) % G_N_ELEMENTS(s->windows);
    segment_window *w = &s->windows[s->newest];
    w->begin = w->end = 0;
    ssize_t there = read_at(s, position, w->bytes, wanted);
    if (there < 0)
        return NULL;
    memset(w->bytes + there, 0, wanted - (size_t)there);
    w->begin = position;
    w->end = position + (int64_t)wanted;
    return w->bytes;
}

/* Where the file has bytes again: a preallocated segment ends with up to a GiB that was never written. */
static int64_t
behind_hole(const segment *s G_GNUC_UNUSED, int64_t position)
{
#ifdef SEEK_DATA
    int64_t data = lseek(fileno(s->file), (off_t)position, SEEK_DATA);

    return data >= 0 ? data : errno == ENXIO ? s->length : position;
#else
    return position;
#endif
}

/* How many bytes of the file are in no hole. */
static int64_t
count_bytes(const segment *s)
{
    int64_t count = s->length;
#ifdef SEEK_HOLE
    for (int64_t position = 0, data; position >= 0 && position < s->length;
         position = lseek(fileno(s->file), (off_t)data, SEEK_HOLE)) {
        data = behind_hole(s, position);
        count -= data - position;
    }
#endif
    return count;
}

/* Takes bytes from those that searches may look at. False if they have looked at enough. */
static bool
spend(segment *s, int64_t bytes)
{
    if (!s->is_counted)
        s->effort += EFFORT * count_bytes(s);
    s->is_counted = true;
    s->effort -= bytes;
    return s->effort >= 0;
}

static batch
describe(const segment *s, int64_t position, const uint8_t *bytes)
{
    batch b = batch_read(bytes, position, s->next_offset, s->time_ms);

    b.there = (uint32_t)MIN((int64_t)b.size, s->length - position);
    return b;
}

/* The batch that begins at `position`. False if none does, by its header. */
static bool
batch_at(segment *s, int64_t position, batch *b)
{
    const uint8_t *bytes = peek(s, position, BATCH_HEADER);

    if (!bytes || !batch_is_plausible(bytes))
        return false;
    *b = describe(s, position, bytes);
    return true;
}

static bool
has_right_crc(segment *s, const batch *b)
{
    uint32_t begin = b->magic == 2 ? 21 : BATCH_MAGIC, crc = UINT32_MAX;

    if (b->there < b->size || !spend(s, b->size))
        return false;
    for (uint32_t at = begin; at < b->size; at += SEGMENT_WINDOW) {
        uint32_t length = MIN(SEGMENT_WINDOW, b->size - at);
        const uint8_t *bytes = peek(s, b->position + at, length);
        if (!bytes)
            return false;
        crc = b->magic == 2 ? crc32c_calculate_no_swap(bytes, (int)length, crc) : ~crc32_ccitt_seed(bytes, length, crc);
    }
    return ~crc == b->crc;
}

/* Do the numbers of a batch, or the lengths of a message's key and value, fit its size? Those in records seldom do. */
static bool
adds_up(segment *s, const batch *b)
{
    int64_t at = b->position + (b->magic == 0 ? 18 : 26), end = b->position + b->size;

    if (b->magic == 2) {
        const uint8_t *bytes = peek(s, b->position, BATCH_HEADER);
        return bytes && batch_adds_up(bytes);
    }
    for (unsigned i = 0; i < 2; i++) {
        const uint8_t *length = at + 4 <= end ? peek(s, at, 4) : NULL;
        if (!length)
            return false;
        if (at >= b->position + BATCH_HEADER)
            s->effort -= FEW;
        at += 4 + (int64_t)MAX((int32_t)pntoh32(length), 0);
    }
    return at == end;
}

/* Does the file go on with another batch behind this one? */
static bool
is_followed(segment *s, const batch *b)
{
    int64_t end = b->position + b->size;
    const uint8_t *next = end < s->length ? peek(s, end, BATCH_HEADER) : NULL;

    return next && batch_is_plausible(next) && (int64_t)pntoh64(next) > b->last_offset;
}

/* From where on the next BATCH_HEADER bytes are not all zero: no batch begins where its length would be 0. */
static int64_t
behind_zeros(segment *s, int64_t position)
{
    for (unsigned steps = 1; position < s->length; steps++, s->effort--) {
        const uint8_t *bytes = peek(s, position, BATCH_HEADER);
        if (!bytes || !segment_is_zero(bytes, BATCH_HEADER))
            break;
        position += BATCH_HEADER - BATCH_OVERHEAD + 1;
        if (steps % MANY_STEPS == 0)
            position = MAX(position, behind_hole(s, position) - BATCH_OVERHEAD + 1);
    }
    return position;
}

/* The first batch from `position` on whose checksum is right. False if there is none. */
static bool
search(segment *s, int64_t position, batch *b)
{
    for (; spend(s, 1); position++) {
        position = behind_zeros(s, position);
        const uint8_t *bytes = position + BATCH_MAGIC < s->length ? peek(s, position, BATCH_HEADER) : NULL;
        if (!bytes)
            return false;
        if (!batch_is_plausible(bytes) || (int8_t)bytes[BATCH_MAGIC] < s->magic)
            continue;
        *b = describe(s, position, bytes);
        if (adds_up(s, b) && has_right_crc(s, b))
            return true;
    }
    return false;
}

bool
segment_open(segment *s, const char *path)
{
    GStatBuf about;
    bool is_file = g_stat(path, &about) != 0 || S_ISREG(about.st_mode);     /* a FIFO would wait for its writer */

    errno = is_file ? errno : ESPIPE;
    s->file = is_file ? fopen(path, "rb") : NULL;
    s->path = path;
    s->position = 0;
    s->newest = 0;
    forget_windows(s);
    s->next_offset = s->time_ms = -1;
    s->magic = 0;
    s->effort = 0;
    s->is_counted = false;
    if (!s->file)
        return false;
    if (fseeko(s->file, 0, SEEK_END) != 0 || (s->length = ftello(s->file)) < 0) {
        int error = errno;
        segment_close(s);
        errno = error;
        return false;
    }
    return true;
}

void
segment_close(segment *s)
{
    if (s->file)
        fclose(s->file);
    s->file = NULL;
}

bool
segment_is_one(segment *s)
{
    batch b;

    return s->length > BATCH_MAGIC && batch_at(s, 0, &b) && has_right_crc(s, &b);
}

bool
segment_begins_as_one(segment *s)
{
    batch b;

    return s->length > BATCH_MAGIC && batch_at(s, 0, &b);
}

bool
segment_seems_one(segment *s)
{
    batch b;

    return s->length > BATCH_MAGIC && batch_at(s, 0, &b) && adds_up(s, &b) &&
           (b.size == s->length || is_followed(s, &b));
}

bool
segment_has(segment *s, const batch *b)
{
    batch now;

    return b->position + b->size <= s->length && batch_at(s, b->position, &now) && now.size == b->size &&
           now.crc == b->crc && now.last_offset == b->last_offset;
}

uint32_t
segment_written(segment *s, const batch *b)
{
    uint32_t written = b->size;

    if (b->there < b->size || b->is_followed || has_right_crc(s, b))
        return b->there;
    while (written > 0) {
        uint32_t length = MIN(SEGMENT_WINDOW, written), left = length;
        int64_t begin = b->position + written - length;
        if (behind_hole(s, begin) >= begin + length) {
            written -= length;
            continue;
        }
        const uint8_t *bytes = peek(s, begin, length);
        while (bytes && left > 0 && bytes[left - 1] == 0)
            left--;
        written -= length - left;
        if (!bytes || left > 0)
            break;
    }
    return b->size - written >= LEAST_ZEROS ? written : b->size;
}

/* The batch where the segment stands. False if there is none, as far as one can tell. */
static bool
take(segment *s, batch *b)
{
    batch next;

    if (!batch_at(s, s->position, b))
        return false;
    b->is_followed = is_followed(s, b);
    b->is_certain = b->is_followed || b->position + b->size == s->length || has_right_crc(s, b);
    if (b->is_certain || !search(s, s->position + 1, &next))
        return true;
    /* Another one behind it: it is damaged, but complete. One within it: its length is wrong. */
    b->is_certain = next.position >= b->position + b->size;
    return b->is_certain;
}

bool
segment_next(segment *s, batch *b, int64_t *skipped)
{
    int64_t begin = s->position;

    *skipped = 0;
    if (begin + BATCH_MAGIC >= s->length) {
        *skipped = MAX(s->length - begin, 0);
        s->position = s->length;
        return false;
    }
    if (!take(s, b)) {
        int64_t data = behind_zeros(s, begin);
        bool is_end = data >= s->length;
        if (is_end || !search(s, data, b)) {
            *skipped = is_end ? 0 : s->length - begin;
            s->position = is_end ? begin : s->length;
            return false;
        }
        b->is_certain = true;
        *skipped = b->position - begin;
    }
    s->time_ms = b->time_ms;
    s->next_offset = b->last_offset + 1;
    s->magic = b->magic;
    s->position = b->position + b->there;
    return true;
}

void
segment_wait(segment *s, batch *b)
{
    int64_t before, end = b->position + b->size;
    struct stat about;

    do {
        before = s->length;
        if (fstat(fileno(s->file), &about) != 0 || ABS(time(NULL) - about.st_mtime) > RECENT)
            return;
        g_usleep(MOMENT_US);
        if (fstat(fileno(s->file), &about) == 0)
            s->length = MAX(before, MIN((int64_t)about.st_size, end));
    } while (s->length > before && s->length < end);
    forget_windows(s);
    b->there = (uint32_t)MIN((int64_t)b->size, s->length - b->position);
    s->position = b->position + b->there;
}

bool
segment_read(segment *s, int64_t position, void *target, uint32_t length)
{
    const uint8_t *bytes = position + length <= s->length ? find(s, position, length) : NULL;

    if (bytes)
        memcpy(target, bytes, length);
    return bytes || read_at(s, position, target, length) == (ssize_t)length;
}
