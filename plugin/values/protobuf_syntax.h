/* protobuf_syntax.h
 * Finds a syntax error in a .proto file
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_SYNTAX_H
#define KAFKA_VALUES_PROTOBUF_SYNTAX_H

/**
 * Returns the line, from 1, in which the first faulty statement begins, or 0. This checks only what decides where
 * declarations begin and end, so it accepts some files that protoc rejects.
 */
unsigned kafka_find_syntax_error(const char *text);

#endif
