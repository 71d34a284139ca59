/* sequence_analysis.h
 * The interface of Wireshark's Flow Graph
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_SEQUENCE_ANALYSIS_H
#define KAFKA_WIRESHARK_SEQUENCE_ANALYSIS_H

#include <epan/packet.h>
#include <epan/tap.h>

#include "compat.h"

/*
 * libwireshark exports these functions, but epan/sequence_analysis.h is not installed with the other headers. Wireshark
 * allocates both structs, so only their first members are declared.
 */

#define KAFKA_FLOW_LANES 40 /* MAX_NUM_NODES */

/** seq_analysis_item_t */
typedef struct {
    uint32_t frame;
    address source;
    uint16_t source_port;
    address destination;
    uint16_t destination_port;
    char *label; /* Wireshark frees the three texts with g_free() */
    char *time;
    char *comment;
    uint16_t conversation;
    unsigned foreground, background;
    kafka_flow_bool has_colors;
    kafka_flow_bool is_displayed;
    unsigned source_lane, destination_lane;
    uint16_t line_width;
} kafka_flow_arrow;

/** seq_analysis_info_t */
typedef struct {
    const char *name;
    kafka_flow_bool has_any_address;
    int conversations;
    GQueue *arrows;
} kafka_flow_graph;

WS_DLL_PUBLIC void register_seq_analysis(const char *name, const char *title, int protocol, const char *tap,
                                         unsigned tap_flags, tap_packet_cb on_packet);

/** An arrow with the packet's time and addresses; NULL if it has no addresses. */
WS_DLL_PUBLIC kafka_flow_arrow *sequence_analysis_create_sai_with_addresses(packet_info *pinfo,
                                                                            kafka_flow_graph *graph);

/** Gives an arrow the colors that the packet has in the packet list. */
WS_DLL_PUBLIC void sequence_analysis_use_color_filter(packet_info *pinfo, kafka_flow_arrow *arrow);

#endif
