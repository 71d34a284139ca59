/* avro_line.c
 * What the lines of items say of the values below them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "avro_line.h"

#include <inttypes.h>

#include "types/json_line.h"
#include "types/text.h"

#define LONGEST_LINE 200 /* bytes of JSON; Wireshark cuts a line at 240, with the name before it */
#define LONGEST_KEY  100 /* bytes of a map's key */

static void
append_place(wmem_strbuf_t *out, const kafka_avro_place *place, kafka_avro_place_style style)
{
    if (!place)
        return;
    if (style != KAFKA_AVRO_LAST_FIELD || !place->field)
        append_place(out, place->outer, style);
    if (wmem_strbuf_get_len(out) > LONGEST_LINE)
        return;
    if (place->field && wmem_strbuf_get_len(out) > 0)
        wmem_strbuf_append_c(out, '.');
    if (place->field)
        wmem_strbuf_append_len(out, place->field, kafka_length_within(place->field, LONGEST_LINE));
    else if (place->key && style != KAFKA_AVRO_SCHEMA_PLACE) {
        wmem_strbuf_append_c(out, '[');
        kafka_append_quoted(out, place->key, place->key_size, LONGEST_KEY);
        wmem_strbuf_append_c(out, ']');
    } else if (style != KAFKA_AVRO_SCHEMA_PLACE)
        wmem_strbuf_append_printf(out, "[%" PRIu64 "]", place->number);
}

const char *
kafka_avro_place_text(wmem_allocator_t *pool, const kafka_avro_place *place, kafka_avro_place_style style)
{
    if (style == KAFKA_AVRO_LAST_FIELD && place && place->field)
        return place->field;

    wmem_strbuf_t *text = wmem_strbuf_new(pool, "");
    append_place(text, place, style);
    return wmem_strbuf_get_str(text);
}

bool
kafka_avro_line_has_room(const kafka_avro_line *line)
{
    return line->text && (line->longest > 0 ? wmem_strbuf_get_len(line->text) < line->longest
                                            : wmem_strbuf_get_len(line->text) - line->begin <= LONGEST_LINE);
}

void
kafka_avro_line_add(kafka_avro_line *line, const char *text)
{
    if (kafka_avro_line_has_room(line))
        wmem_strbuf_append(line->text, text);
}

size_t
kafka_avro_line_open(kafka_avro_line *line, const char *bracket)
{
    size_t outer = line->begin;

    if (line->text) {
        line->begin = wmem_strbuf_get_len(line->text);
        wmem_strbuf_append(line->text, bracket);
    }
    return outer;
}

void
kafka_avro_line_close(kafka_avro_line *line, size_t outer)
{
    size_t needed = MAX(line->begin, outer + LONGEST_LINE + 1); /* one more tells that it was cut */

    if (line->text && line->longest == 0 && wmem_strbuf_get_len(line->text) > needed)
        wmem_strbuf_truncate(line->text, needed);
    line->begin = outer;
}

const char *
kafka_avro_line_text(const kafka_avro_line *line, wmem_allocator_t *pool)
{
    if (!line->text)
        return NULL;

    const char *text = wmem_strbuf_get_str(line->text) + line->begin;
    size_t length = wmem_strbuf_get_len(line->text) - line->begin;
    if (length <= LONGEST_LINE)
        return wmem_strndup(pool, text, length);
    return wmem_strdup_printf(pool, "%.*s...", (int)kafka_length_within(text, LONGEST_LINE - 3), text);
}
