/* lazy_fields.h
 * Fields that are registered on demand
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_LAZY_FIELDS_H
#define KAFKA_WIRESHARK_LAZY_FIELDS_H

#include <epan/packet.h>

/**
 * Calls `initializer` once: when an unknown kafka.* name is first looked up, or when all fields are listed. Its
 * argument is that name, or "kafka". Use this instead of proto_register_prefix(), which keeps one function per prefix.
 */
void kafka_register_lazy_fields(prefix_initializer_t initializer);

/** Starts watching for lookups. Called at the end of the handoff, so that the plugin's own lookups do not count. */
void kafka_handoff_lazy_fields(void);

/** For when a name that they have becomes known otherwise, so that its lookup would not register them. */
void kafka_register_lazy_fields_now(void);

/** While they are suspended, a lookup registers nothing. This is for the plugin's own lookups after the handoff. */
void kafka_suspend_lazy_fields(bool suspends);

#endif
