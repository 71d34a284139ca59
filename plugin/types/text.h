/* text.h
 * Bytes that are text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_TEXT_H
#define KAFKA_TYPES_TEXT_H

#include "ascii.h"
#include "line.h"
#include "reader.h"

/** Is it UTF-8 without control characters other than tabs, line ends and escapes? Not if it is empty. */
bool kafka_is_text(const uint8_t *bytes, size_t length);

/** Is it UTF-8? Unlike text, it may have any control character, also NUL. */
bool kafka_is_utf8(const uint8_t *bytes, size_t length);

/**
 * The length of the text that the bytes are, without a last character that was cut if they are not the whole of it.
 * 0 if they are no text.
 */
size_t kafka_text_length(const uint8_t *bytes, size_t length, bool is_whole);

/** The text of a string that is not null, in packet scope. */
static inline const char *
kafka_string_of(const kafka_reader *r, const kafka_value *value)
{
    return kafka_text_at(r->pinfo->pool, r->tvb, value->offset, value->length);
}

/** How many bytes of a text in UTF-8 there is room for: `longest` at most, and no part of a character. */
size_t kafka_length_within(const char *text, size_t longest);

/** Sets the label "NAMESUFFIX: VALUE". One that is too long ends in "...", and its name stays as it is. */
void kafka_set_named_label(proto_item *item, const char *name, const char *suffix, const char *value);

#define KAFKA_LONGEST_TOPIC 249   /* bytes of a topic's name, as brokers allow it: Kafka's class Topic */
#define KAFKA_LONGEST_NAME  32767 /* of any other name: a string's length was an int16 for long */

/** Is it what brokers allow as a topic's name, or empty? */
bool kafka_is_topic(const uint8_t *name, int32_t length);

/** A name that other fields of the message are read by: where it lies, and its text once it was needed. */
typedef struct {
    uint32_t offset;  /* in the reader's tvb */
    uint32_t length;  /* in bytes; 0: there is none */
    const char *text; /* in packet scope; NULL: not needed yet */
} kafka_name;

/** The name that a field has just given; none if it is null or longer than `longest`, which no name is. */
kafka_name kafka_name_at(const kafka_value *value, uint32_t longest);

/** Its text, copied once however often it is asked for; NULL if there is none. */
const char *kafka_name_text(kafka_name *name, const kafka_reader *r);

/**
 * Has the label of an item of bytes show an address as such, and of others the first only. Wireshark 4.4 and
 * later show as many as a label has place for, and cut off what is added behind
 * them. Nothing if the item is NULL or in a tree that is not visible.
 */
void kafka_shorten_bytes(proto_item *item, const kafka_reader *r, const uint8_t *bytes, size_t length);

/**
 * Has the label of an item of bytes show them as text, in quotes, if they are text:
 * all of it or its beginning. What is behind that is not looked at. Nothing if the
 * item is NULL or in a tree that is not visible.
 */
void kafka_show_text(proto_item *item, const kafka_reader *r, const kafka_value *value);

/** Does the value begin with this text? */
bool kafka_begins_with(const kafka_reader *r, const kafka_value *value, const char *text);

/** A text in the reader's tvb, escaped: at most `longest` bytes of it, with an ellipsis if there are more. */
const char *kafka_format_text(const kafka_reader *r, uint32_t offset, int32_t length, int32_t longest);

/** Appends the same; nothing if it is null or empty. */
void kafka_append_text(kafka_line *line, const kafka_reader *r, uint32_t offset, int32_t length, int32_t longest);

/** The same of a text in UTF-8. */
const char *kafka_escape(const kafka_reader *r, const char *text, size_t longest);

/** A text that is only the beginning if `is_cut`: with an ellipsis then, in packet scope. */
const char *kafka_with_ellipsis(const kafka_reader *r, const char *text, bool is_cut);

/** The name that an integer field has for a value, or NULL. */
const char *kafka_value_name(const header_field_info *field, uint32_t number);

/**
 * Whether a number only says "none", "unknown", "not given", "unchanged" or "default", so that a summary can leave it
 * out. False for special values that state a fact, such as acks ALL or LEAVE_GROUP, and for values that are no numbers.
 */
bool kafka_is_unset(const kafka_value *value);

/**
 * The value of a field in short: the name alone if it has one, a number in its unit or, if it is large, only its
 * readable form, or a text of at most `longest` bytes, with an ellipsis if there is more, in which control characters are
 * escaped. In packet scope; "" for null and for what has no text. A name that depends on another field is not used.
 */
const char *kafka_format_value(const kafka_reader *r, const kafka_value *value, int longest);

#endif
