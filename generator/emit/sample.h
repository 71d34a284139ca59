/* sample.h
 * Encodes a sample of a message or structure
 *
 * Numbers are 0, strings and bytes are empty, nothing is null, each array has one element, and a records field holds
 * one empty batch. Sizes and checksums are correct. A batch on its own has one record.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_SAMPLE_H
#define KAFKA_GEN_SAMPLE_H

#include "overlay/overlay.h"

/** What precedes the fields of a structure, or how else it is read. */
typedef enum {
    FRAMING_NONE,
    FRAMING_TYPE,          /* an int16 with its record type */
    FRAMING_VERSION,       /* an int16 with its version */
    FRAMING_METADATA,      /* three unsigned varints: 1, its record type and its version (KIP-631) */
    FRAMING_OWN_VERSION,   /* nothing; its first field is its version */
    FRAMING_RECORDS,       /* it is the content of a records field */
    FRAMING_LEGACY_RECORDS /* it is a message of Kafka 0.7 */
} framing;

framing framing_of(const message *m);

/** Returns the message with this name in a folder of schemas/, or NULL. */
const message *sample_find(const model *m, const char *folder, const char *name);

/**
 * Returns the sample in hex, for the caller to free; NULL if it has too many fields or its header has no schema.
 * A request or response has its size and header, and a structure its framing. `over` may supply the header.
 * With `has_tags`, every tagged field is present, with values that differ from the defaults: Kafka omits the others.
 */
char *sample_hex(const model *m, const overlay *over, const message *body, int version, bool has_tags);

#endif
