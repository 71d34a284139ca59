/* message_lines.h
 * tshark -z kafka,messages: a JSON line for each message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_MESSAGE_LINES_H
#define KAFKA_STATISTICS_MESSAGE_LINES_H

/** Registers the statistic. */
void kafka_register_message_lines(void);

#endif
