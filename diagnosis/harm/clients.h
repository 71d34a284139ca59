/* clients.h
 * Who writes and reads what: the traffic of each client, by topic and direction
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_CLIENTS_H
#define KAFKA_DIAGNOSIS_HARM_CLIENTS_H

#include "client_usage.h"

/* Nothing is counted without KAFKA_NEEDS_CLIENT_COUNTS. */

/** The first usage of the capture; kafka_table_next() finds the others. */
const kafka_usage *kafka_first_usage(void);

/** The usage without a group; NULL if there is none. */
const kafka_usage *kafka_find_usage(const kafka_client *client, const kafka_topic *topic, kafka_flow flow);

/** The groups that the client has joined or committed for, to be freed with g_ptr_array_unref(). */
GPtrArray *kafka_list_groups_of(const kafka_client *client);

/** Adds the partitions to a table as its keys, with GINT_TO_POINTER(). Their values are NULL. */
void kafka_collect_partitions(const kafka_usage *usage, GHashTable *table);

/** Adds names such as "Produce v2" to an array that frees them, for the usage without a topic. */
void kafka_collect_removed_versions(const kafka_usage *usage, GPtrArray *names);

/** According to Metadata; NULL if it is unknown. */
const char *kafka_rack_of(const kafka_broker *broker);

#endif
