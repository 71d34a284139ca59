/* other_brokers.c
 * Whether the capture shows that a broker is not alone
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "other_brokers.h"

#include "diagnosis/model/liveness.h"

static kafka_table serving = KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING);
static kafka_table lone_brokers = KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING); /* is it alone? */

void
kafka_note_serving_endpoint(const kafka_broker *endpoint)
{
    kafka_table_add(&serving, (kafka_key){ .first = endpoint });
}

void
kafka_note_sign_of_other_brokers(const kafka_broker *endpoint)
{
    kafka_table_add(&lone_brokers, (kafka_key){ .first = endpoint });
}

void
kafka_note_listed_brokers(const kafka_broker *endpoint, const kafka_message_summary *response)
{
    bool has_several = response->brokers->next != NULL;

    if (has_several || !kafka_table_find(&lone_brokers, (kafka_key){ .first = endpoint }))
        *(bool *)kafka_table_get(&lone_brokers, (kafka_key){ .first = endpoint }) = !has_several;
}

bool
kafka_has_shown_other_brokers(const kafka_broker *endpoint)
{
    const bool *is_alone = kafka_table_find(&lone_brokers, (kafka_key){ .first = endpoint });

    return is_alone && !*is_alone;
}

/* Without Metadata, a broker that has followers or refers clients elsewhere is not alone. */
bool
kafka_is_only_known_broker(const kafka_broker *endpoint)
{
    const bool *is_alone = kafka_table_find(&lone_brokers, (kafka_key){ .first = endpoint });

    if (is_alone)
        return *is_alone;
    for (const bool *at = kafka_table_first(&serving); at; at = kafka_table_next(at)) {
        const kafka_broker *other = kafka_key_of(at)->first;
        if (other != endpoint && !(other->liveness && other->liveness->is_controller))
            return false;
    }
    return !endpoint->liveness || endpoint->liveness->referrals == 0;
}
