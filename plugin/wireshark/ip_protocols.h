/* ip_protocols.h
 * IANA's protocol numbers, for which Wireshark's header and names differ between versions
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_IP_PROTOCOLS_H
#define KAFKA_WIRESHARK_IP_PROTOCOLS_H

enum {
    KAFKA_IP_HOP_BY_HOP = 0,
    KAFKA_IP_TCP = 6,
    KAFKA_IP_UDP = 17,
    KAFKA_IP_ROUTING = 43,
    KAFKA_IP_AH = 51,
    KAFKA_IP_DESTINATION = 60,
};

#endif
