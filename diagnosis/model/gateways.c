/* gateways.c
 * On which side of a gateway a request has waited
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "gateways.h"

#include <stdio.h>

#include "conversation/connection_table.h"
#include "legs/evidence.h"
#include "legs/forwarding.h"

/* The gateway's own connection is open and could take the request, but has carried nothing since it arrived. */
static bool
has_forwarded_nothing(const kafka_connection *second, const kafka_exchange *exchange)
{
    const kafka_direction *requests = second->from_client;

    return second->closed_by == KAFKA_NOBODY && requests->path.window_closed.frame == 0 &&
           kafka_bytes_in_flight(requests) == 0 &&
           MAX(requests->last_data.frame, requests->last_unseen) < exchange->request_frame;
}

static kafka_wait_site
site_without_twin(const kafka_connection *connection, const kafka_exchange *exchange, int64_t waited)
{
    const kafka_broker *endpoint = kafka_broker_of(connection);

    if (!endpoint->is_gateway)
        return (kafka_wait_site){ .place = KAFKA_WITHOUT_GATEWAY };

    const kafka_connection *second = kafka_second_leg_of(connection);
    kafka_wait_site site = { .place = KAFKA_AT_OR_BEHIND_GATEWAY, .gateway = endpoint->label };
    if (second && has_forwarded_nothing(second, exchange)) {
        site.place = KAFKA_AT_GATEWAY;
        site.times[KAFKA_AT_GATEWAY] = waited;
        site.broker = kafka_broker_of(second);
    }
    return site;
}

/* Without a response on the second leg, the broker still owes it, unless the capture may have lost it. */
static bool
may_lack_response(const kafka_twins *last, const kafka_exchange *exchange)
{
    if (last->second.response_frame != 0)
        return false;

    const kafka_connection *second = kafka_connection_with_id(last->second_id);
    if (second && second->last_gap > last->second.request_frame)
        return true;
    return exchange->response_frame != 0;
}

kafka_wait_site
kafka_site_of_wait(const kafka_connection *connection, const kafka_exchange *exchange, int64_t from, int64_t until,
                   int64_t excused)
{
    kafka_passage passage = kafka_passage_of(exchange, true);

    if (!passage.gateway)
        return site_without_twin(connection, exchange, until - from);

    const kafka_twins *last = passage.last;
    if (may_lack_response(last, exchange))
        return (kafka_wait_site){ .place = KAFKA_AT_OR_BEHIND_GATEWAY, .gateway = passage.gateway };

    kafka_shares shares = kafka_divide_time(&passage, from, until);
    kafka_wait_site site = {
        .times = { [KAFKA_AT_GATEWAY] = shares.at_gateway,
                   [KAFKA_BEHIND_GATEWAY] = shares.at_broker,
                   [KAFKA_BETWEEN_THEM] = shares.between,
                   [KAFKA_BEFORE_GATEWAY] = shares.at_client },
        .gateway = passage.gateway,
        .broker = last->server,
        .forwarded = last->second,
    };

    site.place = shares.between > shares.at_gateway ? KAFKA_BETWEEN_THEM : KAFKA_AT_GATEWAY;
    if (shares.at_client > site.times[site.place])
        site.place = KAFKA_BEFORE_GATEWAY;
    if (site.times[KAFKA_BEHIND_GATEWAY] - excused >= site.times[site.place])
        site.place = KAFKA_BEHIND_GATEWAY;
    return site;
}

kafka_label
kafka_name_site(const kafka_wait_site *site, const kafka_broker *endpoint)
{
    kafka_label label = { "Broker " };

    if (kafka_ends_at_gateway(site))
        snprintf(label.text, sizeof label.text, "Gateway %s", site->gateway);
    else if (site->broker && site->broker != endpoint)
        snprintf(label.text, sizeof label.text, "Broker %s behind the gateway %s", site->broker->label, site->gateway);
    else if (endpoint->is_gateway)
        snprintf(label.text, sizeof label.text, "Gateway %s", endpoint->label);
    else
        g_strlcat(label.text, kafka_broker_label(endpoint).text, sizeof label.text);
    return label;
}

kafka_label
kafka_describe_forwarding(const kafka_wait_site *site)
{
    kafka_label label = {};
    kafka_twin forwarded = site->forwarded;

    if (site->place == KAFKA_WITHOUT_GATEWAY)
        return label;
    if (!site->broker)
        g_strlcpy(label.text,
                  " The capture does not show whether the gateway or a broker behind it has held the request.",
                  sizeof label.text);
    else if (forwarded.request_frame == 0)
        snprintf(label.text, sizeof label.text,
                 " Since the request, the gateway has sent nothing on its connection to broker %s.",
                 site->broker->label);
    else if (forwarded.response_frame == 0)
        snprintf(label.text, sizeof label.text, " The gateway forwards the request to broker %s in frame %u.",
                 site->broker->label, forwarded.request_frame);
    else
        snprintf(label.text, sizeof label.text,
                 " The gateway forwards the request in frame %u, and broker %s answers it in frame %u.",
                 forwarded.request_frame, site->broker->label, forwarded.response_frame);
    return label;
}
