/* labels.h
 * How numbers are written in the tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_LABELS_H
#define KAFKA_TYPES_LABELS_H

#include <epan/packet.h>
#include <epan/unit_strings.h>

#include "wireshark/compat.h"

/** Milliseconds since 1970, or before it, as Wireshark has times. */
nstime_t kafka_time_of(int64_t ms);

/*
 * Functions for BASE_CUSTOM fields: Wireshark calls them when it needs the
 * label, and not before. `out` has room for ITEM_LABEL_LENGTH bytes.
 */

/**
 * Milliseconds since 1970, an int64, as a time in UTC and the number; the number
 * alone if negative.
 */
void kafka_format_timestamp(char *out, uint64_t value);

/**
 * The same, where -1 asks for the latest offset, -2 for the earliest, and so on
 * (KIP-734, KIP-405, KIP-1005, KIP-1023).
 */
void kafka_format_offset_time(char *out, uint64_t value);

/** The length of a compact type as it is on the wire: one more than the length, 0 for null (KIP-482). */
void kafka_format_compact_length(char *out, uint32_t value);

/**
 * The names of the bits that are set, for generated functions; `names` maps bit
 * numbers. Unnamed bits are shown by number.
 */
void kafka_format_bits(char *out, uint32_t value, const value_string *names);

#define KAFKA_UUID_TEXT 23               /* room for kafka_format_uuid's text and its end */

/**
 * 16 bytes in the form in which Kafka writes a UUID: base64url without padding.
 * `out` has room for KAFKA_UUID_TEXT.
 */
void kafka_format_uuid(char *out, const uint8_t *bytes);

/** "1 element", "2 elements". */
extern const unit_name_string kafka_units_elements;

/*
 * Equivalents of Wireshark's units and of proto_checksum_vals. On Windows, the address of data in another DLL is not a
 * constant, so field tables cannot refer to the originals.
 */
extern const unit_name_string kafka_units_milliseconds, kafka_units_seconds, kafka_units_bytes;
extern const value_string kafka_checksum_statuses[];

/** The name of a value in a plain or extended value_string; NULL if it has none, or if the field has another form. */
const char *kafka_name_of_number(const header_field_info *field, int64_t number);

#endif
