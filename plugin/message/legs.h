/* legs.h
 * Connections that a capture has twice: before and after NAT or a proxy
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_LEGS_H
#define KAFKA_MESSAGE_LEGS_H

#include "context.h"

/** Compares a message with those of other connections, once its summary is complete. First pass only. */
void kafka_compare_legs(const kafka_dissection *m, const kafka_transport *transport);

/**
 * Does the message's connection repeat another one? See legs/evidence.h. A response gets the same answer as its
 * request, whatever was learned in between.
 */
bool kafka_is_second_leg(const kafka_dissection *m);

/** Forgets all requests when a capture is closed. */
void kafka_forget_legs(void);

#endif
