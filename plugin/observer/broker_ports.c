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

/* The dissector for a port, or NULL. Most frames ask for four, so the tables are looked up only once. */
static dissector_handle_t
dissector_at(uint32_t port, bool is_in_tls)
{
    static dissector_table_t in_tcp, in_tls;

    if (!in_tcp) {
        in_tcp = find_dissector_table("tcp.port");
        in_tls = find_dissector_table("tls.port");
    }
    return dissector_get_uint_handle(is_in_tls ? in_tls : in_tcp, port);
}

static bool
is_ours(dissector_handle_t handle)
{
    return handle && dissector_handle_get_protocol_index(handle) == proto_kafkashark;
}

/* Higher ports of the first pattern are also the ephemeral ones of clients. The others are those of Amazon MSK. */
static bool
is_customary(uint32_t port)
{
    return (port < 30000 && port % 10000 >= 9092 && port % 10000 <= 9099) ||
           (port % 2 == 0 && ((port >= 9194 && port <= 9198) || (port >= 20092 && port <= 20098)));
}

/* Decode As, or another protocol's preferences, may have taken a customary port. TLS may carry Kafka. */
bool
kafka_may_be_broker(uint32_t port)
{
    dissector_handle_t handle = dissector_at(port, false);

    return is_ours(handle) || (is_customary(port) && (!handle || handle == find_dissector("tls"))) ||
           kafka_is_broker_port((uint16_t)port) || is_ours(dissector_at(port, true));
}

/* Some ports that Wireshark knows are also ephemeral ones. Like TCP's dissector, this prefers the lower port. */
static bool
is_other_service(uint32_t port, uint32_t usual_port)
{
    return port < FIRST_USER_PORT || (port < usual_port && dissector_at(port, false));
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
