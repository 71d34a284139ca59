/* faulty_requests.c
 * The requests whose violation of the protocol can explain why they get no response
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "faulty_requests.h"

#include "diagnosis/rules/violations.h"

const char kafka_after_violation[] = "after a violation";

/* By connection and way of breaking a rule: the number of the first request that does so. */
static kafka_table first_requests = KAFKA_TABLE_OF(uint64_t, "faulty requests", .has_owners = true);

bool
kafka_may_choke_on(const kafka_connection *connection, const kafka_request *request)
{
    const uint64_t *number = kafka_first_owned(&first_requests, &connection->owner);

    while (number && *number != request->exchange->number)
        number = kafka_next_owned(number);
    return number != nullptr;
}

static void
on_violation(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;

    if (!message->is_request || !message->exchange || message->exchange->no_response)
        return;
    for (const kafka_violation *violation = message->violations; violation; violation = violation->next) {
        kafka_key key = { &event->connection->owner, violation->format, violation->rule };
        if (kafka_rules[violation->rule].reaction != KAFKA_TOLERATES && kafka_table_add(&first_requests, key))
            *(uint64_t *)kafka_table_get(&first_requests, key) = message->exchange->number;
    }
}

const kafka_analyzer kafka_faulty_requests_analyzer = { .on_violation = on_violation };
