/* expert_facts.c
 * Hidden fields that tell the cases of an expert info apart, so that no program has to search its text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "expert_facts.h"

#include "builtin.h"
#include "needs.h"
#include "output.h"
#include "registrar.h"

static int hf_dropped_by_broker = -1;
static int hf_successes_omitted = -1;
static int hf_format_mismatch = -1;

static hf_register_info fields[] = {
    { &hf_dropped_by_broker,
      { "Dropped by the broker", "kafka.dropped_by_broker", FT_NONE, BASE_NONE, NULL, 0,
        "The broker closed the connection without answering this request", HFILL } },
    { &hf_successes_omitted,
      { "Successes omitted", "kafka.successes_omitted", FT_NONE, BASE_NONE, NULL, 0,
        "Elements without errors are left out of this array, because the tree has too many items", HFILL } },
    { &hf_format_mismatch,
      { "Format mismatch", "kafka.format_mismatch", FT_STRING, BASE_NONE, NULL, 0,
        "The declared format of a key or value, and why the bytes do not fit it", HFILL } },
};

void
kafka_register_expert_facts(void)
{
    kafka_adopt_fields(proto_kafka_expert, fields, array_length(fields));
}

/* `text` is NULL for a field without a value. */
static void
add_fact(proto_tree *tree, int hf, const char *text)
{
    if (!tree || !(kafka_statistic_needs(KAFKA_NEEDS_FACTS) || kafka_is_named(hf)))
        return;

    /* A fact does not count toward gui.max_tree_items, or asking for it would change what a large tree omits. */
    unsigned item_count = PTREE_DATA(tree)->count;
    if (text)
        proto_item_set_hidden(proto_tree_add_string(tree, hf, NULL, 0, 0, text));
    else
        proto_item_set_hidden(proto_tree_add_none_format(tree, hf, NULL, 0, 0, "%s", proto_registrar_get_name(hf)));
    PTREE_DATA(tree)->count = item_count;
}

void
kafka_add_dropped_by_broker(proto_tree *request)
{
    add_fact(request, hf_dropped_by_broker, NULL);
}

void
kafka_add_successes_omitted(proto_item *array)
{
    add_fact(array, hf_successes_omitted, NULL);
}

void
kafka_add_format_mismatch(proto_item *content, const char *mismatch)
{
    add_fact(content, hf_format_mismatch, mismatch);
}
