/* session.h
 * Runs TCP segments through Wireshark's dissection, in this process
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_FUZZ_SESSION_H
#define KAFKA_FUZZ_SESSION_H

#include <stdint.h>
#include <glib.h>
#include <wsutil/nstime.h>

/** How an input is looked at. */
typedef enum {
    VIEW_NOTHING,                       /* no tree, as tshark without options */
    VIEW_TREE,                          /* a visible tree, as tshark -V */
    VIEW_FIELDS,                        /* a tree for some fields that something refers to, as a filter does */
    VIEWS
} fuzz_view;

/** A segment of one connection; its payload is not owned. */
typedef struct {
    const uint8_t *payload;
    uint32_t length;
    uint32_t cut; /* bytes at the end that were not captured */
    bool to_server;
    uint32_t sequence;
    uint32_t acknowledgment;
    uint8_t flags; /* of TCP */
} fuzz_segment;

#define FUZZ_KAFKA_PORT 9092

typedef struct {
    uint16_t client, server;
} fuzz_ports;

/** A frame of a capture. Its buffer has exactly the captured bytes, so that a read beyond them is detected. */
typedef struct {
    uint8_t *bytes;
    uint32_t captured, length;
    int encap; /* WTAP_ENCAP_… */
    nstime_t time;
} fuzz_frame;

#define FUZZ_HEADERS 40 /* bytes of IPv4 and TCP before a payload */

/** Starts Wireshark's library with the plugin, which is part of this program. Exits if that fails. */
void fuzz_start(const char *program);
void fuzz_stop(void);

/** Forgets all that is remembered of connections, as when a capture is closed. */
void fuzz_forget(void);

/**
 * Dissects the segments of a connection of its own in their order; with `again`, all of them a second time, as
 * tshark -2 does, and in `second`. `random` chooses the fields of VIEW_FIELDS. Returns what is wrong with the
 * outcome: NULL if nothing is.
 */
const char *fuzz_dissect(const fuzz_segment *segments, unsigned count, fuzz_ports ports, fuzz_view first,
                         bool again, fuzz_view second, uint64_t *random);

/** Dissects frames once or twice in random views, ends the capture, and prints the statistics. */
const char *fuzz_dissect_capture(const GArray *frames, bool again, uint64_t *random);

/** Dissects a packet of the kind `encap` (WTAP_ENCAP_…) by itself. Returns the same. */
const char *fuzz_dissect_packet(const uint8_t *bytes, uint32_t captured, uint32_t length, int encap, fuzz_view view,
                                uint64_t *random);

/** Appends the segment as an IPv4 packet. */
void fuzz_packet(const fuzz_segment *segment, fuzz_ports ports, GByteArray *out);

#endif
