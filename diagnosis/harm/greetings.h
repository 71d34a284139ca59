/* greetings.h
 * Clients that send ApiVersions, and never get any further
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_GREETINGS_H
#define KAFKA_DIAGNOSIS_HARM_GREETINGS_H

#include "diagnosis/core/analyzer.h"

/**
 * Looks for an ApiVersions request or its answer in the bytes of a segment, because on a port such as 80 the dissector
 * never gets them. If it does get them, which `is_dissected` says, only an answer in HTTP is of interest here.
 */
void kafka_watch_greeting(packet_info *pinfo, const kafka_tcp_segment *segment, bool is_dissected);

#endif
