/* link_types.h
 * Frames that have another link type than their capture file claims
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_LINK_TYPES_H
#define KAFKA_DIAGNOSIS_MODEL_LINK_TYPES_H

#include <epan/packet.h>

#include "state/clock.h"

/** Frames in which Wireshark finds no IP, but which are TCP packets if they are read with one other link type. */
typedef struct {
    uint64_t frames;
    kafka_moment first;
    int claimed;          /* the file's link type for the first of them: a WTAP_ENCAP_ value */
    int fitting;          /* that other link type */
    bool has_broker_port; /* One of them has a port that may be a broker's. */
} kafka_mislabeled_frames;

/** Tries the usual link types on a frame without a TCP header, if findings are listed. */
void kafka_check_link_type(const packet_info *pinfo);

/** Returns the frames of the link type that fits most often, or NULL if none fits. They last as long as the capture. */
const kafka_mislabeled_frames *kafka_find_mislabeled_frames(void);

#endif
