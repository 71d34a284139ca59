/* bootstrap.h
 * The requests that do not depend on the application or the broker
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_BOOTSTRAP_H
#define KAFKA_CONVERSATION_BOOTSTRAP_H

#include "messages.h"

/** Is it a request that clients send on their own, to any broker? */
static inline bool
kafka_is_bootstrap_api(int16_t api)
{
    return api == KAFKA_API_API_VERSIONS || api == KAFKA_API_METADATA || api == KAFKA_API_SASL_HANDSHAKE ||
           api == KAFKA_API_SASL_AUTHENTICATE || api == KAFKA_API_FIND_COORDINATOR ||
           api == KAFKA_API_INIT_PRODUCER_ID || api == KAFKA_API_GET_TELEMETRY_SUBSCRIPTIONS ||
           api == KAFKA_API_PUSH_TELEMETRY;
}

#endif
