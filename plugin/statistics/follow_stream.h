/* follow_stream.h
 * Follow Kafka Stream: the messages of a connection as indented JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_FOLLOW_STREAM_H
#define KAFKA_STATISTICS_FOLLOW_STREAM_H

/** Registers the follower, which is also tshark's -z follow,kafka. */
void kafka_register_follow_stream(void);

#endif
