/* totals.c
 * What the connections of the capture add up to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "totals.h"

static kafka_table totals = KAFKA_TABLE_OF(kafka_totals, "captures", .lifetime = KAFKA_LASTING);
static kafka_table endpoints = KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING);

void
kafka_add_to_totals(const kafka_connection *connection)
{
    kafka_totals *all = kafka_table_get(&totals, (kafka_key){ 0 });

    all->connections++;
    all->messages += connection->messages;
    all->endpoints += kafka_table_add(&endpoints, (kafka_key){ .first = connection->broker });
}

kafka_totals
kafka_capture_totals(void)
{
    return *(const kafka_totals *)kafka_table_get(&totals, (kafka_key){ 0 });
}
