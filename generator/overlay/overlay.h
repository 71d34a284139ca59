/* overlay.h
 * Lays another Kafka's schemas over ours, version by version
 *
 * kafka-gen --overlay generates code from the result, and the plugin interprets it for kafka.message_schemas.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_OVERLAY_H
#define KAFKA_GEN_OVERLAY_H

#include "model/baseline.h"
#include "names/names.h"

/** How a message is found: by its API key, by its name, or by its topic and record type. */
typedef enum {
    LAYER_REQUEST,
    LAYER_RESPONSE,
    LAYER_NAMED,
    LAYER_RECORD,
    LAYER_KEY,
    LAYER_VALUE
} layer_kind;

/** A message that has a version which the baseline cannot read. */
typedef struct {
    message *message;
    layer_kind kind;
    bool continues; /* it is the baseline's message with its identity; otherwise it is new, or replaces that one */
    bool *reads;    /* by version, up to its last one: whether it reads that version instead of the baseline */
} layer;

typedef struct {
    GArray *layers;    /* layer; a response follows its request */
    value_set *errors; /* codes that are new, or have another name */
    GPtrArray *units;  /* model*: a request and its response, or one other message. They own the messages. */
} overlay;

/** The baseline of a model that has its names. It borrows from `prints`, an empty array of guint64. */
baseline overlay_baseline(GArray *prints, const model *m, const names *n);

/**
 * `files` are those of tree_read(), and errors name them below `source`. An error costs only its API or record. With
 * `takes_all`, versions that the baseline can read are taken too, which is for tests.
 */
overlay *overlay_new(diag *d, const char *source, const GPtrArray *files, const baseline *b, bool takes_all);
void overlay_free(overlay *o);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(overlay, overlay_free)

/** Gives the messages of all layers their names. `n` must outlive them. */
void overlay_assign_names(overlay *o, names *n, const baseline *b);

#endif
