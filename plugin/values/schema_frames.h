/* schema_frames.h
 * The frames with schemas that an export keeps with records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_SCHEMA_FRAMES_H
#define KAFKA_VALUES_SCHEMA_FRAMES_H

#include <epan/packet.h>

/*
 * The first pass does not read records, and the choice of a schema rests on its references and on its rivals. So a
 * message with records needs every earlier frame that has added to what is known of schemas.
 */

/** To be called after a frame's schemas were learned. `room` is what kafka_schema_room() returned before. */
void kafka_note_schema_frame(packet_info *pinfo, size_t room);

/** A number that changes with each new schema, ID, subject or client of a registry in the capture. */
size_t kafka_schema_room(void);

/** First pass: makes an export keep those frames together with that of `pinfo`. */
void kafka_depend_on_schemas(packet_info *pinfo);

/** To be called when a capture is closed. */
void kafka_forget_schema_frames(void);

#endif
