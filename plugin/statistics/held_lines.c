/* held_lines.c
 * Keeps lines of output in their order while an earlier one is not yet complete
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "held_lines.h"

#include <stdio.h>
#include <string.h>

struct kafka_line_place {
    GList link;
    char *text; /* NULL: not yet known */
    bool is_lost;
};

static void
print_parts(const char *begin, const char *middle, const char *end)
{
    fputs(begin, stdout);
    fputs(middle, stdout);
    puts(end);
}

static void
advance(kafka_held_lines *lines)
{
    while (lines->places.head) {
        kafka_line_place *first = lines->places.head->data;
        if (!first->text && lines->size <= lines->limit)
            return;
        g_queue_pop_head_link(&lines->places);
        lines->size -= sizeof *first;
        if (!first->text) {
            first->is_lost = true;
            continue;
        }
        puts(first->text);
        lines->size -= strlen(first->text);
        g_free(first->text);
        g_free(first);
    }
}

kafka_line_place *
kafka_reserve_place(kafka_held_lines *lines)
{
    kafka_line_place *place = g_new0(kafka_line_place, 1);

    place->link.data = place;
    g_queue_push_tail_link(&lines->places, &place->link);
    lines->size += sizeof *place;
    advance(lines);
    return place;
}

void
kafka_fill_place(kafka_held_lines *lines, kafka_line_place *place, const char *begin, const char *middle,
                 const char *end)
{
    if (place->is_lost) {
        print_parts(begin, middle, end);
        g_free(place);
        return;
    }
    place->text = g_strconcat(begin, middle, end, NULL);
    lines->size += strlen(place->text);
    advance(lines);
}

void
kafka_print_in_order(kafka_held_lines *lines, const char *begin, const char *middle, const char *end)
{
    if (lines->places.head)
        kafka_fill_place(lines, kafka_reserve_place(lines), begin, middle, end);
    else
        print_parts(begin, middle, end);
}
