/* demands.h
 * Decides who wants a message, by the rows of demand_table.h
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_DEMANDS_H
#define KAFKA_MESSAGE_DEMANDS_H

#include "context.h"

/** Before the header: sets the demands, and sets m->tree to NULL if nobody wants it. False: skip the message. */
bool kafka_find_message_demands(kafka_dissection *m);

/** Before the body: adds the demands that depend on the API, and prepares the reader for them. */
void kafka_find_body_demands(kafka_dissection *m, const kafka_api *api, const kafka_message *body);

#endif
