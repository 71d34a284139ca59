/* analysis.h
 * Updates the cluster model and passes events to the analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_ANALYSIS_ANALYSIS_H
#define KAFKA_ANALYSIS_ANALYSIS_H

#include "analyzer.h"
#include "annotations.h"
#include "demand.h"

/** Registers analyzers and their causes. Called once; the array is kept. */
void kafka_register_analysis(const kafka_analyzer *const *all, unsigned count);

/** Sets `listener` in the entries of `listeners` for the roles that the model and the analyzers need from an API. */
void kafka_mark_analyzed_roles(int16_t api_key, uint16_t *listeners, uint16_t listener);

/** First pass only. If the analysis is not active, this updates only what statistics need: brokers and groups. */
void kafka_analyze_message(packet_info *pinfo, const kafka_message_summary *message);

/** First pass only, for each TCP segment of the capture, after the messages that end in it. */
void kafka_analyze_segment(packet_info *pinfo, const kafka_tcp_segment *segment);

/**
 * The capture has ended, or has been filtered while it is live: Wireshark signals both alike. Further calls do nothing
 * until there are more segments.
 */
void kafka_end_analysis(void);

#endif
