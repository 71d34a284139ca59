/* budget.h
 * Limits on decompressed data and records per packet
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_COMPRESSION_BUDGET_H
#define KAFKA_COMPRESSION_BUDGET_H

#include <epan/packet.h>

#include "decompress.h"
#include "wireshark/compat.h"

/* Preferences. */
extern kafka_pref_bool kafka_decompress_records;
extern unsigned kafka_decompress_limit; /* in MiB, per field */

/*
 * A few compressed bytes can decompress to a lot of data and records. These limits apply to a packet as a whole,
 * regardless of its number of messages, batches and fields.
 */
typedef struct {
    size_t bytes;       /* that may still be decompressed, or made as text of what is in values */
    unsigned records;   /* that may still be dissected */
    unsigned snapshots;                 /* that may still be reassembled */
    unsigned sources;                   /* data sources that may still be added */
    unsigned values;                    /* within keys and values, that may still be more than their length explains */
    size_t compressed;                  /* records that were decompressed, for statistics: bytes before and after */
    size_t decompressed;
    size_t counted_bytes;               /* that may still be decompressed only to count records */
} kafka_budget;

/** What remains of the limits for the packet, in packet scope. */
kafka_budget *kafka_budget_of(packet_info *pinfo);

/**
 * Decompresses like kafka_decompress(), within the limit per field (kafka.decompress_limit, and a thousand times its
 * size, but a MiB always) and what remains for the packet.
 */
kafka_codec_result kafka_decompress_in_packet(packet_info *pinfo, kafka_codec codec, const uint8_t *data, size_t length,
                                              kafka_decompressed *out);

/** Decompresses with a separate limit for the packet, so that counting records takes nothing from their dissection. */
kafka_codec_result kafka_decompress_to_count(packet_info *pinfo, kafka_codec codec, const uint8_t *data, size_t length,
                                             kafka_decompressed *out);

/**
 * Adds a data source for decompressed or decoded data, unless the packet already has many: Wireshark searches them
 * linearly. `name` must be constant.
 */
void kafka_add_data_source(packet_info *pinfo, tvbuff_t *tvb, const char *name);

/** The limit per packet, as a multiple of the limit per field. */
#define KAFKA_LIMITS_OF_PACKET 8

#endif
