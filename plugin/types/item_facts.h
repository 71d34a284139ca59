/* item_facts.h
 * What an item's label says beyond its field and its value, as data for -z kafka,items
 *
 * Golden texts must not change when a label does, so that statistic reads no label of ours. Wherever a label shows more
 * than the name of the field and its value, one of the kafka_note functions must record the same. Users have stored
 * these names and texts, so they must never be reworded.
 *
 * The functions do nothing unless the statistic runs and the item, which may be NULL, is in a visible tree. They copy
 * no name, which must therefore last as long as the packet.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_ITEM_FACTS_H
#define KAFKA_TYPES_ITEM_FACTS_H

#include <epan/packet.h>

#include "wireshark/needs.h"

#define KAFKA_ITEMS_TAP "kafka_items" /* gets each frame that has a message */

/** What the type of an item's field does not say about its value. */
typedef enum : uint8_t {
    KAFKA_AS_TYPED,
    KAFKA_IS_NULL,
    KAFKA_IS_EMPTY,  /* a string or bytes whose length on the wire is 0 */
    KAFKA_IS_TEXT,   /* bytes that are text, at least at their beginning */
    KAFKA_IS_LEGACY, /* a message of Kafka 0.7 */
} kafka_item_form;

typedef struct {
    const char *name; /* NULL if it is that of the field */
    const char *text; /* the value, if the field cannot hold it exactly; otherwise NULL */
    int32_t position; /* of an element, if has_index is set */
    int16_t version;  /* of a message, if has_version is set */
    bool has_index;
    bool has_version;
    kafka_item_form form;
} kafka_item_facts;

/** Called once. */
void kafka_register_item_facts(void);

/** For the functions below. */
kafka_item_facts *kafka_add_item_facts(const proto_item *item);

/** Returns the facts of an item of the current frame, or NULL if it has none. */
const kafka_item_facts *kafka_facts_of(const proto_item *item);

/** Returns whether the facts of an item are wanted. A caller needs this only to save the work for a name. */
static inline bool
kafka_notes_facts(const proto_item *item)
{
    return G_UNLIKELY(kafka_statistic_needs(KAFKA_NEEDS_ITEMS)) && item && PTREE_DATA(item)->visible;
}

static inline void
kafka_note_name(const proto_item *item, const char *name)
{
    if (kafka_notes_facts(item))
        kafka_add_item_facts(item)->name = name;
}

static inline void
kafka_note_index(const proto_item *item, int32_t number)
{
    if (kafka_notes_facts(item)) {
        kafka_item_facts *facts = kafka_add_item_facts(item);
        facts->position = number;
        facts->has_index = true;
    }
}

static inline void
kafka_note_version(const proto_item *item, int16_t version)
{
    if (kafka_notes_facts(item)) {
        kafka_item_facts *facts = kafka_add_item_facts(item);
        facts->version = version;
        facts->has_version = true;
    }
}

static inline void
kafka_note_form(const proto_item *item, kafka_item_form form)
{
    if (kafka_notes_facts(item))
        kafka_add_item_facts(item)->form = form;
}

/** Unlike a name, the text is copied. */
static inline void
kafka_note_text(const proto_item *item, const char *text)
{
    if (kafka_notes_facts(item))
        kafka_add_item_facts(item)->text = wmem_strdup(PNODE_POOL(item), text);
}

/**
 * Makes the tree visible if the statistic runs. Returns whether it was not, so that the caller can hide it again: the
 * items of the lower layers would take most of the time.
 */
static inline bool
kafka_show_tree_for_facts(proto_tree *tree)
{
    return G_UNLIKELY(kafka_statistic_needs(KAFKA_NEEDS_ITEMS)) && tree && !proto_tree_set_visible(tree, true);
}

/** Must be called for each item of the protocol itself, or the statistic may miss its frame. The title is copied. */
void kafka_note_message(const proto_item *item, const char *title);

#endif
