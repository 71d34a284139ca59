/* wire_rows.h
 * Describes each item of a message by its name, wire type, value, offset and size
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_WIRE_ROWS_H
#define KAFKA_TYPES_WIRE_ROWS_H

#include "wire_view.h"

/** One item. The texts are escaped, and valid only during the call of the reader. */
typedef struct {
    proto_item *item;
    unsigned depth;      /* 1 for a child of the message's item */
    const char *label;   /* "NAME TYPE = VALUE", without the parts that are missing */
    const char *name;    /* or the text of an expert info */
    const char *type;    /* NULL: none */
    const char *value;   /* NULL: none */
    const char *summary; /* what the ordinary label of a struct says of its fields; NULL: nothing */
    const char *part;    /* "frame", "header", "body", "batch", "record", "tagged" or "undecoded" */
    uint32_t offset;     /* from the message's size field, counting omitted bytes; or in decompressed data */
    uint32_t size;
    bool is_decompressed;
    bool is_computed;  /* it has no offset and size */
    bool is_repeated;  /* the value of its parent already has it */
    uint32_t severity; /* of an expert info, such as PI_ERROR; otherwise 0 */
    bool is_malformed; /* the expert info reports a fault of the encoding */
} kafka_wire_row;

typedef void (*kafka_wire_row_reader)(const kafka_wire_row *row, void *data);

/** Passes the visible items of a view that has ended to `read`, in the order of the tree. */
void kafka_read_wire_rows(const kafka_wire_view *view, kafka_wire_row_reader read, void *data);

/** Ends the current view, and gives its items their wire labels if the preference asks for them. */
void kafka_finish_wire_view(proto_tree *tree);

#endif
