/* item_limit.h
 * Wireshark's limit for the number of items in a tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_ITEM_LIMIT_H
#define KAFKA_WIRESHARK_ITEM_LIMIT_H

#include <epan/packet.h>

/*
 * The preference gui.max_tree_items limits the number of items in the tree of a frame. Adding more throws a
 * DissectorError, which ends the dissection of the frame. Arrays stop before the limit, to leave room for the messages
 * that follow in the same frame. Records are counted separately, in records/detail.c. `tree` may be NULL.
 *
 * The tests below are for callers that have something to add: if there is no room, they call kafka_warn_once().
 */

#define KAFKA_LOG_DOMAIN "Kafka"

/** The format of the expert info KAFKA_TOO_MANY_ITEMS, which says what is missing. */
#define KAFKA_NOT_SHOWN "The remaining %s are not shown; to see them, raise the preference gui.max_tree_items"

/** The end of that expert info where records are concerned. */
#define KAFKA_RECORDS_REMEDY "; raise the preference gui.max_tree_items, or run \"kafkashark records\""

/** Its format where only the display lacks something of the records. */
#define KAFKA_ONLY_FOR_FILTERS "In this large frame, %s are not shown, but filters find them" KAFKA_RECORDS_REMEDY

/** Should arrays of structs and decoded values stop adding ordinary items? */
bool kafka_tree_is_crowded(const proto_tree *tree);

/** Must all arrays stop? Between the two limits, there is room for the elements that have errors. */
bool kafka_tree_is_nearly_full(const proto_tree *tree);

typedef enum {
    KAFKA_MISSING_FIELDS,
    KAFKA_MISSING_VALUE_FIELDS,
    KAFKA_MISSING_RECORDS,
    KAFKA_MISSING_DETAILS,
    KAFKA_MISSING_EXPERT_INFOS,
} kafka_missing;

/** Logs once, on stderr, that items are missing and how to get them: a script that prints fields sees no expert info. */
void kafka_warn_once(kafka_missing what, const packet_info *pinfo);

/** Is there no room for another message, even without its arrays and records? */
bool kafka_tree_is_full(const proto_tree *tree);

/** Shows a caught exception as Wireshark does, if the tree has room for it. */
void kafka_show_exception(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, unsigned long code, const char *message);

#endif
