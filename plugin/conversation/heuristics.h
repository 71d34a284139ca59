/* heuristics.h
 * Trials: could these bytes be a request, or the response to a request?
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_HEURISTICS_H
#define KAFKA_CONVERSATION_HEURISTICS_H

#include <epan/packet.h>

#include "conversation.h"

/*
 * These read a message that would begin, with its size, at `offset` of `tvb`.
 * They show nothing and never throw. They are stricter than the reader, since
 * they look at bytes of which nothing is known: besides having all its lengths
 * right up to the last byte, a message must have legal topic names, error
 * codes that exist, and a client id that is text. A request with tagged
 * fields that the schemas do not have must name its client or a topic.
 */

#define KAFKA_MAX_GUESSED_SIZE 65536    /* of a response whose API is determined without its request */

typedef enum {
    KAFKA_FITS_NOT,                     /* something contradicts it */
    KAFKA_FITS_TOO_SHORT,               /* nothing contradicts it, but there are too few bytes to tell */
    KAFKA_FITS_SO_FAR,                  /* it fits as far as it is there, and that is enough to tell */
    KAFKA_FITS                          /* it is whole and fits to its last byte */
} kafka_fit;

/** Can what is there of a size be that of a message, of at most `most` bytes? That never says more than too short. */
kafka_fit kafka_fit_size(tvbuff_t *tvb, uint32_t offset, uint32_t most);

/** Is this a request in the layout of its API and version? So far only if its client id is whole and not empty. */
kafka_fit kafka_fit_request(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset);

/**
 * Is there beyond doubt a request at the beginning of `tvb`? It must be whole, its correlation ID must not be negative,
 * and it must name its client or a topic: a few bytes of something else could be one. ApiVersions, the first request of
 * a connection, may do without, unless `must_name`.
 */
bool kafka_surely_request(tvbuff_t *tvb, packet_info *pinfo, bool must_name);

/** The same of a request that continues after `tvb`. It must name its client or a topic, and give more: evidence.h. */
bool kafka_surely_begins_request(tvbuff_t *tvb, packet_info *pinfo);

/**
 * Like kafka_fit_response(), for bytes with the correlation ID of that request, from a broker that may be newer than the
 * schemas: unknown error codes are accepted, and any content if the API or the version is unknown.
 */
kafka_fit kafka_fit_newer_response(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, int16_t api_key,
                                   int16_t api_version);

/**
 * Is this the response to a request of an API, in its version or in that in
 * which old brokers answer to ApiVersions?
 */
kafka_fit kafka_fit_response(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, int16_t api_key, int16_t api_version);

/**
 * The API and the version whose response this is, if there is exactly one. False
 * if none fits or several do, if the message is not whole, or if it is larger
 * than what is worth some hundred trials.
 */
bool kafka_guess_response(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, int16_t *api_key, int16_t *api_version);

/** Returns whether the whole response in `tvb` also fits an API other than `api_key`, without unknown tagged fields. */
bool kafka_fits_other_api(tvbuff_t *tvb, packet_info *pinfo, int16_t api_key);

/** Could this be the response to some request that was not seen, as far as it goes? No if it is larger than that. */
bool kafka_could_be_response(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset);

/** Could the response in `tvb`, whose API is unknown, have records? */
bool kafka_could_have_records(tvbuff_t *tvb, packet_info *pinfo);

/** A size as it is before a message: no size of a message, or of a request larger than the preference allows. */
bool kafka_impossible_size(int32_t size);

#endif
