/* broker_ports.c
 * Which ports may be those of brokers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "broker_ports.h"

#include "cluster/brokers.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/tcp_state.h"

#define FIRST_USER_PORT 1024 /* RFC 6335, 6 */

/* Amazon MSK's ports for multi-VPC private connectivity, which always have TLS */
#define FIRST_MSK_PORT 14001
#define LAST_MSK_PORT  14100

typedef enum {
    NOT_LOOKED_UP,
    FOR_KAFKA, /* it is assigned to Kafka, or customary and free */
    FOR_TLS,
    FOR_HTTP,
    FOR_OTHERS,
    UNASSIGNED
} port_use;

/* Wireshark dissects the capture again after a change of preferences or of Decode As. */
static uint8_t uses[UINT16_MAX + 1]; /* of port_use */
static bool has_uses;                /* Clearing the table would otherwise touch all its pages at each start. */

static bool
is_ours(dissector_handle_t handle)
{
    return handle && dissector_handle_get_protocol_index(handle) == proto_kafkashark;
}

/* Higher ports of the first pattern are also the ephemeral ones of clients. The others are those of Amazon MSK. */
static bool
is_customary(uint32_t port)
{
    bool is_like_9092 = port < 30000 && port % 10000 >= 9092 && port % 10000 <= 9099;
    bool is_of_msk = port % 2 == 0 && ((port >= 9194 && port <= 9198) || (port >= 20092 && port <= 20098));

    return is_like_9092 || is_of_msk;
}

/* Decode As, or another protocol's preferences, may have taken a customary port. TLS may carry Kafka. */
static port_use
look_up(uint32_t port)
{
    static dissector_table_t tcp_ports, tls_ports;

    if (!tcp_ports) {
        tcp_ports = find_dissector_table("tcp.port");
        tls_ports = find_dissector_table("tls.port");
    }

    dissector_handle_t in_tcp = dissector_get_uint_handle(tcp_ports, port);
    dissector_handle_t in_tls = dissector_get_uint_handle(tls_ports, port);

    if (is_ours(in_tcp) || is_ours(in_tls))
        return FOR_KAFKA;
    if (is_customary(port) && !in_tls && (!in_tcp || in_tcp == find_dissector("tls")))
        return FOR_KAFKA;
    if (!in_tcp)
        return UNASSIGNED;
    if (dissector_handle_get_protocol_index(in_tcp) == proto_get_id_by_filter_name("http"))
        return FOR_HTTP;
    return in_tcp == find_dissector("tls") ? FOR_TLS : FOR_OTHERS;
}

static port_use
use_of(uint32_t port)
{
    if (port >= array_length(uses))
        return UNASSIGNED;
    if (uses[port] == NOT_LOOKED_UP) {
        uses[port] = (uint8_t)look_up(port);
        has_uses = true;
    }
    return (port_use)uses[port];
}

bool
kafka_may_be_broker(uint32_t port)
{
    return use_of(port) == FOR_KAFKA || kafka_is_broker_port((uint16_t)port);
}

bool
kafka_may_be_tls_broker(uint32_t port)
{
    return kafka_may_be_broker(port) || (port >= FIRST_MSK_PORT && port <= LAST_MSK_PORT);
}

bool
kafka_is_foreign_port(uint32_t port)
{
    port_use use = use_of(port);

    return use == FOR_OTHERS || use == FOR_HTTP;
}

bool
kafka_is_http_port(uint32_t port)
{
    return use_of(port) == FOR_HTTP;
}

bool
kafka_is_tls_port(uint32_t port)
{
    return use_of(port) == FOR_TLS;
}

/*
 * Without a SYN: is `port` likelier to be the server's than `usual_port`, the other end, which a broker may have? Some
 * ports that Wireshark knows are also ephemeral ones. Like TCP's dissector, this prefers the lower port.
 */
static bool
is_other_service(uint32_t port, uint32_t usual_port)
{
    return port < FIRST_USER_PORT || (port < usual_port && (kafka_is_foreign_port(port) || kafka_is_tls_port(port)));
}

uint32_t
kafka_likely_server_port(const kafka_opening *opening)
{
    const uint32_t *ports = opening->endpoints.ports;

    if (opening->has_syn || opening->has_client_hello || kafka_has_preamble(opening))
        return kafka_server_port_of(opening);
    if (kafka_may_be_tls_broker(ports[0]) && !is_other_service(ports[1], ports[0]))
        return kafka_may_be_tls_broker(ports[1]) ? ports[1] : ports[0];
    return ports[1]; /* the lower one */
}

bool
kafka_has_other_protocol(const kafka_opening *opening)
{
    if (opening->state == KAFKA_OPENING_OTHER)
        return true;
    if (!opening->offers_http)
        return false;

    uint32_t port = opening->has_tunnel ? opening->target_port : kafka_server_port_of(opening);
    if (opening->offers_http2)
        return !kafka_has_port(port) && !kafka_is_advertised_port((uint16_t)port);
    return !kafka_may_be_tls_broker(port);
}

/* Many protocols switch to TLS on their own port. Only a ClientHello at the start shows that this has not happened. */
bool
kafka_may_be_kafka_in_tls(const kafka_opening *opening)
{
    if (opening->state != KAFKA_OPENING_TLS || kafka_has_other_protocol(opening))
        return false;
    if (opening->has_client_hello || kafka_has_preamble(opening))
        return true;

    uint32_t port = kafka_likely_server_port(opening);
    return kafka_may_be_tls_broker(port) || !kafka_is_foreign_port(port);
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

void
kafka_forget_port_uses(void)
{
    if (has_uses)
        memset(uses, NOT_LOOKED_UP, sizeof uses);
    has_uses = false;
}
