/* qualified_names.h
 * Per-message filter names for fields that have a shared name
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_QUALIFIED_NAMES_H
#define KAFKA_TYPES_QUALIFIED_NAMES_H

#include "schema.h"
#include "value.h"

/*
 * A field with a shared name, such as kafka.error, also has a qualified name that selects it in one struct of one
 * message: kafka.find_coordinator_response.coordinator.error_code. These names are registered on demand, and their
 * items are hidden.
 */

/** Whether the qualified names have been registered. Read-only. */
extern bool kafka_have_qualified_names;

/** Arranges for the qualified names of these messages to be registered on demand. The array is kept. */
void kafka_register_qualified_names(const kafka_message *const *messages, unsigned count);

/** The field of a message that has this qualified name, whether that is registered yet or not; or NULL. */
const header_field_info *kafka_field_qualified_as(const kafka_message *message, const char *filter);

/** Adds a message of an overlay, whose fields are registered. */
void kafka_add_qualified_names(const kafka_message *message);

/** The qualified field for the hf variable of a message. NULL if it has none, or if it is not registered yet. */
const header_field_info *kafka_qualified_field(const kafka_message *message, const int *hf);

/**
 * Adds a hidden item for a field of `structure` (NULL: of the message itself), if it has a qualified name that
 * something may refer to. Requires a tree and kafka_have_qualified_names.
 */
void kafka_add_qualified_item(proto_tree *tree, const kafka_message *message, const kafka_struct *structure,
                              tvbuff_t *tvb, const kafka_value *value);

#endif
