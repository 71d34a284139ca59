/* heuristics.h
 * Whether bytes decode as a message of Kafka 0.7
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_KAFKA07_HEURISTICS_H
#define KAFKA_KAFKA07_HEURISTICS_H

#include "types/reader.h"

#define KAFKA_LEGACY_LENGTH      4      /* length of REQUEST_LENGTH and RESPONSE_LENGTH */
#define KAFKA_LEGACY_TYPE_OFFSET 4      /* offset of REQUEST_TYPE */
#define KAFKA_LEGACY_HEADER      6      /* length of a request header and of a response header */

/**
 * Does `tvb`, a message with its size, decode as a request of Kafka 0.7, to the last byte and with valid topic names?
 * Adds no items, never throws. False if it is not captured completely.
 */
bool kafka_legacy_request_fits(tvbuff_t *tvb, packet_info *pinfo);

/** Is `tvb` a PRODUCE or MULTIPRODUCE request that the capture has cut off after the length of its first set? */
bool kafka_legacy_cut_request_fits(tvbuff_t *tvb);

/**
 * Like kafka_legacy_request_fits(), for a response whose request is unknown. It must contain messages with valid
 * checksums; without them there is no certainty.
 */
bool kafka_legacy_response_fits(tvbuff_t *tvb, packet_info *pinfo);

/** Is there the header of a response at `offset`, with a known error code? */
bool kafka_legacy_response_header_at(tvbuff_t *tvb, uint32_t offset);

/** Is there a complete message at `offset`, a request or a response that fits? */
bool kafka_legacy_message_at(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset);

/**
 * The API whose response `tvb` is, to the last byte; NULL if none fits, or several do, or if it is not captured
 * completely. Adds no items, never throws.
 */
const kafka_api *kafka_legacy_api_of_response(tvbuff_t *tvb, packet_info *pinfo);

#endif
