/* protobuf_builtins.h
 * The Protobuf types that registries have built in, and therefore never return
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_BUILTINS_H
#define KAFKA_VALUES_PROTOBUF_BUILTINS_H

#include "protobuf_declarations.h"

/** Returns the type with this full name, or NULL. It has no `schema`. */
const kafka_declared_type *kafka_find_builtin_type(const char *name);

#endif
