/* signatures.h
 * Tells compressed data by its first bytes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_COMPRESSION_SIGNATURES_H
#define KAFKA_COMPRESSION_SIGNATURES_H

#include "decompress.h"

/** The name of the format whose signature the data begins with; NULL if it has none, or that of the declared codec. */
const char *kafka_other_signature(kafka_codec declared, const uint8_t *data, size_t length);

#endif
