/* tap.h
 * Passes message summaries to Wireshark's taps "kafka" and "kafka_eo" (Export Objects)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_TAP_H
#define KAFKA_MESSAGE_TAP_H

#include "info_column.h"
#include "summary/message_summary.h"

/*
 * The data of both taps is a kafka_message_summary. SASL tokens without a Kafka header have none, nor has a request
 * that the capture cuts within its header.
 */

/** Does anybody listen? */
bool kafka_is_tapped(void);

/** Passes a copy of the summary to those who listen. */
void kafka_tap(packet_info *pinfo, const kafka_message_summary *message);

/**
 * The listener of -z kafka,list, kafka,bytes or kafka,layouts, or NULL. On the first pass, it gets every message, also
 * those that the taps lack. It may pass `info` and `r` to kafka_info_text(). `title` says what the message is if its
 * API does not; it may be NULL.
 */
typedef void kafka_message_listener(const kafka_message_summary *message, kafka_info *info, const kafka_reader *r,
                                    const char *title);
extern kafka_message_listener *kafka_list_message;

/** Registers the tap. */
void kafka_register_tap(void);

#endif
