/* list_brokers.h
 * The line of -z kafka,list,table that says which brokers the first exchanges of a capture have
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_LIST_BROKERS_H
#define KAFKA_STATISTICS_LIST_BROKERS_H

#include "cluster/connections.h"

/** Begins to collect brokers. Without this call, the other functions do nothing. */
void kafka_start_list_brokers(void);

/** Notes the broker of an exchange, whether that is selected or not. Prints the line after enough exchanges. */
void kafka_note_list_broker(const kafka_connection *connection);

/** Prints a line such as {"brokers":["10.0.0.1:9092"]}, unless it has been printed. */
void kafka_print_list_brokers(void);

#endif
