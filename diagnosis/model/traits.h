/* traits.h
 * The library of a client and the mode of a cluster, so that advice can fit them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_TRAITS_H
#define KAFKA_DIAGNOSIS_MODEL_TRAITS_H

#include "cluster/connections.h"

typedef enum {
    KAFKA_UNKNOWN_MODE,
    KAFKA_ZOOKEEPER,
    KAFKA_KRAFT
} kafka_mode;

/** Applies a message that is not malformed. */
void kafka_update_traits(const kafka_connection *connection, const kafka_message_summary *message, bool is_of_quorum);

/** Selects a text for a client's library; `neutral` is for other and unknown ones. `client` may be NULL. */
const char *kafka_for_library(const kafka_client *client, const char *java, const char *librdkafka,
                              const char *neutral);

/**
 * Fits a constant text to a client's library. For librdkafka, "WORD (librdkafka: OTHER WORDS)" becomes "OTHER WORDS",
 * and "(Java: ...)" is left out. For Java, "(librdkafka: ...)" is left out. Other and unknown libraries get both.
 */
const char *kafka_fit_advice(const kafka_client *client, const char *advice);

/** The mode of an endpoint's cluster, according to the APIs that its brokers offer or use. `broker` may be NULL. */
kafka_mode kafka_mode_at(const kafka_broker *broker);

/** Has no Metadata response of an endpoint's cluster had several brokers or replicas, and was there one? */
bool kafka_is_only_broker(const kafka_broker *broker);

#endif
