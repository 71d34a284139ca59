/* client_rows.h
 * The rows of the table of clients: one for each client, topic and direction
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_CLIENT_ROWS_H
#define KAFKA_DIAGNOSIS_OUTPUT_CLIENT_ROWS_H

#include "client_row.h"

#define KAFKA_ROW_ORDERS "lag and bytes", "client ID", "topic", "last progress"

/**
 * The selected rows of a capture that has ended, to be freed with g_ptr_array_unref(). `order` is a position in that
 * list. At 0, and among equal rows, followers come last; else the highest lag is first, and then the most bytes.
 */
GPtrArray *kafka_list_client_rows(unsigned order);

/**
 * Calls `visit` for each usage in the rows of clients whose groups each have their own row, whether or not it is
 * selected. `topic` is that of the row.
 */
void kafka_visit_group_usages(void (*visit)(const kafka_usage *usage, const char *topic));

/** "produced", "fetched" or NULL. */
const char *kafka_flow_name(kafka_flow flow);

/** The first few texts of a list with commas between them; NULL if it is empty. To be freed with g_free(). */
char *kafka_join_texts(const GPtrArray *texts, unsigned most);

/** The values that `counts[detail]` has. */
const GPtrArray *kafka_counted_values(const kafka_client_row *row, kafka_detail detail);

/** Is a value of the detail known only for some of the row's records? */
bool kafka_is_mixed(const kafka_client_row *row, kafka_detail detail);

/** Milliseconds from the newest timestamp in the last records to their transfer. False if they have none. */
bool kafka_record_age(const kafka_client_row *row, int64_t *age);

#endif
