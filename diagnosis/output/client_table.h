/* client_table.h
 * The table of clients as text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_CLIENT_TABLE_H
#define KAFKA_DIAGNOSIS_OUTPUT_CLIENT_TABLE_H

#include <glib.h>

/** All rows with their details, in lines of up to 150 columns. To be freed with g_free(). */
char *kafka_format_clients(void);

/** The first rows and how to see the rest, with fewer columns. Nothing if there is no row. */
void kafka_append_first_clients(GString *page);

#endif
