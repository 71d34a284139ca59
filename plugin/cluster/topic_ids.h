/* topic_ids.h
 * Replaces topic IDs in texts that were written before the names were known
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_TOPIC_IDS_H
#define KAFKA_CLUSTER_TOPIC_IDS_H

#include <epan/wmem_scopes.h>

/** Adds a topic that gets a name after it was seen by its ID. `*name` may change again. Both are in file scope. */
void kafka_remember_topic_id(const char *id_text, const char *const *name);

/** Adds a name from the wire. What looks like an ID in it is never replaced, because a text may quote that name. */
void kafka_protect_name(const char *name);

/** To be called before each capture. */
void kafka_forget_topic_ids(void);

/** A copy of a text with names in place of topic IDs; NULL if it has no ID with a known name, or is NULL itself. */
char *kafka_replace_topic_ids(wmem_allocator_t *scope, const char *text);

#endif
