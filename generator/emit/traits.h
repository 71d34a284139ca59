/* traits.h
 * What the plugin is told about a message, whether it is generated or loaded at run time
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_TRAITS_H
#define KAFKA_GEN_TRAITS_H

#include "part.h"

/** Whether it occurs in records. */
bool message_is_stored(const message *m);

/** schemas/legacy/ has the protocol of Kafka 0.7, with API keys of its own. */
bool message_is_legacy(const message *m);

bool message_has_records(const message *m);

/** Whether later messages need the names of its topics: to know them by ID, or to know what their records hold. */
bool message_tells_topics(const message *m);

/**
 * Whether the Info column shows its first fields, because it has a format for none of them. It never shows those of a
 * private message, which might be secret.
 */
bool message_shows_fields(const message *m, const names *n);

/**
 * Whether the field with the index `at` decides the role of another one that precedes it, or that has versions without
 * it. If so, `default_role` is set to the role in those versions, or to NULL.
 */
bool part_decides_late(const part *p, unsigned at, const names *n, const char **default_role);

#endif
