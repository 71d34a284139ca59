/* registry_call.h
 * A call to a registry's HTTP API
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_REGISTRY_CALL_H
#define KAFKA_VALUES_REGISTRY_CALL_H

#include "schemas.h"

#define KAFKA_MAX_PATH_NAMES 3

/** A request and its successful response. */
typedef struct {
    kafka_provenance from;
    const char *names[KAFKA_MAX_PATH_NAMES]; /* what the wildcards in the endpoint's path stand for */
    const char *request;                     /* bodies, in UTF-8; NULL: none */
    const char *response;
    kafka_json *request_json; /* NULL: not JSON */
    kafka_json *response_json;
} kafka_registry_call;

/** An endpoint that tells about schemas. Lists of them end with a NULL path. */
typedef struct {
    const char *path; /* the end of the URI's path; a segment that is an asterisk matches any name */
    void (*learn)(kafka_registry_call *call);
    bool needs_request;
} kafka_registry_endpoint;

/** The ID or version that a name in a path or of a file is; -1 if it is not a number. */
static inline int64_t
kafka_read_id(const char *name)
{
    guint64 id;

    return g_ascii_string_to_unsigned(name, 10, 0, INT64_MAX, &id, NULL) ? (int64_t)id : -1;
}

#endif
