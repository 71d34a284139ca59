/* origins.h
 * -z kafka,origins: the files that the frames of a merged capture come from
 *
 * The internal statistic kafka,origins makes findings name the file of each frame.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_ORIGINS_H
#define KAFKA_DIAGNOSIS_CORE_ORIGINS_H

#include <epan/packet.h>
#include <stdint.h>

/*
 * The command kafkashark merges files into one stream, and gives the first packet of each run of consecutive frames the
 * comment "Frame NUMBER of PATH". Without the statistic, or without such comments, frames keep their numbers.
 */

/** A frame in the file that it comes from. */
typedef struct {
    const char *path; /* NULL: the capture is not merged. Each path exists once */
    uint32_t frame;
} kafka_frame_origin;

/** To be called while each frame is dissected: its comments are gone when taps run. */
void kafka_note_origin(const packet_info *pinfo);

kafka_frame_origin kafka_origin_of(uint32_t frame);

/** "9", or "9 of ring_1.pcap". To be freed with g_free(). */
char *kafka_frame_label(uint32_t frame);

/** Formats a text for kafka_cite_frames(), with marks around each string argument. NULL if the capture is not merged.
 */
char *kafka_mark_arguments(wmem_allocator_t *scope, const char *format, va_list arguments) G_GNUC_PRINTF(2, 0);

/**
 * A copy of a text, or NULL, with each "frame 9" as "frame 9 of ring_1.pcap", except in text from the wire: an
 * argument in quotes, or a kept name. `marked` is the same text from kafka_mark_arguments(). To be freed with g_free().
 */
char *kafka_cite_frames(const char *plain, const char *marked);

/** Appends a display filter for connections, by tcp.stream. In a merged capture it names ports, to suit each file. */
void kafka_append_stream_filter(wmem_strbuf_t *filter, const uint32_t *connections, unsigned connection_count);

/** Registers the statistic. Called once. */
void kafka_register_origins(void);

#endif
