/* window_keys.c
 * Keys of Kafka Streams that end with their window
 *
 * The layouts are those of WindowKeySchema and SessionKeySchema in org.apache.kafka.streams.state.internals:
 *
 *   time-window      inner key, int64 start
 *   session-window   inner key, int64 end, int64 start
 *   window-store     inner key, int64 start, int32 sequence number
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "window_keys.h"

#include <epan/to_str.h>

#include "types/labels.h"
#include "types/text.h"
#include "wireshark/builtin.h"
#include "wireshark/registrar.h"

#define TIME_SIZE     8
#define SEQUENCE_SIZE 4
#define MAX_TIME      INT64_C(253402300799999) /* the end of the year 9999 */
#define KEY_SHOWN     40                       /* bytes of an inner key in a line */

static int hf_key = -1;
static int hf_start = -1;
static int hf_end = -1;
static int hf_sequence = -1;

static hf_register_info fields[] = {
    { &hf_key,
      { "inner key", "kafka.record.key.window.key", FT_BYTES, BASE_NONE | BASE_ALLOW_ZERO, NULL, 0,
        "Key of Kafka Streams without its window", HFILL } },
    { &hf_start,
      { "window start", "kafka.record.key.window.start", FT_INT64, BASE_CUSTOM, CF_FUNC(kafka_format_timestamp), 0,
        "Start of the key's window, in milliseconds since 1970", HFILL } },
    { &hf_end,
      { "window end", "kafka.record.key.window.end", FT_INT64, BASE_CUSTOM, CF_FUNC(kafka_format_timestamp), 0,
        "End of the key's session window, in milliseconds since 1970", HFILL } },
    { &hf_sequence,
      { "sequence number", "kafka.record.key.window.sequence", FT_INT32, BASE_DEC, NULL, 0,
        "Distinguishes entries with the same key and time in a window store that retains duplicates", HFILL } },
};

static uint32_t
suffix_size(kafka_format format)
{
    if (format == KAFKA_FORMAT_SESSION_WINDOW)
        return 2 * TIME_SIZE;
    return format == KAFKA_FORMAT_WINDOW_STORE ? TIME_SIZE + SEQUENCE_SIZE : TIME_SIZE;
}

/*
 * Kafka's class Window rejects a negative start, and an end before the start. The upper limit keeps a key without a
 * window from passing for one: eight bytes of text would be a time in millions of years.
 */
static const char *
check_times(wmem_allocator_t *pool, const kafka_window *window)
{
    if (window->start < 0 || window->start > MAX_TIME)
        return wmem_strdup_printf(pool, "its start, %" PRId64 " ms, is not in the years 1970 to 9999", window->start);
    if (window->format == KAFKA_FORMAT_SESSION_WINDOW && (window->end < window->start || window->end > MAX_TIME))
        return wmem_strdup_printf(pool, "its end, %" PRId64 " ms, is not between its start and the year 9999",
                                  window->end);
    return NULL;
}

kafka_formatted
kafka_read_window(const kafka_reader *r, kafka_format format, kafka_window *window)
{
    wmem_allocator_t *pool = r->pinfo->pool;
    uint32_t size = suffix_size(format);

    if (left(r) < size)
        return kafka_format_mismatch(pool, format,
                                     wmem_strdup_printf(pool, "its length is %u, less than %u", left(r), size));

    const uint8_t *suffix = kafka_bytes_at(r, r->end - size, (int)size);
    *window = (kafka_window){ .format = format, .key_length = left(r) - size };
    if (format == KAFKA_FORMAT_SESSION_WINDOW) {
        window->end = (int64_t)pntoh64(suffix);
        suffix += TIME_SIZE;
    }
    window->start = (int64_t)pntoh64(suffix);
    if (format == KAFKA_FORMAT_WINDOW_STORE)
        window->sequence = (int32_t)pntoh32(suffix + TIME_SIZE);

    const char *problem = check_times(pool, window);
    return problem ? kafka_format_mismatch(pool, format, problem) : (kafka_formatted){ .note = NULL };
}

const char *
kafka_window_time_text(wmem_allocator_t *pool, int64_t ms)
{
    g_autoptr(GDateTime) date = g_date_time_new_from_unix_utc(ms / 1000);
    g_autofree char *seconds = g_date_time_format(date, "%Y-%m-%dT%H:%M:%S");

    return wmem_strdup_printf(pool, "%s.%03dZ", seconds, (int)(ms % 1000));
}

kafka_value
kafka_add_inner_key(const kafka_embedded *p, const kafka_window *window)
{
    kafka_value key = { .hf = hf_key, .offset = p->reader.offset, .length = (int32_t)window->key_length };

    key.item = proto_tree_add_item(p->tree, hf_key, p->reader.tvb, (int)key.offset, key.length, ENC_NA);
    return key;
}

static const char *
describe_undecoded_key(const kafka_reader *r, uint32_t length)
{
    if (length == 0)
        return "\"\"";

    const uint8_t *bytes = kafka_bytes_at(r, r->offset, (int)length);
    if (kafka_is_text(bytes, length))
        return kafka_format_text(r, r->offset, (int32_t)length, KEY_SHOWN);
    return bytes_to_str(r->pinfo->pool, bytes, length);
}

void
kafka_show_window(kafka_embedded *p, const kafka_window *window, const char *key_line)
{
    const kafka_reader *r = &p->reader;
    wmem_allocator_t *pool = r->pinfo->pool;
    bool is_session = window->format == KAFKA_FORMAT_SESSION_WINDOW;
    int suffix = (int)(r->offset + window->key_length);

    proto_tree_add_int64(p->tree, hf_start, r->tvb, is_session ? suffix + TIME_SIZE : suffix, TIME_SIZE, window->start);
    if (is_session)
        proto_tree_add_int64(p->tree, hf_end, r->tvb, suffix, TIME_SIZE, window->end);
    if (window->format == KAFKA_FORMAT_WINDOW_STORE)
        proto_tree_add_int(p->tree, hf_sequence, r->tvb, suffix + TIME_SIZE, SEQUENCE_SIZE, window->sequence);
    if (!is_visible(p->tree))
        return;

    const char *key = key_line ? key_line : describe_undecoded_key(r, window->key_length);
    p->line = wmem_strdup_printf(pool, "%s @ %s", key, kafka_window_time_text(pool, window->start));
    if (is_session)
        p->line = wmem_strdup_printf(pool, "%s to %s", p->line, kafka_window_time_text(pool, window->end));
    kafka_set_named_label(p->item, PITEM_FINFO(p->item)->hfinfo->name, "", p->line);
}

void
kafka_register_window_keys(void)
{
    kafka_adopt_fields(proto_kafka_values, fields, array_length(fields));
}
