/* catalog.h
 * The tables in generated/catalog.c, and the layers of an overlay
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOADING_CATALOG_H
#define KAFKA_LOADING_CATALOG_H

#include "types/schema.h"

/** How a message is found: by its API key, by its name, or by its topic and record type. */
typedef enum {
    KAFKA_REQUEST_LAYER,
    KAFKA_RESPONSE_LAYER,
    KAFKA_NAMED_LAYER,
    KAFKA_RECORD_LAYER,
    KAFKA_KEY_LAYER,
    KAFKA_VALUE_LAYER
} kafka_layer_kind;

/** A message of another Kafka: see generator/overlay/overlay.h. */
typedef struct {
    const kafka_message *message; /* NULL ends an array, in which a response follows its request */
    kafka_layer_kind kind;
    int16_t key; /* the API key or the record type */
    const char *topic;
    bool continues;    /* it is Apache's message; otherwise it is new, or replaces Apache's */
    const bool *reads; /* by version, up to its last one: whether it reads that version */
} kafka_layer;

/** The overlay of kafka-gen --overlay, and its error codes. Both are empty in a normal build. */
extern const kafka_layer kafka_generated_layers[];
extern const value_string kafka_generated_errors[];

/** See generator/model/baseline.h. */
extern const guint64 kafka_baseline_prints[];
extern const unsigned kafka_baseline_print_count;

/** A "format" in names.json. */
typedef struct {
    const char *name; /* NULL in the last one, which is for plain numbers */
    int display;
    const void *strings;
} kafka_named_format;

extern const kafka_named_format kafka_named_formats[];

#endif
