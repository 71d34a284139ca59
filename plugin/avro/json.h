/* json.h
 * JSON that others have written: schemas, and what a registry says
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_AVRO_JSON_H
#define KAFKA_AVRO_JSON_H

#include <epan/packet.h>
#include <stdint.h>

#define KAFKA_LONGEST_SCHEMA (1u << 20) /* bytes of a schema's text */

/** A JSON value. All functions accept NULL, which stands for null and for a missing value, and any type of value. */
typedef struct json_object kafka_json;

/**
 * Parses UTF-8 text of `length` bytes. NULL if it is no JSON, or nested too deeply. What it takes is some 20 times the
 * length, which is for the caller to limit. To be freed with kafka_json_free(). Comments and a BOM are skipped.
 */
kafka_json *kafka_json_parse(const char *text, size_t length);
void kafka_json_free(kafka_json *root);

/**
 * The same, within a budget of bytes, from which it takes the length, and 32 bytes for each value: those take longest.
 * NULL also if that is more than what is left, or than the length and `max_values` cost; then `is_refused` is set.
 */
kafka_json *kafka_json_parse_within(size_t *budget, size_t max_values, const char *text, size_t length,
                                    bool *is_refused);

/**
 * Is the text, of `length` bytes, JSON by the letter of RFC 8259, and not nested too deeply? kafka_json_parse() also
 * takes what others write in its place, such as NaN.
 */
bool kafka_json_is_valid(const char *text, size_t length);

/** The member of an object if it is a string, an integer, an array or an object; else NULL or -1. `object` may be NULL.
 */
const char *kafka_json_string(kafka_json *object, const char *name);
int64_t kafka_json_integer(kafka_json *object, const char *name);
kafka_json *kafka_json_array(kafka_json *object, const char *name);

/** A copy of somebody's text in UTF-8 that fits into a line: `longest` bytes at most, control characters replaced. */
char *kafka_json_line(wmem_allocator_t *pool, const char *text, size_t longest);

kafka_json *kafka_json_member(kafka_json *object, const char *name);
bool kafka_json_is_object(const kafka_json *node);
bool kafka_json_is_array(const kafka_json *node);

/** The number of elements; 0 for anything but an array. */
unsigned kafka_json_length(const kafka_json *array);
kafka_json *kafka_json_element(const kafka_json *array, unsigned i);

/** The text that a node is; NULL if it is none. */
const char *kafka_json_text(kafka_json *node);

#endif
