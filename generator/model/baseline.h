/* baseline.h
 * What the generated code knows, as a set of fingerprints
 *
 * The plugin has no model of schemas/, so it compares other schemas with this set. So does kafka-gen --overlay.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_BASELINE_H
#define KAFKA_GEN_BASELINE_H

#include "model.h"

typedef struct {
    const guint64 *prints; /* sorted */
    unsigned count;
} baseline;

/* These add the fingerprints of something to an array of guint64. */
void baseline_add_message(GArray *prints, const message *m);
/** `number` is that of the role in the generated code. */
void baseline_add_role(GArray *prints, const char *role_name, unsigned number, type_kind kind);
void baseline_add_error(GArray *prints, int code, const char *name);

/** Sorts the fingerprints and removes duplicates. The result borrows them. */
baseline baseline_of(GArray *prints);

/** Whether any message has this name. */
bool baseline_has_name(const baseline *b, const char *name);

/** Whether a message has the name of `m` and its identity: its API key, or its topic and record type. */
bool baseline_has_message(const baseline *b, const message *m);

/**
 * Whether the message with the identity of `m` can read a version of `m`. It then has the same header version and the
 * same types in the same order, and at least its tagged fields, nullable fields and records. The names of untagged
 * fields do not count, because Kafka has changed many.
 */
bool baseline_reads(const baseline *b, const message *m, int version);

/** Whether a field of this type has the role. The code that handles a role relies on its types. */
bool baseline_has_role(const baseline *b, const char *role_name, unsigned number, type_kind kind);

bool baseline_has_error(const baseline *b, int code, const char *name);

#endif
