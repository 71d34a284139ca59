/* foreign_tls.h
 * TLS on a connection that Kafka's dissector does not have
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_FOREIGN_TLS_H
#define KAFKA_STREAM_FOREIGN_TLS_H

#include "opening/record.h"

/** Has the frame shown that its connection is TLS, or may it have decrypted bytes, which are a second data source? */
static inline bool
kafka_has_tls_to_watch(const packet_info *pinfo, const kafka_opening *opening)
{
    return opening->state == KAFKA_OPENING_TLS && (opening->is_newly_tls || (pinfo->data_src && pinfo->data_src->next));
}

/**
 * First pass: receives each segment for which kafka_has_tls_to_watch() is true. If the port's owner has kept the
 * ClientHello from Wireshark's TLS dissector, this gives it the connection. If that dissector has passed on decrypted
 * bytes, this records that they have not gone to Kafka's. `is_dissected` says that Kafka's dissector has had bytes of
 * the connection.
 */
void kafka_watch_foreign_tls(packet_info *pinfo, tvbuff_t *frame, const kafka_tcp_segment *segment,
                             kafka_opening *opening, bool is_dissected);

/** Called once, when plugins hand off. */
void kafka_handoff_foreign_tls(void);

#endif
