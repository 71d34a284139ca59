/* protobuf_tokens.h
 * Splits the text of a .proto file into tokens
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_TOKENS_H
#define KAFKA_VALUES_PROTOBUF_TOKENS_H

#include <stddef.h>

/** A name with its dots, a number, a text in quotes, or any other character. */
typedef struct {
    const char *text;
    size_t length; /* 0 at the end of the file */
} kafka_token;

/** Returns the position after any white space and comments. */
const char *kafka_skip_blanks(const char *at);

/** Returns the next token, and moves `at` past it. */
kafka_token kafka_next_token(const char **at);

bool kafka_token_is(kafka_token t, const char *text);

/** Returns whether a token is `export` or `local`, and `rest` begins with the message or enum that it applies to. */
bool kafka_is_visibility(kafka_token t, const char *rest);

#endif
