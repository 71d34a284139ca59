/* error_lines.c
 * The meanings of a message's error codes, as its first lines in the details pane
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "error_lines.h"

#include "messages.h"
#include "types/selectable_lines.h"
#include "wrapped_labels.h"

static void
insert_lines(proto_item *next, const proto_item *code, const char *text)
{
    wmem_allocator_t *pool = PNODE_POOL(next);

    for (const char *rest = text; *rest;) {
        bool is_first = rest == text;
        const char *line = kafka_take_wrapped_line(pool, &rest);
        proto_item *item = kafka_insert_stand_in(next, code);
        if (!item)
            return;
        if (is_first)
            kafka_set_label(item, line);
        else
            kafka_label_continuation(pool, item, line);
    }
}

void
kafka_show_error_lines(proto_tree *tree, const kafka_message_summary *message)
{
    if (!kafka_has_selectable_lines(tree) || message->is_malformed || !tree->first_child)
        return;

    proto_item *first = tree->first_child;
    wmem_map_t *shown = wmem_map_new(PNODE_POOL(tree), g_direct_hash, g_direct_equal);

    for (const kafka_error_row *error = message->errors; error; error = error->next) {
        const char *text =
            message->is_legacy ? kafka_describe_legacy_error(error->code) : kafka_describe_error(error->code);
        if (!text || !error->item || wmem_map_contains(shown, text))
            continue;
        wmem_map_insert(shown, text, NULL);
        insert_lines(first, error->item, text);
    }
}
