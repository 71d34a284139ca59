/* frame_parties.h
 * The client and the broker of any frame, for the columns of the profile
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_FRAME_PARTIES_H
#define KAFKA_MESSAGE_FRAME_PARTIES_H

#include <epan/packet.h>

/** kafka.column.client. Its values are the client IDs of the frame's messages, and then the client's address. */
extern int hf_kafka_frame_client;

/** Adds the addresses as hidden items, after all messages of the frame. `tree` may be NULL. */
void kafka_show_frame_parties(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree);

void kafka_register_frame_parties(void);

#endif
