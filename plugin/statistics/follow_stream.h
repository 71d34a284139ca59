/* follow_stream.h
 * The text of Follow Kafka Stream
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_FOLLOW_STREAM_H
#define KAFKA_STATISTICS_FOLLOW_STREAM_H

#include "message/message_json.h"

/** A message as indented JSON that ends with a newline. The caller frees it. */
GString *kafka_followed_text(packet_info *pinfo, const kafka_message_json *message);

#endif
