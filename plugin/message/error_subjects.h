/* error_subjects.h
 * The topics, partitions and groups that error codes apply to: kafka.error.topic, .partition and .group
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_ERROR_SUBJECTS_H
#define KAFKA_MESSAGE_ERROR_SUBJECTS_H

#include "summary/message_summary.h"

/*
 * An error code within a topic or partition applies to that, and to the group around it or in the request. A code for
 * a group, or for the whole message, applies to all that the request names for it. That is kept with the exchange
 * until the response, and beyond it only if the response has an error.
 */

/** Can anybody see or use these fields? `tree` may be NULL. */
bool kafka_wants_error_subjects(const proto_tree *tree);

/**
 * To be called with a complete summary. For a request, keeps what it names. For a response, sets the `subjects` of
 * each error row, and adds the fields to `tree`, which may be NULL. `exchange` is NULL for Kafka 0.7, where the summary
 * of a response has the partitions of its request.
 */
void kafka_end_error_subjects(kafka_message_summary *message, kafka_exchange *exchange, const kafka_reader *r,
                              proto_tree *tree);

/** Frees what was kept of the request. */
void kafka_forget_requested(kafka_exchange *exchange);

/** Registers the fields. */
void kafka_register_error_subjects(void);

#endif
