/* tap.h
 * Passes message summaries to Wireshark's taps "kafka" and "kafka_eo" (Export Objects)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_TAP_H
#define KAFKA_MESSAGE_TAP_H

#include "summary/message_summary.h"

/*
 * The data of both taps is a kafka_message_summary. SASL tokens without a Kafka header have none, nor has a request
 * that the capture cuts within its header.
 */

/** Does anybody listen? */
bool kafka_is_tapped(void);

/** Passes a copy of the summary to those who listen. */
void kafka_tap(packet_info *pinfo, const kafka_message_summary *message);

/** Registers the tap. */
void kafka_register_tap(void);

#endif
