/* connection_table.h
 * Where connections begin and end, and which one a packet belongs to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_CONNECTION_TABLE_H
#define KAFKA_CONVERSATION_CONNECTION_TABLE_H

#include "connection.h"

/*
 * A connection begins with the first packet of its addresses and ports, or with one that cannot belong to the previous
 * connection with them. It is retired a minute after it has ended, when no more late segments are expected, or after a
 * day without a packet. A retired connection keeps only what later passes need; in a single pass it is freed.
 *
 * A redirected connection (redirect.h) has the broker's address, and the tcp.stream of its requests. Its member
 * `redirect` is a placeholder in the table for the second pair of endpoints, whose directions have the proxy's address.
 * The placeholder's `is_dissected` says that TCP passes both streams to the right dissector.
 */

/** The direction of a packet; NULL if the packet has no connection yet. */
kafka_direction *kafka_find_direction(packet_info *pinfo);

/** The same for the postdissector, which has the segment. If `may_begin`, a connection begins where there is none. */
kafka_direction *kafka_direction_of_segment(packet_info *pinfo, const kafka_tcp_segment *segment, bool may_begin);

/** The same for a packet that has reached Kafka's dissector. Never NULL. */
kafka_direction *kafka_direction_of(packet_info *pinfo);

typedef bool (*kafka_segment_test)(const kafka_direction *direction, const kafka_tcp_segment *segment);

/** The same for a segment that continues a connection and passes `test`. NULL for any other, which is not applied. */
kafka_direction *kafka_continue_connection(packet_info *pinfo, tvbuff_t *frame, const kafka_tcp_segment *segment,
                                           kafka_segment_test test);

/** Like kafka_find_tcp_segment(), without a second search if the packet has been applied to its connection. */
tvbuff_t *kafka_segment_of(const packet_info *pinfo, kafka_tcp_segment *segment);

/** How many bytes of the current frame's segment follow all earlier ones of its direction. */
uint32_t kafka_new_bytes(void);

/** The connection with this ID; NULL if it is retired. */
kafka_connection *kafka_connection_with_id(uint64_t id);

/** The connections that are not retired, in the order of their IDs. To be freed with g_ptr_array_unref(). */
GPtrArray *kafka_list_connections(void);

/** The tcp.stream with the other direction of a redirected connection; `stream` itself for any other. */
uint32_t kafka_paired_stream(uint32_t stream);

/** Use kafka_has_connections(). */
extern uint64_t kafka_last_connection_id;

/** Has any connection begun? Every frame asks this several times. */
static inline bool
kafka_has_connections(void)
{
    return kafka_last_connection_id > 0;
}

/** To be called when a connection has ended. */
void kafka_end_connection(kafka_connection *connection);

/** What other layers do for a connection. */
typedef struct {
    bool (*is_busy)(const kafka_connection *connection); /* it holds bytes that were not shown, so it has to stay */
    void (*on_replaced)(kafka_connection *connection);   /* another one has its ports, although it was not closed */
    void (*on_retired)(kafka_connection *connection);
    void (*on_freed)(kafka_connection *connection); /* also for all others when the capture is closed */
} kafka_connection_hooks;

/** Called once; `all` is kept. */
void kafka_register_connections(const kafka_connection_hooks *all);

/** First pass: begins a frame, unless that was done. Frees what has ended since the previous frame. */
void kafka_begin_frame(const packet_info *pinfo);

/** Frees all connections when a capture is closed. */
void kafka_forget_connections(void);

#endif
