/* selectors.c
 * tshark -z kafka,only,KIND=VALUE: takes the selectors, and ends the output with a JSON line on what they have found
 *
 * The internal statistic kafka,only takes a selector, such as topic=orders or frames=5-9. With context=NAME,
 * kafka,messages also prints the unselected messages of that API or topic, and those of an overlay, and marks them with
 * a `label`. The command needs them because a selected error message may repeat their secrets.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include "message/selection.h"
#include "message/time_range.h"
#include "message/wildcards.h"

static const char *const kinds[KAFKA_SELECTOR_KINDS] = { "api",    "client", "broker", "group",  "topic",
                                                         "frames", "from",   "until",  "context" };

static void
add_name(void *name, void *value _U_, void *line)
{
    kafka_add_json_text(line, NULL, name);
}

static void
print_result(void *data _U_)
{
    wmem_strbuf_t *line = kafka_new_typed_line("selection");

    kafka_add_json_number_or_null(line, "left_out", kafka_selection.left_out, !kafka_selection.is_count_partial);
    kafka_add_json_number(line, "unnamed", kafka_selection.unnamed);
    kafka_add_json(line, "names", "{");
    for (unsigned kind = 0; kind < KAFKA_BY_FRAMES; kind++) {
        if (!kafka_selection.names[kind].given)
            continue;
        kafka_add_json(line, kinds[kind], "{\"matched\":[");
        g_hash_table_foreach(kafka_selection.names[kind].matched, add_name, line);
        wmem_strbuf_append(line, "],\"seen\":[");
        g_hash_table_foreach(kafka_selection.names[kind].seen, add_name, line);
        wmem_strbuf_append(line, "]}");
    }
    wmem_strbuf_append_c(line, '}');
    kafka_print_json_line(line);
}

void
kafka_start_selectors(const char *argument, const char *rest)
{
    char **words = g_strsplit(*rest == ',' ? rest + 1 : rest, "=", 2);
    bool is_pattern = kafka_take_pattern_mark(words[0]);
    unsigned kind = 0;

    while (kind < KAFKA_SELECTOR_KINDS && g_strcmp0(words[0], kinds[kind]) != 0)
        kind++;
    if (kind == KAFKA_SELECTOR_KINDS || !words[1])
        kafka_refuse_statistic(
            argument, "expected api=, client=, broker=, group=, topic=, frames=, from= or until=, and a value");
    if (!kafka_selection.kinds) /* the listener also gives each summary its topics and groups */
        kafka_listen(argument, "", "kafka", &kafka_selection, TL_REQUIRES_NOTHING, NULL, print_result);
    if (!kafka_selection.names[kind].given) {
        kafka_selection.names[kind].given = g_hash_table_new(wmem_str_hash, g_str_equal);
        kafka_selection.names[kind].matched = g_hash_table_new(wmem_str_hash, g_str_equal);
        kafka_selection.names[kind].seen = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, NULL);
    }
    kafka_selection.kinds |= 1U << kind;
    g_hash_table_add(kafka_selection.names[kind].given,
                     kind == KAFKA_BY_API ? g_ascii_strdown(words[1], -1) : g_strdup(words[1]));
    if (is_pattern) {
        GSList **patterns = &kafka_selection.names[kind].patterns;
        *patterns = g_slist_prepend(*patterns, g_strdup(words[1]));
    }
    if (kind == KAFKA_BY_FRAMES) {
        kafka_selection.frames = g_slist_prepend(kafka_selection.frames, g_new(kafka_frame_range, 1));
        if (g_strcmp0(kafka_parse_frames(words[1], kafka_selection.frames->data), "") != 0)
            kafka_refuse_statistic(argument, "the frames are not of the form FIRST-LAST");
    }
    if ((kind == KAFKA_BY_FROM || kind == KAFKA_BY_UNTIL) && !kafka_set_time_bound(words[1], kind == KAFKA_BY_UNTIL))
        kafka_refuse_statistic(argument, "a time is start+N, midnight+N or epoch+N, in nanoseconds");
    g_strfreev(words);
}
