/* broker_ports.c
 * Which ports may be those of brokers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "broker_ports.h"

#include "cluster/brokers.h"
#include "wireshark/builtin.h"
#include "wireshark/tcp_state.h"

#define FIRST_USER_PORT 1024 /* RFC 6335, 6 */

static bool
is_assigned_in(const char *table, uint32_t port)
{
    dissector_handle_t handle = dissector_get_uint_handle(find_dissector_table(table), port);

    return handle && dissector_handle_get_protocol_index(handle) == proto_kafkashark;
}

/* Higher ports of the first pattern are also the ephemeral ones of clients. The others are those of Amazon MSK. */
static bool
is_customary(uint32_t port)
{
    return (port < 30000 && port % 10000 >= 9092 && port % 10000 <= 9099) ||
           (port % 2 == 0 && ((port >= 9194 && port <= 9198) || (port >= 20092 && port <= 20098)));
}

/* With Decode As, or in a protocol's preferences. TLS may carry Kafka. */
static bool
is_assigned_to_other(uint32_t port)
{
    dissector_handle_t handle = dissector_get_uint_handle(find_dissector_table("tcp.port"), port);

    return handle && handle != find_dissector("tls");
}

bool
kafka_may_be_broker(uint32_t port)
{
    return kafka_is_broker_port((uint16_t)port) || (is_customary(port) && !is_assigned_to_other(port)) ||
           is_assigned_in("tcp.port", port) || is_assigned_in("tls.port", port);
}

/* Some ports that Wireshark knows are also ephemeral ones. Like TCP's dissector, this prefers the lower port. */
static bool
is_other_service(uint32_t port, uint32_t usual_port)
{
    return port < FIRST_USER_PORT ||
           (port < usual_port && dissector_get_uint_handle(find_dissector_table("tcp.port"), port));
}

bool
kafka_find_broker_end(packet_info *pinfo, bool *is_destination)
{
    bool may_be_destination = kafka_may_be_broker(pinfo->destport), may_be_source = kafka_may_be_broker(pinfo->srcport);

    if (!may_be_destination && !may_be_source)
        return false;

    uint32_t server = kafka_tcp_conversation_of(pinfo).syn_port;
    if (server != 0) {
        *is_destination = server == pinfo->destport;
        return *is_destination ? may_be_destination : may_be_source;
    }
    *is_destination = may_be_destination;
    if (may_be_destination && may_be_source)
        return true;
    return may_be_destination ? !is_other_service(pinfo->srcport, pinfo->destport)
                              : !is_other_service(pinfo->destport, pinfo->srcport);
}
