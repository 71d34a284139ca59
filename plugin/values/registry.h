/* registry.h
 * Learns schemas from what a registry says and keeps
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_REGISTRY_H
#define KAFKA_VALUES_REGISTRY_H

#include <epan/packet.h>
#include <string.h>

#include "types/reader.h"

#define KAFKA_SCHEMAS_TOPIC "_schemas" /* where Confluent's registry keeps its schemas */

#define KAFKA_MAX_REGISTRY_BODY (16u << 20) /* bytes of an HTTP body, or of a record of that topic */

/** Is that its name, and the message seen for the first time? */
static inline bool
kafka_names_schemas(const kafka_reader *r, const kafka_value *topic)
{
    return topic->length == sizeof KAFKA_SCHEMAS_TOPIC - 1 && !PINFO_FD_VISITED(r->pinfo) &&
           tvb_memeql(r->tvb, (int)topic->offset, (const uint8_t *)KAFKA_SCHEMAS_TOPIC, topic->length) == 0;
}

/** Is the reader in records of that topic, which it sees for the first time? */
static inline bool
kafka_has_schemas(const kafka_reader *r)
{
    return r->topic && !PINFO_FD_VISITED(r->pinfo) && strcmp(r->topic, KAFKA_SCHEMAS_TOPIC) == 0;
}

/** If the reader is in that topic, learns a schema from the value of a record, or reports why it cannot. */
void kafka_learn_schema_record(const kafka_reader *r, proto_tree *tree, const kafka_value *value);

/**
 * Is the URI of an HTTP request one that registries have? The APIs are Confluent's, also as others have it, and
 * Apicurio's. `needs_request`: the schema can be in the request, and its ID in the answer.
 */
bool kafka_is_registry_uri(packet_info *pinfo, const char *uri, bool *needs_request);

/**
 * Learns what the answer tells of schemas. `request` is the body of the request, if that is needed; else NULL. Returns
 * NULL, or why schemas are ignored.
 */
const char *kafka_learn_answer(packet_info *pinfo, const char *host, const char *uri, const char *request,
                               const char *answer);

#endif
