/* canonical.h
 * The canonical form of Avro's schemas, and its fingerprint
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_AVRO_CANONICAL_H
#define KAFKA_AVRO_CANONICAL_H

#include "avro_schema.h"

/**
 * The CRC-64-AVRO of the schema's Parsing Canonical Form, as Avro's specification has both. False if the form has
 * `longest` bytes or more, or types are too deep in each other. The canonical form has no logical types;
 * `with_logical_types` adds them, so that equal fingerprints mean that values are displayed alike.
 */
bool kafka_avro_fingerprint(const kafka_avro_type *schema, size_t longest, bool with_logical_types,
                            uint64_t *fingerprint);

#endif
