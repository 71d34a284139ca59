/* places.h
 * Topics and partitions in the Info column
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_PLACES_H
#define KAFKA_MESSAGE_PLACES_H

#include "info_scope.h"

/*
 * Places are written as in Kafka's logs, each with a space before it: orders-0@17 is offset 17 of partition 0 of the
 * topic orders.
 */

typedef enum { KAFKA_ALL_PLACES, KAFKA_ONLY_PARTITIONS, KAFKA_ONLY_TOPICS } kafka_place_kinds;

/** Appends `before` and the first places that have no error code of their own. False if there are none. */
bool kafka_append_places(const kafka_info_scope *scope, kafka_place_kinds kinds, const char *before);

/** Appends `before` and the partitions in this array and in later ones with its role, or else "no partitions". */
void kafka_append_partitions_in(const kafka_info_scope *scope, const kafka_field *first_array, const char *before);

/** Appends "; no error:" and those places, if there are any. */
void kafka_append_successful_places(const kafka_info_scope *scope);

/** Appends the name of a topic, or else its ID. */
void kafka_append_topic(kafka_line *line, const kafka_topic_row *topic, wmem_allocator_t *pool);

/** Does the error belong to a place that the Info column lists? */
static inline bool
kafka_has_place(const kafka_error_row *error)
{
    return error->topic && error->topic->first_role == KAFKA_NO_ROLE && (error->topic->name.length > 0 || error->topic->id);
}

/** Appends the first places that have the same error as `first`, from that row on. False if there are none. */
bool kafka_append_failed_places(const kafka_info_scope *scope, const kafka_error_row *first);

#endif
