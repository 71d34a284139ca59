/* forks.h
 * Brokers that may be a fork of Kafka or a newer release, whose messages differ from the known schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_FORKS_H
#define KAFKA_DIAGNOSIS_MODEL_FORKS_H

#include "cluster/connections.h"

#define KAFKA_LOAD_SCHEMAS                                                                                       \
    "Load its schemas with --message-schemas (tshark: -o kafka.message_schemas:FOLDER), from a checkout of its " \
    "source."

/** The advice for a message that does not match its schema, if its broker may be a fork. */
#define KAFKA_FORK_ADVICE                                                                                        \
    "The broker offers APIs or versions that Kafkashark does not know, so it may be a fork of Kafka or a newer " \
    "release, and this message may be right by its own schemas. " KAFKA_LOAD_SCHEMAS

/** Called for each response. */
void kafka_look_for_fork(const kafka_connection *connection, const kafka_message_summary *response);

/** Whether a broker has offered or answered an unknown API or version. `broker` may be NULL. */
bool kafka_may_be_fork(const kafka_broker *broker);

#endif
