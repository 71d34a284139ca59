/* copies.h
 * Lets a statistic count a message once, although the capture has it on both legs of a connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_COPIES_H
#define KAFKA_STATISTICS_COPIES_H

#include "summary/message_summary.h"

#define KAFKA_COPIES_TITLE "Copies after NAT or a proxy (not counted)"

/*
 * A second leg (legs/evidence.h) is left out if the statistic also receives the first one. A filter that selects only
 * the second leg therefore has it counted, whichever fields it uses. `statistic` is any address that identifies it.
 */

/** Is the message to be left out? To be called once for each message that the statistic receives. */
bool kafka_is_copy(const void *statistic, const kafka_message_summary *message);

/** Forgets what a statistic has received, when it begins anew. */
void kafka_reset_copies(const void *statistic);

#endif
