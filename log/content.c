/* content.c
 * What a file is, by its content
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "content.h"

#include <string.h>
#include <wsutil/pint.h>

#include "wireshark/compat.h"

#define LOOKED_AT 4096                  /* bytes */
#define LONGEST_FILE (64 << 20)         /* of those that are not read in parts */
#define PRODUCERS_HEADER 10
#define PRODUCER 46

/* The beginning of a file. */
typedef struct {
    uint8_t bytes[LOOKED_AT + 1];       /* with an end for text */
    uint32_t length;
    int64_t whole;                      /* length of the file */
} beginning;

/* Is the file made of such entries? The first one that is zero ends them. */
static bool
has_entries(const beginning *b, uint32_t size, bool (*follows)(const uint8_t *entry, const uint8_t *before))
{
    const uint8_t *before = NULL;

    if (b->length < size || b->whole % size != 0 || segment_is_zero(b->bytes, size))
        return false;
    for (uint32_t at = 0; at + size <= b->length && !segment_is_zero(b->bytes + at, size); at += size) {
        if (!follows(b->bytes + at, before))
            return false;
        before = b->bytes + at;
    }
    return true;
}

static bool
is_offset_entry(const uint8_t *entry, const uint8_t *before)
{
    int32_t offset = (int32_t)pntoh32(entry), position = (int32_t)pntoh32(entry + 4);

    return offset >= 0 && position > 0 &&
           (!before || (offset > (int32_t)pntoh32(before) && position > (int32_t)pntoh32(before + 4)));
}

static bool
is_time_entry(const uint8_t *entry, const uint8_t *before)
{
    int64_t time = (int64_t)pntoh64(entry);
    int32_t offset = (int32_t)pntoh32(entry + 8);

    return time >= 0 && offset >= 0 &&
           (!before || (time > (int64_t)pntoh64(before) && offset >= (int32_t)pntoh32(before + 8)));
}

static bool
is_transaction_entry(const uint8_t *entry, const uint8_t *before)
{
    int64_t first = (int64_t)pntoh64(entry + 10), last = (int64_t)pntoh64(entry + 18);

    return pntoh16(entry) == 0 && (int64_t)pntoh64(entry + 2) >= 0 && first >= 0 && last > first &&
           (!before || last > (int64_t)pntoh64(before + 18));
}

static bool
is_producers(const beginning *b)
{
    return b->length >= PRODUCERS_HEADER && pntoh16(b->bytes) == 1 &&
           b->whole == PRODUCERS_HEADER + (int64_t)pntoh32(b->bytes + 6) * PRODUCER;
}

/* Does the file begin with text that matches? A byte order mark is skipped, and \R matches any line ending. */
static bool
matches(const beginning *b, const char *pattern)
{
    const char *text = (const char *)b->bytes;

    if (g_str_has_prefix(text, KAFKA_LOG_BOM))
        text += strlen(KAFKA_LOG_BOM);
    return g_regex_match_simple(pattern, text, G_REGEX_RAW | G_REGEX_ANCHORED, 0);
}

/* Its version and the number of entries, each in a line; then lines that end with numbers. */
static bool
is_checkpoint(const beginning *b)
{
    return matches(b, "[0-9]+ *\\R(0\\s*$|[0-9]+ *\\R(\\S+( -?[0-9]+)+ *(\\R|$)|$))");
}

/* meta.properties has "version=1", partition.metadata "version: 0". */
static bool
is_properties(const beginning *b)
{
    return matches(b, "(\\s*+(#|[a-zA-Z._]+ *[=:])[^\r\n]*+)*\\s*version( *= *|: )[0-9]+(\\s|$)");
}

/* quorum-state and .kafka_cleanshutdown */
static bool
is_json(const beginning *b)
{
    return matches(b, "\\{.*\"(data_)?version\":[0-9]+[,}]");
}

bool
content_is_expected(const char *path)
{
    return g_str_has_suffix(path, "-checkpoint") || g_str_has_suffix(path, "meta.properties") ||
           g_str_has_suffix(path, "partition.metadata") || g_str_has_suffix(path, "quorum-state");
}

kafka_log_content
content_of(segment *s)
{
    beginning b = { .whole = s->length, .length = (uint32_t)MIN(s->length, LOOKED_AT) };

    if (segment_is_one(s))
        return KAFKA_LOG_RECORDS;
    if (b.length == 0 || !segment_read(s, 0, b.bytes, b.length))
        return KAFKA_LOG_CONTENTS;
    if (is_checkpoint(&b))              /* a short one could be an index as well */
        return KAFKA_LOG_CHECKPOINT;

    bool is_time_index = has_entries(&b, KAFKA_LOG_TIME_ENTRY, is_time_entry);
    if (has_entries(&b, KAFKA_LOG_INDEX_ENTRY, is_offset_entry)) {
        g_autofree char *name = g_path_get_basename(s->path), *lower = g_ascii_strdown(name, -1);
        return is_time_index && strstr(lower, "time") ? KAFKA_LOG_TIME_INDEX : KAFKA_LOG_OFFSET_INDEX;
    }
    if (is_time_index)
        return KAFKA_LOG_TIME_INDEX;
    if (has_entries(&b, KAFKA_LOG_TRANSACTION_ENTRY, is_transaction_entry))
        return KAFKA_LOG_TRANSACTION_INDEX;
    if (segment_seems_one(s))
        return KAFKA_LOG_RECORDS;
    if (s->length > LONGEST_FILE)
        return KAFKA_LOG_CONTENTS;
    return is_producers(&b)    ? KAFKA_LOG_PRODUCERS
           : is_properties(&b) ? KAFKA_LOG_PROPERTIES
           : is_json(&b)       ? KAFKA_LOG_JSON
                               : KAFKA_LOG_CONTENTS;
}

bool
content_next(segment *s, kafka_log_content content, uint32_t *length)
{
    uint8_t entries[KAFKA_LOG_ENTRIES * KAFKA_LOG_TRANSACTION_ENTRY];
    uint32_t size = kafka_log_entry_size(content);

    *length = (uint32_t)MIN(s->length - s->position, size > 0 ? KAFKA_LOG_ENTRIES * size : LONGEST_FILE);
    if (size > 0) {
        uint32_t end = 0;
        *length -= *length % size;
        if (!segment_read(s, s->position, entries, *length))
            return false;
        while (end < *length && !segment_is_zero(entries + end, size))
            end += size;
        *length = end;
    }
    s->position += *length;
    return *length > 0;
}
