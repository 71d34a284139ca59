/* frame_parties.c
 * The client and the broker of any frame, for the columns of the profile
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "frame_parties.h"

#include <epan/dissectors/packet-tcp.h>
#include <epan/to_str.h>

#include "cluster/brokers.h"
#include "conversation/connection_table.h"
#include "types/endpoints.h"
#include "wireshark/referenced.h"
#include "wireshark/registrar.h"
#include "wireshark/tcp_segment.h"

int hf_kafka_frame_client = -1;
static int hf_broker = -1;

static hf_register_info fields[] = {
    { &hf_kafka_frame_client,
      { "Client", "kafka.column.client", FT_STRING, BASE_NONE, NULL, 0,
        "For a column: the client IDs of the frame's messages, and then the client's address", HFILL } },
    { &hf_broker,
      { "Broker", "kafka.column.broker", FT_STRING, BASE_NONE, NULL, 0,
        "For a column: the broker's address and port, in parentheses if the connection has no Kafka message", HFILL } },
};

/* Without a SYN, the side with the lower port is taken for the server, as Wireshark does. */
static bool
goes_to_server(packet_info *pinfo)
{
    kafka_tcp_segment segment;

    if (pinfo->ptype == PT_TCP && kafka_find_tcp_segment(pinfo, &segment) && segment.flags & TH_SYN)
        return !(segment.flags & TH_ACK);
    return pinfo->destport <= pinfo->srcport;
}

void
kafka_show_frame_parties(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree)
{
    if (!tree || !(kafka_is_named(hf_kafka_frame_client) || kafka_is_named(hf_broker)) || pinfo->dst.type == AT_NONE)
        return;

    /* The client is the one who gets an ICMP error. Wireshark 4.0 leaves the ports of the packet that it quotes. */
    bool is_error = proto_is_frame_protocol(pinfo->layers, "icmp") || proto_is_frame_protocol(pinfo->layers, "icmpv6");
    const kafka_direction *direction = is_error ? NULL : kafka_find_direction(pinfo);
    const kafka_connection *connection = direction ? direction->connection : NULL;
    bool is_from_client = connection ? direction == connection->from_client : !is_error && goes_to_server(pinfo);
    const char *client = address_to_str(pinfo->pool, is_from_client ? &pinfo->src : &pinfo->dst);
    const char *server = address_to_str(pinfo->pool, is_from_client ? &pinfo->dst : &pinfo->src);

    if (connection && connection->broker)
        server = connection->broker->label;
    else if (pinfo->ptype != PT_NONE && !is_error)
        server = kafka_endpoint_label(pinfo->pool, server, is_from_client ? pinfo->destport : pinfo->srcport);
    if (!connection || !connection->is_dissected)
        server = wmem_strconcat(pinfo->pool, "(", server, ")", NULL);
    proto_item_set_hidden(proto_tree_add_string(tree, hf_kafka_frame_client, tvb, 0, 0, client));
    proto_item_set_hidden(proto_tree_add_string(tree, hf_broker, tvb, 0, 0, server));
}

void
kafka_register_frame_parties(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
}
