/* leaderless.h
 * The KRaft quorum stays without a leader. These are parts of the analyzer in elections.c
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAUSES_NODES_LEADERLESS_H
#define KAFKA_DIAGNOSIS_CAUSES_NODES_LEADERLESS_H

#include "diagnosis/core/analyzer.h"

extern kafka_cause kafka_controller_elections;

/** To be concluded when the capture ends. */
extern kafka_table kafka_leader_searches;

/** For each message of or about the quorum. True if it ends a time without a leader that has been reported. */
bool kafka_watch_leader(const kafka_event *event, const kafka_quorum *quorum);

/** For each BrokerHeartbeat message. Only the leader accepts that request. */
void kafka_watch_heartbeat(const kafka_event *event);

/** Have the nodes of a cluster looked for the leader of its quorum for long, and not found one yet? */
bool kafka_lacks_controller(const kafka_cluster *cluster);

/** For on_setback. */
void kafka_watch_controller_dials(const kafka_event *event);

#endif
