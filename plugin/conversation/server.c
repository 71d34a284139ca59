/* server.c
 * Which end of a connection is the server
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "server.h"

#include "heuristics.h"

/* Does a port tell which end is the server? */
static bool
port_decides(uint32_t port, const packet_info *pinfo)
{
    return port != 0 && (pinfo->destport == port) != (pinfo->srcport == port);
}

/* Not inlined, so that the other messages of a connection need no stack frame. */
static G_GNUC_NO_INLINE void
find_server(kafka_conversation *conversation, tvbuff_t *tvb, packet_info *pinfo, uint32_t offset)
{
    uint32_t syn = kafka_connection_of(conversation)->syn_port;
    kafka_fit fit = kafka_fit_request(tvb, pinfo, offset);
    bool has_port = port_decides(syn, pinfo) || port_decides(pinfo->match_uint, pinfo);
    /* A response with a small correlation ID may fit as a Produce request, so handshake and port together count more. */
    bool is_from_server = port_decides(syn, pinfo) && pinfo->srcport == syn && pinfo->match_uint == syn;
    bool receiver = !is_from_server && (fit == KAFKA_FITS_SO_FAR || kafka_surely_request(tvb, pinfo, has_port));

    conversation->sure_of_server = true;
    if (!receiver && port_decides(syn, pinfo))
        receiver = pinfo->destport == syn;
    else if (!receiver && port_decides(pinfo->match_uint, pinfo))
        receiver = pinfo->destport == pinfo->match_uint;
    else if (!receiver)
        conversation->sure_of_server = receiver = fit == KAFKA_FITS;
    kafka_set_server(conversation, pinfo, receiver);
}

bool
kafka_goes_to_server(kafka_conversation *conversation, tvbuff_t *tvb, packet_info *pinfo, uint32_t offset)
{
    if (!conversation->sure_of_server && !PINFO_FD_VISITED(pinfo))
        find_server(conversation, tvb, pinfo, offset);
    return kafka_to_server(conversation, pinfo);
}
