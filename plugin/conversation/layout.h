/* layout.h
 * The schemas and versions in which a message is read
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_LAYOUT_H
#define KAFKA_CONVERSATION_LAYOUT_H

#include "apis.h"
#include "types/reader.h"
#include "types/schema.h"
#include "types/walk.h"

/** How many versions above the newest known one may be read like it. A release of Kafka rarely adds more than one. */
constexpr int KAFKA_MAX_ASSUMED = 4;

/** Kafka's highest version is near 20. Two bytes of text make a much higher one. */
constexpr int KAFKA_MAX_CREDIBLE_VERSION = 127;

/** Brokers read this header of a request whose version they do not know. All later ones begin in the same way. */
constexpr int16_t KAFKA_COMMON_HEADER = 1;

/**
 * Returns the version in which a message or record of `version` can be read, or -1 if there is none.
 *
 * Kafka raises a version for any change of behavior, often with the same fields. So a slightly newer version is assumed
 * to have those of the newest known one. That one must be flexible: its lengths and tag counts make it unlikely that
 * other fields fit by chance. If the result is not `version`, the caller must check that the bytes fit to their end.
 */
static inline int16_t
kafka_version_to_read(const kafka_message *message, int16_t version)
{
    int16_t last = message->versions.last;

    if (G_LIKELY(kafka_has_version(message, version)))
        return version;
    if (version < last || version > last + KAFKA_MAX_ASSUMED)
        return -1;
    return kafka_is_flexible(kafka_in_version(message, last), last) ? last : -1;
}

typedef struct {
    const kafka_message *header;
    const kafka_message *body; /* NULL: the API is unknown */
    int16_t header_version;
    int16_t version; /* of the body, from kafka_version_to_read() */
} kafka_layout;

/** A version that is newer than the schemas has the newest header, unless the API's headers are not flexible. */
static inline kafka_layout
kafka_layout_of(const kafka_api *api, bool is_request, int16_t version)
{
    const kafka_message *header = kafka_current_headers[is_request];
    const kafka_message *body = is_request ? api->request : api->response;
    int16_t header_version = kafka_header_of(body, version);

    if (G_UNLIKELY(version > body->versions.last) && header_version >= header->flexible.first)
        header_version = MAX(header_version, header->versions.last);
    return (kafka_layout){ header, body, header_version, kafka_version_to_read(body, version) };
}

/** Reads the header and the body without a tree. The layout's version must not be negative. */
static inline void
kafka_read_layout(kafka_reader *r, const kafka_layout *layout)
{
    kafka_read_message(r, nullptr, layout->header, layout->header_version);
    kafka_read_message(r, nullptr, layout->body, layout->version);
}

/**
 * Reads a message as a trial, up to the records field after the one in `walk`, which it then replaces. `r` shows where
 * and why the trial has ended. Returns true if it has run out of captured bytes.
 */
bool kafka_walk_to_records(kafka_reader *r, tvbuff_t *tvb, packet_info *pinfo, const kafka_layout *layout,
                           kafka_walk *walk);

#endif
