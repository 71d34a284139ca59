/* api_versions.h
 * The API versions that a broker supports
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_API_VERSIONS_H
#define KAFKA_CONVERSATION_API_VERSIONS_H

#include "types/reader.h"
#include "wireshark/tcp_segment.h"

#define KAFKA_OFFERED_APIS 128          /* API keys from 0 whose versions are remembered */

/** The supported versions of an API. */
typedef struct {
    bool offered;
    int16_t first;
    int16_t last;
} kafka_offered_range;

/** The versions in an ApiVersions response (KIP-35), in file scope. */
typedef struct kafka_broker_versions {
    kafka_offered_range apis[KAFKA_OFFERED_APIS];
    bool has_unknown;                   /* it has an API, or a newest version, without a schema */
} kafka_broker_versions;

/**
 * Reads the array of an ApiVersions response that begins with the element at `apis->offset`: a key, its oldest and its
 * newest version, three int16 in all versions of the response. In packet scope. An array that ends too early has fewer.
 */
kafka_broker_versions *kafka_read_broker_versions(const kafka_reader *r, const kafka_value *apis);

/** The same versions in file scope. What is equal, as of the brokers of a cluster, is kept once. */
const kafka_broker_versions *kafka_keep_broker_versions(const kafka_broker_versions *broker_versions);

/** The versions that the broker accepts. Kafka 4 lists Produce v0 to v2, but rejects them (KIP-896). */
kafka_offered_range kafka_accepted_versions(const kafka_broker_versions *broker_versions, int16_t api_key);

/** Adds the supported versions of an API as generated items; `broker_versions` may be NULL. */
void kafka_show_broker_versions(proto_tree *tree, tvbuff_t *tvb, const kafka_broker_versions *broker_versions,
                                int16_t api_key);

/**
 * Adds an expert info if the broker does not support the API or version of a request; `broker_versions` may be NULL.
 */
void kafka_check_broker_versions(proto_tree *tree, packet_info *pinfo, tvbuff_t *tvb,
                                 const kafka_broker_versions *broker_versions, int16_t api_key, int16_t api_version);

#define KAFKA_CLIENT_ID_AT 14           /* in a request, with its size */

/** The length of the client ID if the segment, on any port, is an ApiVersions request that has one; else 0. */
uint32_t kafka_greeting_id_length(const kafka_tcp_segment *segment);

/** Registers the fields. */
void kafka_register_api_versions(void);

#endif
