/* message_lines.h
 * tshark -z kafka,messages: a JSON line for each message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_MESSAGE_LINES_H
#define KAFKA_STATISTICS_MESSAGE_LINES_H

#include "summary/message_summary.h"

/** Appends the members that say what a message is, from `direction` on, each after a comma. */
void kafka_add_message_kind(wmem_strbuf_t *line, const kafka_message_summary *message);

#endif
