/* tls_dissector.h
 * What Wireshark's TLS dissector knows about a connection, and what it has decrypted in a packet
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_TLS_DISSECTOR_H
#define KAFKA_WIRESHARK_TLS_DISSECTOR_H

#include <stdint.h>

#include <epan/packet.h>

/* A connection's state is private data of that dissector. Without the internals (internals.h), none of it is known. */

/**
 * Has the TLS dissector read a ClientHello in TCP's own conversation for the packet? Without the internals, this
 * assumes that it has if the packet has a TLS layer.
 */
bool kafka_tls_has_client_hello(packet_info *pinfo);

/** Is it known to have no keys for what the client, or else the server, sends on that connection? */
bool kafka_lacks_tls_keys(packet_info *pinfo, bool of_client);

/** Returns whether it has the keys of TLS 1.2 there. If so, points to the master secret and the server's random. */
bool kafka_find_master_secret(packet_info *pinfo, const uint8_t **master, const uint8_t **server_random);

/** Has it decrypted a record in this packet? That may also be an alert or a session ticket. */
bool kafka_has_decrypted_record(packet_info *pinfo);

/**
 * Returns the bytes of one of the packet's data sources. From Wireshark 5.0 on, a decrypted record of TLS 1.3 ends with
 * its content type and its padding, which are left out. `suite` is the connection's cipher suite, or 0 if unknown.
 */
tvbuff_t *kafka_content_of_source(const struct data_source *source, packet_info *pinfo, unsigned suite);

#endif
