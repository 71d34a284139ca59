/* request_response.h
 * Links between a request and its response
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_REQUEST_RESPONSE_H
#define KAFKA_MESSAGE_REQUEST_RESPONSE_H

#include "summary/message_summary.h"

extern int hf_kafka_request_frame;
extern int hf_kafka_response_frame;
extern int hf_kafka_no_response;

/** Adds a generated item with the frame of the request or response; nothing if `frame` is 0. `tree` may be NULL. */
void kafka_show_frame_link(proto_tree *tree, tvbuff_t *tvb, int hf, uint32_t frame);

/** Adds a generated item with the response time. `tree` may be NULL. */
void kafka_show_time(proto_tree *tree, tvbuff_t *tvb, const packet_info *pinfo, const kafka_exchange *exchange);

/** Registers these fields. */
void kafka_register_request_response(void);

/** Adds the parts of the time to a response; hidden, if all of it was the broker's. `tree` may be NULL. */
void kafka_show_time_parts(proto_tree *tree, tvbuff_t *tvb, const kafka_message_summary *message);

#endif
