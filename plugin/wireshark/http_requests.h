/* http_requests.h
 * The host and the URI of the last request on an HTTP connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_HTTP_REQUESTS_H
#define KAFKA_WIRESHARK_HTTP_REQUESTS_H

#include <epan/packet.h>

#include <epan/conversation.h>
#include <epan/dissectors/packet-http.h>

/** The texts are in file scope, and may be NULL. One request always has its URI at the same address. */
typedef struct {
    const char *host;
    const char *uri;
} kafka_http_target;

/** What HTTP's dissector knows of a conversation. Both may be NULL, and the result always is without the internals. */
const http_conv_t *kafka_http_of(const conversation_t *conversation);

/** Has the HTTP dissector found the first line of a request or a response in the conversation? */
bool kafka_has_http_message(const conversation_t *conversation);

/** For the first pass. The members are NULL if `http` is, or if the request was not captured. */
kafka_http_target kafka_last_http_target(const http_conv_t *http);

/**
 * To be called at the end of each TCP frame of the first pass that may be HTTP. Wireshark 4.0 overwrites a connection's
 * target whenever any of its requests is visited, which in a live capture may happen before the response arrives.
 */
void kafka_keep_http_target(packet_info *pinfo);

#endif
