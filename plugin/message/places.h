/* places.h
 * Topics and partitions in the Info column
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_PLACES_H
#define KAFKA_MESSAGE_PLACES_H

#include "summary/message_summary.h"
#include "types/line.h"

/**
 * Appends the first topics or partitions of a message, those with errors first, each with a space before it. They are
 * written as in Kafka's logs: orders-0@17 is offset 17 of partition 0 of the topic orders. False if there are none.
 */
bool kafka_append_places(kafka_line *line, const kafka_message_summary *message, wmem_allocator_t *pool);

#endif
