/* unknown_bodies.h
 * The body of a message whose API or version is unknown
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_UNKNOWN_BODIES_H
#define KAFKA_MESSAGE_UNKNOWN_BODIES_H

#include "context.h"

/* Both show the rest of the message as bytes, and note in its summary and its conversation that it was not read. */
void kafka_show_unknown_api(kafka_dissection *m);
void kafka_show_unknown_version(kafka_dissection *m, const kafka_api *api, const kafka_message *body);

#endif
