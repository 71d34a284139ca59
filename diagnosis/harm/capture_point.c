/* capture_point.c
 * Where the capture was taken: at a broker, or where it shows a client at several brokers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

/* The two hosts of the first connection. One that a later connection lacks becomes NULL. */
typedef struct {
    const char *hosts[2];
    bool is_broker[2];
} common_hosts;

/* The brokers at which the capture shows a client. */
typedef struct {
    const kafka_broker *first;
    bool has_several;
} client_view;

static kafka_table captures = KAFKA_TABLE_OF(common_hosts, "captures", .lifetime = KAFKA_LASTING);
static kafka_table views = KAFKA_TABLE_OF(client_view, "clients", .lifetime = KAFKA_LASTING);

bool
kafka_is_captured_at_broker(void)
{
    const common_hosts *common = kafka_table_first(&captures);

    if (!common || (common->hosts[0] && common->hosts[1] && common->hosts[0] != common->hosts[1]))
        return false;
    return (common->hosts[0] && common->is_broker[0]) || (common->hosts[1] && common->is_broker[1]);
}

bool
kafka_is_seen_at_several_brokers(const kafka_client *client)
{
    const client_view *view = kafka_table_find(&views, (kafka_key){ .first = client });

    return view && view->has_several;
}

static void
note_broker_of_client(const kafka_connection *connection)
{
    client_view *view = kafka_table_get(&views, (kafka_key){ .first = connection->client });

    if (!view->first)
        view->first = connection->broker;
    view->has_several |= view->first != connection->broker;
}

static void
on_request(const kafka_event *event)
{
    if (event->connection->requests != 1)
        return;
    note_broker_of_client(event->connection);

    const char *client = event->connection->host, *broker = event->connection->broker->host;
    common_hosts *common = kafka_table_first(&captures);
    if (!common) {
        common = kafka_table_get(&captures, (kafka_key){ 0 });
        *common = (common_hosts){ .hosts = { client, broker } };
    }
    for (unsigned i = 0; i < array_length(common->hosts); i++) {
        common->is_broker[i] |= common->hosts[i] == broker;
        if (common->hosts[i] != client && common->hosts[i] != broker)
            common->hosts[i] = NULL;
    }
}

const kafka_analyzer kafka_capture_point_analyzer = { .on_request = on_request };
