/* routine_errors.c
 * Which errors the commands treat as normal steps of the protocol
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "routine_errors.h"

#include "cluster/error_codes.h"
#include "message/context.h"

/* A client that is newer than its broker learns so from an error, and then asks in an older version (KIP-511). */
bool
kafka_is_routine_error(const kafka_message_summary *response, int16_t code)
{
    if (response->is_legacy || !response->api || !response->exchange || response->as_read || response->is_refused)
        return false;
    return kafka_expert_of_error_in(response->exchange, code) == KAFKA_ROUTINE_ERROR ||
           (code == KAFKA_CODE_UNSUPPORTED_VERSION && response->is_in_fallback);
}
