/* view.c
 * What the place of the capture can show: silence is evidence only where the traffic would be seen
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "view.h"

#include "diagnosis/model/traits.h"
#include "other_brokers.h"
#include "pending.h"

#define MAX_NOTICE (5 * KAFKA_SECOND) /* A client may still use a broker for this long after it was sent elsewhere. */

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

/* The last times at which one activity of a client had a reason to leave the view. They are zero if it had none. */
typedef struct {
    int64_t closed;
    int64_t restarted; /* A broker has closed the connection while it was handing over its partitions. */
    int64_t unreadable;
} departures;

static kafka_table captures = KAFKA_TABLE_OF(common_hosts, "captures", .lifetime = KAFKA_LASTING);
static kafka_table views = KAFKA_TABLE_OF(client_view, "clients", .lifetime = KAFKA_LASTING);
static kafka_table all_departures = KAFKA_TABLE_OF(departures, "clients", .lifetime = KAFKA_LASTING);

/* -------------------------------------------------------------------------------------- where the capture was taken */

/*
 * True if exactly one host takes part in all Kafka connections so far, and that host is a broker. The capture then
 * shows all clients of that broker, but none of their traffic with other brokers.
 */
static bool
is_captured_at_broker(void)
{
    const common_hosts *common = kafka_table_first(&captures);

    if (!common)
        return false;
    if (common->hosts[0] && common->hosts[1] && common->hosts[0] != common->hosts[1]) /* It may be at either host. */
        return false;
    return (common->hosts[0] && common->is_broker[0]) || (common->hosts[1] && common->is_broker[1]);
}

/* The client's host takes part in all connections, which go to several hosts. */
static bool
is_captured_at_client(const kafka_client *client)
{
    const common_hosts *common = kafka_table_first(&captures);

    return common && common->hosts[0] == client->host && !common->is_broker[0] && !common->hosts[1];
}

static bool
is_seen_at_several_brokers(const kafka_client *client)
{
    const client_view *view = kafka_table_find(&views, (kafka_key){ .first = client });

    return view && view->has_several;
}

static bool
may_have_other_brokers(const kafka_broker *broker)
{
    return !kafka_is_only_known_broker(broker) || (is_captured_at_broker() && !kafka_is_only_broker(broker));
}

bool
kafka_would_show_all_clients(void)
{
    return is_captured_at_broker();
}

/* A capture on loopback is at the client too. */
bool
kafka_would_show_node(const kafka_connection *connection, int32_t node_id)
{
    const kafka_node *own = kafka_node_of(connection);

    if (!is_captured_at_broker() || connection->host == connection->broker->host)
        return true;
    return own ? own->id == node_id : kafka_is_only_broker(kafka_broker_of(connection));
}

static void
note_broker_of_client(const kafka_connection *connection)
{
    client_view *view = kafka_table_get(&views, (kafka_key){ .first = connection->client });

    if (!view->first)
        view->first = connection->broker;
    if (view->first != connection->broker)
        view->has_several = true;
}

/* A switch floods the packets for a host that has vanished. So any capture may have such requests of other hosts. */
static void
note_connection(const kafka_event *event)
{
    bool *is_noted = event->state;

    if (*is_noted || event->connection->requests == 0 || event->connection->from_broker->segments == 0)
        return;
    *is_noted = true;
    note_broker_of_client(event->connection);

    const char *client = event->connection->host, *broker = event->connection->broker->host;
    common_hosts *common = kafka_table_first(&captures);
    if (!common) {
        common = kafka_table_get(&captures, (kafka_key){ 0 });
        *common = (common_hosts){ .hosts = { client, broker } };
    }
    for (unsigned i = 0; i < array_length(common->hosts); i++) {
        if (common->hosts[i] == broker)
            common->is_broker[i] = true;
        if (common->hosts[i] != client && common->hosts[i] != broker)
            common->hosts[i] = NULL;
    }
}

const kafka_analyzer kafka_view_analyzer = {
    .state_size = sizeof(bool),
    .on_request = note_connection,
    .on_response = note_connection,
    .on_end = note_connection,
};

/* ------------------------------------------------------------------------------------------------------- departures */

void
kafka_note_departure(const kafka_connection *connection, kafka_activity activity, kafka_departure reason, int64_t when)
{
    departures *known = kafka_table_get(&all_departures, (kafka_key){ connection->client, NULL, activity });

    if (reason == KAFKA_UNREADABLE)
        known->unreadable = MAX(known->unreadable, when);
    else
        known->closed = MAX(known->closed, when);
    if (reason == KAFKA_CLOSED_BY_BROKER && kafka_was_handing_over(kafka_broker_of(connection), when))
        known->restarted = MAX(known->restarted, when);
}

static departures
departures_of(const kafka_client *client, kafka_activity activity)
{
    const departures *known = kafka_table_find(&all_departures, (kafka_key){ client, NULL, activity });

    return known ? *known : (departures){ 0 };
}

bool
kafka_may_be_out_of_view(const kafka_client *client, const kafka_broker *broker, kafka_activity activity, int64_t last)
{
    bool has_several_brokers = is_seen_at_several_brokers(client);

    if (last == KAFKA_NOT_SEEN)
        return !has_several_brokers && !is_captured_at_client(client) && may_have_other_brokers(broker);

    departures known = departures_of(client, activity);
    bool has_gone_on = has_several_brokers && kafka_progress_of(client)->last_success[activity] > known.closed;
    int64_t sent_away = MAX(kafka_open_referral(client, activity), has_gone_on ? 0 : known.closed);
    if (known.unreadable > last - MAX_NOTICE)
        return true;
    return sent_away > last - MAX_NOTICE && may_have_other_brokers(broker);
}

bool
kafka_has_left_for_restart(const kafka_client *client, kafka_activity activity, int64_t last)
{
    return departures_of(client, activity).restarted > last - MAX_NOTICE;
}
