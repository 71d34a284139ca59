/* other_brokers.h
 * Whether the capture shows that a broker is not alone
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_OTHER_BROKERS_H
#define KAFKA_DIAGNOSIS_HARM_OTHER_BROKERS_H

#include "cluster/connections.h"

/** The endpoint has begun to serve a connection. */
void kafka_note_serving_endpoint(const kafka_broker *endpoint);

/** It has a follower, or may have handed its clients over. Metadata says more than that. */
void kafka_note_sign_of_other_brokers(const kafka_broker *endpoint);

/** Applies a response that may list the brokers of the endpoint's cluster. */
void kafka_note_listed_brokers(const kafka_broker *endpoint, const kafka_message_summary *response);

/** Has the endpoint itself shown in one of these ways that there are other brokers? */
bool kafka_has_shown_other_brokers(const kafka_broker *endpoint);

/** Does the capture show no other broker that could take over from this one? It may still have some out of view. */
bool kafka_is_only_known_broker(const kafka_broker *endpoint);

#endif
