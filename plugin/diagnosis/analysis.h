/* analysis.h
 * Updates the cluster model and passes events to the analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_ANALYSIS_H
#define KAFKA_DIAGNOSIS_ANALYSIS_H

#include "diagnosis/core/analyzer.h"
#include "diagnosis/output/annotations.h"
#include "observer/demand.h"
#include "wireshark/compat.h"

/** The preference: do the analyzers of causes run? Harm and the faults of the capture are found without them. */
extern kafka_pref_bool kafka_finds_causes;

/** Registers analyzers and their causes. Called once; the array is kept. */
void kafka_register_analysis(const kafka_analyzer *const *all, unsigned count);

/** Sets `listener` in the entries of `listeners` for the roles that the model and the analyzers need from an API. */
void kafka_mark_analyzed_roles(int16_t api_key, uint16_t *listeners, uint16_t listener);

/** First pass only. If the analysis is not active, this updates only what statistics need. */
void kafka_analyze_message(packet_info *pinfo, const kafka_message_summary *message, bool is_tapped);

/** First pass only, for each TCP segment of a connection that has not ended, after the messages that end in it. */
void kafka_analyze_segment(packet_info *pinfo, kafka_direction *direction, const kafka_tcp_segment *segment);

/** First pass only, for each frame that belongs to no connection. */
void kafka_analyze_frame(packet_info *pinfo);

/** The connection has ended: lets the analyzers judge it, and frees their state. Further calls only do the latter. */
void kafka_conclude_connection(kafka_connection *connection);

/** The connection is retired: its faults are final. */
void kafka_retire_connection(kafka_connection *connection);

/** Frees the analysis' state of a connection without judging it. */
void kafka_forget_connection(kafka_connection *connection);

/**
 * The capture has ended, or has been filtered while it is live: Wireshark signals both alike. Further calls do nothing
 * until there are more frames, which take back all that this has concluded.
 */
void kafka_end_analysis(void);

/** The same while more frames may follow in a single pass. */
void kafka_try_end_of_analysis(void);

#endif
