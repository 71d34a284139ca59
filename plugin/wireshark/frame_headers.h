/* frame_headers.h
 * The link, IP and TCP headers of an ordinary frame, read without Wireshark's dissectors
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_FRAME_HEADERS_H
#define KAFKA_WIRESHARK_FRAME_HEADERS_H

#include "tcp_segment.h"

typedef enum {
    KAFKA_LINK_ETHERNET,
    KAFKA_LINK_SLL, /* Linux cooked capture */
    KAFKA_LINK_SLL2,
    KAFKA_LINK_COUNT
} kafka_link;

/** Addresses and payload point into the frame. */
typedef struct {
    address source, destination;
    uint16_t source_port, destination_port;
    kafka_tcp_segment segment;
} kafka_frame_headers;

/**
 * Reads a frame of `length` bytes, of which `captured` are at `bytes`. False unless it is a TCP segment directly in
 * IPv4 or IPv6, with at most two VLAN tags, and all headers are captured and agree with the length. IP options,
 * extension headers and fragments are not accepted.
 */
bool kafka_read_frame_headers(kafka_link link, const uint8_t *bytes, uint32_t captured, uint32_t length,
                              kafka_frame_headers *headers);

#endif
