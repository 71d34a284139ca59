/* connecting.h
 * Connections that never get as far as a response
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_CONNECTING_H
#define KAFKA_DIAGNOSIS_HARM_CONNECTING_H

#include "diagnosis/model/liveness.h"
#include "diagnosis/core/episodes.h"

/** Does the capture show no other broker that could take over from this one? It may still have some out of view. */
bool kafka_is_only_known_broker(const kafka_broker *endpoint);

/**
 * A SYN has no client ID. If an episode consists of failed SYNs, this adds the kafka_client of its host that lost their
 * connections to the endpoint when it began.
 */
void kafka_add_cut_off_clients(const kafka_episode *episode, GPtrArray *clients);

/** The address of the same name in the other IP version, if it has served a connection after this frame; or zero. */
kafka_sighting kafka_fallback_from(const kafka_broker *endpoint, uint32_t frame);

#endif
