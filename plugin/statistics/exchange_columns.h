/* exchange_columns.h
 * The columns of kafka,exchanges
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_EXCHANGE_COLUMNS_H
#define KAFKA_STATISTICS_EXCHANGE_COLUMNS_H

#include "exchange_row.h"

/** Prints the header line. */
void kafka_print_exchange_header(void);

/** Prints the line of a row. */
void kafka_print_exchange_row(const kafka_exchange_row *row);

#endif
