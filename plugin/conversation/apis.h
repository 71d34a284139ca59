/* apis.h
 * The current APIs and headers: the generated ones, or those of an overlay
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_APIS_H
#define KAFKA_CONVERSATION_APIS_H

#include "messages.h"
#include "replaced.h"

#define KAFKA_SIZE_LENGTH    4 /* length of the size field in front of each message */
#define KAFKA_REQUEST_FIXED  8 /* length of a request header up to and including the correlation ID */
#define KAFKA_RESPONSE_FIXED 4
#define KAFKA_LEGACY_LEAST   2 /* size of the smallest message of Kafka 0.7, an error code */

/** The preference for the maximum message size, in bytes. */
extern unsigned kafka_max_size;

/** By API key, in place of kafka_apis; NULL until there is an overlay. See loading/install.h. */
extern const kafka_api *kafka_overlay_apis;
const kafka_api *kafka_overlay_api_of(int16_t key);
void kafka_use_apis(const kafka_api *apis, unsigned count);

/** The API with this key, as it is sent or held (replaced.h); NULL if it is unknown. */
static inline const kafka_api *
kafka_api_of(int16_t key)
{
    if (G_UNLIKELY(kafka_overlay_apis))
        return kafka_overlay_api_of(key);
    return key >= 0 && (unsigned)key < kafka_api_count && kafka_apis[key].name ? &kafka_apis[key] : NULL;
}

/** The API with the next higher key, or after NULL the first one; NULL after the last. */
const kafka_api *kafka_next_api(const kafka_api *previous);

/** The key of one of Apache's APIs; kafka_api_count for a private one, and for NULL. */
static inline unsigned
kafka_apache_key(const kafka_api *api)
{
    return api && !api->is_private ? (unsigned)api->key : kafka_api_count;
}

/** The header of responses and that of requests. */
extern const kafka_message *kafka_current_headers[2];

/** What stands for a generated message that is found by its name; itself unless an overlay changes it. */
const kafka_message *kafka_current_message(const kafka_message *generated);
void kafka_set_overlaid(const kafka_message *generated, const kafka_message *current);
void kafka_forget_overlaid(void);

/** By API key: the versions below it are the "removedVersions" of the request. In generated/index.c. */
extern const int kafka_oldest_versions[];

/** The oldest version of an API that the newest release accepts; above all versions if the API was removed. */
static inline int
kafka_oldest_version(int16_t key)
{
    return key >= 0 && (unsigned)key < kafka_api_count ? kafka_oldest_versions[key] : 0;
}

/** Does the schema have this version? */
static inline bool
kafka_has_version(const kafka_message *message, int16_t version)
{
    return version >= message->versions.first && version <= message->versions.last &&
           (!message->by_version || message->by_version[version]);
}

/** The header version for a version of a message; for an unknown version, that of the nearest known one. */
static inline int16_t
kafka_header_of(const kafka_message *message, int16_t version)
{
    int16_t header = message->headers[0].header;

    for (unsigned i = 1; i < message->header_count && message->headers[i].from <= version; i++)
        header = message->headers[i].header;
    return header;
}

#endif
