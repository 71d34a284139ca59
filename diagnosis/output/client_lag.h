/* client_lag.h
 * The lag in the rows of the table of clients, and the partitions that it leaves out
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_CLIENT_LAG_H
#define KAFKA_DIAGNOSIS_OUTPUT_CLIENT_LAG_H

#include "client_row.h"
#include "diagnosis/harm/ledger.h"

/** Returns an empty index of rows, to be freed with g_hash_table_unref(). */
GHashTable *kafka_new_row_index(void);

/** Enters a row under one of the topics that it combines. Does nothing unless it is the row of a consumer. */
void kafka_index_row(GHashTable *index, kafka_client_row *row, const kafka_topic *topic);

/** Sets the readings and lags of the rows. They must include those that are not selected. */
void kafka_set_row_lags(const GPtrArray *rows, GHashTable *index);

/** Adds the commit lag of one of the row's readings to a sum. */
void kafka_add_commit_lag(kafka_lag_sum *lag, const kafka_client_row *row, const kafka_reading *reading);

/** Is the lag known in some partitions, but not in all? */
bool kafka_is_lag_partial(kafka_lag_sum lag);

/** May the sum be shown? A partial sum of 0 may not, because it would read as "has caught up". */
bool kafka_has_lag_value(kafka_lag_sum lag);

/** "12", "12+", "unknown" for a partial sum of 0, or NULL if there is no sum. To be freed with g_free(). */
char *kafka_format_lag(kafka_lag_sum lag);

#endif
