/* frames.c
 * A postdissector for the segments that TCP does not pass on: SYN, FIN, RST and bare ACKs
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "frames.h"

#include "analysis/analysis.h"
#include "wireshark/builtin.h"

static int
dissect_frame(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data _U_)
{
    kafka_tcp_segment segment;

    if (!kafka_analysis_is_active())
        return 0;
    if (!PINFO_FD_VISITED(pinfo) && kafka_find_tcp_segment(tvb, pinfo, &segment))
        kafka_analyze_segment(pinfo, &segment);
    kafka_show_frame_findings(tvb, pinfo, tree);
    return 0;
}

void
kafka_register_frames(void)
{
    register_postdissector(create_dissector_handle(dissect_frame, proto_kafkashark));
}
