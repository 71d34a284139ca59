/* output.h
 * What tshark's output needs of the tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_OUTPUT_H
#define KAFKA_WIRESHARK_OUTPUT_H

#include <epan/packet.h>

#include "compat.h"
#include "item_limit.h"

/*
 * Wireshark gives a dissector the same visible tree for -V, for -T json and, before 4.4, for -T fields. Only tshark's
 * command line tells them apart. The plugin takes a shortcut only if it knows every option there, and if no script or
 * statistic can read the tree. In all other cases, and in all other programs, the tree gets everything.
 *
 * Before Wireshark 4.4, this module also does for the fields of -e what later versions do themselves: it marks them as
 * referenced, and makes the tree invisible from Kafka's first bytes on.
 */

/** Is the tree only printed as text? Then nobody sees a hidden item, unless its field is referenced. */
extern bool kafka_prints_text;

/** The items that a visible tree gets only if their fields are referenced. Each value includes the earlier ones. */
typedef enum {
    KAFKA_OMITS_NOTHING,
    KAFKA_OMITS_HIDDEN,
    KAFKA_OMITS_DETAILS,       /* such as the numbers and lengths in a record or in the header of a batch */
    KAFKA_OMITS_HEADER_FIELDS, /* all items of a record's header except kafka.record.header.pair */
} kafka_item_omission;

/** This follows from kafka_prints_text, but records/detail.c raises it within the records of a large packet. */
extern kafka_item_omission kafka_omitted_items;

/** Counts the omitted items that were referenced, so that they take no room from the records that are shown. */
extern unsigned kafka_items_for_filters;

/** Marks the fields of -e as referenced for the rest of the frame, which Wireshark does itself from 4.4 on. */
void kafka_mark_printed_fields(proto_tree *tree);

/** Calls kafka_warn_once() if tshark prints the tree, and not only the fields of -e. */
void kafka_warn_of_unprinted(kafka_missing what, const packet_info *pinfo);

/** Is a protocol referenced other than Kafka, TCP and their usual lower layers? This looks at all protocols. */
bool kafka_refers_to_other_protocols(void);

/** Are only referenced fields printed, even if the tree is still visible? Known after the first frame. */
extern bool kafka_prints_fields;

/** Does tshark print only the fields of -e? Then nobody sees an item unless kafka_is_named(), whatever the tree. */
extern bool kafka_prints_only_named;

/**
 * Called for Kafka's bytes alone, so that a capture without them is dissected exactly as without the plugin. The tree
 * stays invisible for the following frames, but a live capture gets a new one for each batch of frames.
 */
static inline void
kafka_hide_unprinted_tree(proto_tree *tree)
{
    if (kafka_prints_fields && tree)
        proto_tree_set_visible(tree, false);
}

/** Flushes the lines of a statistic, unless tshark reads a regular file without -l. tshark does not flush with -q. */
void kafka_flush_lines(void);

/** Called once. While the preference `changes_visible_tree` is on, -T fields keeps its visible tree. */
void kafka_register_output(const kafka_pref_bool *changes_visible_tree);

/** May a filter, a column or -e name the field? For hidden fields that -T json and pdml should not have. */
bool kafka_is_named(int hf);

/** Is a field that kafka_is_named() wanted for the packet list alone, and not for a display filter or -e? */
bool kafka_is_only_column(const packet_info *pinfo, int hf);

#endif
