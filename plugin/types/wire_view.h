/* wire_view.h
 * Records the wire types of a message's items while it is dissected
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_WIRE_VIEW_H
#define KAFKA_TYPES_WIRE_VIEW_H

#include "omissions.h"
#include "value.h"
#include "wireshark/compat.h"

/*
 * The wire view gives each item of a message its type, offset and size. The preference kafka.wire_tree shows it in
 * the tree, and a listener may ask for it. Most types follow from an item's field; the functions that read Kafka's
 * types record the others here. wire_rows.h reads the result.
 */

/** What an item's field does not say about its bytes. */
typedef struct {
    const char *name; /* such as "varint", or the name of a struct; for an array, the type of its elements */
    enum {
        KAFKA_WIRE_PLAIN,
        KAFKA_WIRE_MESSAGE,
        KAFKA_WIRE_ARRAY,
        KAFKA_WIRE_STRING,
        KAFKA_WIRE_RECORDS
    } form;
    /* The rest describes a string, a byte array or records. */
    int32_t length;  /* of the content, with which the item ends; -1: null */
    bool has_prefix; /* the item begins with its length */
    bool is_nullable;
    length_kind kind;
} kafka_wire_type;

/** The wire view of one message, in packet scope. */
typedef struct {
    proto_tree *tree; /* the message's own item */
    tvbuff_t *tvb;
    kafka_omissions omissions;
    wmem_map_t *types;      /* kafka_wire_type by item */
    wmem_map_t *labels;     /* by item: the label that its row has instead of the ordinary one */
    proto_tree *frame_tree; /* of the whole frame */
    bool is_requested;      /* by a listener, which needs the ordinary labels */
    bool was_visible;       /* the frame's tree, before the message */
} kafka_wire_view;

extern kafka_pref_bool kafka_has_wire_tree;

/** The view of the message that is being dissected; NULL if nobody wants it. */
extern kafka_wire_view *kafka_current_wire_view;

/** Requests a view of each message that ends in one of these frames, whether its tree is printed or not. */
void kafka_request_wire_views(uint32_t first_frame, uint32_t last_frame);

/**
 * Begins a message whose last segment is in `frame`; an incomplete one is dissected later than that. If a view was
 * requested, this makes `tree`, which may be NULL, visible until the message ends.
 */
void kafka_begin_wire_view(tvbuff_t *tvb, proto_tree *tree, uint32_t frame);

/** Ends the current view. `tree` is the message's item. Returns true if its labels are to show the view. */
bool kafka_end_wire_view(proto_tree *tree);

/** Records the type of an item. Requires a current view. `item` may be NULL. */
void kafka_set_wire_type(const proto_item *item, kafka_wire_type type);

/** Records a type that consists of a name, if there is a current view. */
static inline void
kafka_name_wire_type(const proto_item *item, const char *name)
{
    if (G_UNLIKELY(kafka_current_wire_view))
        kafka_set_wire_type(item, (kafka_wire_type){ .name = name });
}

/** Keeps an item's row as it is now, even if the item then gets another label or is hidden. Needs no current view. */
void kafka_keep_wire_row(const proto_item *item);

/** Returns whether the tree itself is to show the current view. A view for a listener leaves the tree as it is. */
static inline bool
kafka_builds_wire_tree(void)
{
    return kafka_current_wire_view && !kafka_current_wire_view->is_requested;
}

/** The name of the type that a field has unless another is recorded, such as "int32"; NULL if it has none. */
const char *kafka_wire_type_of_field(int hf);

/** The name of the type of a length. */
const char *kafka_wire_type_of_length(length_kind kind);

#endif
