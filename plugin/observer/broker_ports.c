/* broker_ports.c
 * Which ports may be those of brokers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "broker_ports.h"

#include "cluster/brokers.h"
#include "wireshark/builtin.h"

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

bool
kafka_may_be_broker(uint32_t port)
{
    return kafka_is_broker_port((uint16_t)port) || is_customary(port) || is_assigned_in("tcp.port", port) ||
           is_assigned_in("tls.port", port);
}
