/* expert_facts.h
 * Hidden fields that tell the cases of an expert info apart, so that no program has to search its text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_EXPERT_FACTS_H
#define KAFKA_WIRESHARK_EXPERT_FACTS_H

#include <epan/packet.h>

/** Registers the fields. */
void kafka_register_expert_facts(void);

/*
 * Each of these follows an expert info, and takes the item or tree that got it, which may be NULL. The field is added
 * only with KAFKA_NEEDS_FACTS, or if a filter, a column or -e names it. Stored golden texts depend on them.
 */

/** For kafka.expert.unanswered: it was the broker that closed the connection. */
void kafka_add_dropped_by_broker(proto_tree *request);

/** For KAFKA_TOO_MANY_ITEMS: the omitted elements have no errors, tagged fields, records or damage. */
void kafka_add_successes_omitted(proto_item *array);

/** For KAFKA_UNKNOWN_CONTENT: a key or value does not fit its declared format. See kafka_formatted for `mismatch`. */
void kafka_add_format_mismatch(proto_item *content, const char *mismatch);

#endif
