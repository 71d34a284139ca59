/* client_members.h
 * The members of a group that share a row in the table of clients
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_CLIENT_MEMBERS_H
#define KAFKA_DIAGNOSIS_OUTPUT_CLIENT_MEMBERS_H

#include "client_rows.h"

/** Returns the members of the capture by client and group, to be freed with g_hash_table_unref(). */
GHashTable *kafka_index_members(void);

/** Appends a paragraph for each member of those groups of the row in which its client has several members. */
void kafka_append_members(GString *table, const kafka_client_row *row, GHashTable *by_key, int margin, int width);

#endif
