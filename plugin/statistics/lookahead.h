/* lookahead.h
 * What a single pass knows of later frames, because an earlier run has read ahead
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_LOOKAHEAD_H
#define KAFKA_STATISTICS_LOOKAHEAD_H

#include "summary/message_summary.h"

/** Is the current message a copy after NAT or a proxy, even if only later frames prove that? */
bool kafka_is_second_leg_in_hindsight(const kafka_message_summary *message);

#endif
