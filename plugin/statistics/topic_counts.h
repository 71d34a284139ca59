/* topic_counts.h
 * The node "Topics" of kafka,tree: records and bytes, producers and consumers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_TOPIC_COUNTS_H
#define KAFKA_STATISTICS_TOPIC_COUNTS_H

#include <epan/stats_tree.h>

#include "summary/message_summary.h"

/** Counts the topics of a message below the node `topics`. Returns how many of them had no row before. */
unsigned kafka_count_topics(stats_tree *tree, int topics, packet_info *pinfo, const kafka_message_summary *message);

#endif
