/* registry_evidence.h
 * Whether an HTTP server is a schema registry
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_REGISTRY_EVIDENCE_H
#define KAFKA_VALUES_REGISTRY_EVIDENCE_H

#include <epan/packet.h>

/**
 * Any service may have paths such as /subjects/NAME or /artifacts. This examines a body of a call with such a URI, and
 * returns whether it or an earlier one shows that the server is a registry: by a path, a key in the body's captured
 * beginning, or, as the caller knows, a media type that only registries have. First pass only.
 */
bool kafka_is_evident_registry(packet_info *pinfo, bool is_response, const char *uri, tvbuff_t *body,
                               bool has_own_type);

#endif
