/* message_lines.h
 * tshark -z kafka,messages: a JSON line for each message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_MESSAGE_LINES_H
#define KAFKA_STATISTICS_MESSAGE_LINES_H

#include "message/message_json.h"

/** Adds the member `time`. */
void kafka_add_json_time(wmem_strbuf_t *line, const nstime_t *when);

/** Adds a duration that is given in nanoseconds. A negative one becomes 0. */
void kafka_add_milliseconds(wmem_strbuf_t *line, const char *name, int64_t duration);

/** Adds the members `time` and `frame`, which are those of the message's last segment. */
void kafka_add_time_and_frame(wmem_strbuf_t *line, const packet_info *pinfo, const kafka_message_summary *message);

/** Adds the member `broker`: an address with its port. */
void kafka_add_broker(wmem_strbuf_t *line, const address *host, uint32_t port);

/** Adds that member for the server of a connection, or for the target of its tunnel. */
void kafka_add_broker_of(wmem_strbuf_t *line, const kafka_connection *connection);

/** Adds the members about the connection, from `stream` to `broker`. `exchange` may be NULL. */
void kafka_add_connection(wmem_strbuf_t *line, const kafka_connection *connection, const kafka_exchange *exchange);

/** Adds the members `api`, `api_key` and `api_version`. Both pointers may be NULL. */
void kafka_add_api(wmem_strbuf_t *line, const kafka_api *api, const kafka_exchange *exchange, bool is_legacy);

/** Adds the member `assumed_version` if the request, or the response, has one. Both pointers may be NULL. */
void kafka_add_assumed_version(wmem_strbuf_t *line, const kafka_api *api, const kafka_exchange *exchange,
                               bool is_request);

/** Adds those of `response_ms`, `send_ms`, `receive_ms` and `retransmit_ms` that apply. */
void kafka_add_times(wmem_strbuf_t *line, const packet_info *pinfo, const kafka_message_summary *message);

/** Prints and consumes an open line from `pool`, and then the members of an object. `marks` may be NULL. */
void kafka_print_members(wmem_strbuf_t *line, wmem_allocator_t *pool, const char *object, wmem_array_t *marks);

/** Adds the members that say what a message is, from `direction` on. */
void kafka_add_message_kind(wmem_strbuf_t *line, const kafka_message_summary *message);

/** Prints a line of kafka,messages, without the brace that ends it. */
void kafka_begin_message_line(const packet_info *pinfo, const kafka_message_json *message, bool is_marked);

#endif
