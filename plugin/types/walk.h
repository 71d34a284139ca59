/* walk.h
 * The state of a trial that looks for the next records field of a message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_WALK_H
#define KAFKA_TYPES_WALK_H

#include <stdint.h>

#define KAFKA_WALK_DEPTH 4 /* levels of nested arrays that have a bookmark */

/** The last element of an array of structs that a trial has reached. */
typedef struct {
    uint32_t array; /* offset of the array's first element */
    uint32_t element;
    int32_t number; /* of that element, from 0 */
} kafka_bookmark;

/**
 * A generated function can't be suspended, so it is run again whenever more of the message has arrived. Bookmarks let
 * it jump over the elements that it has read before, which keeps the cost linear. Initially zero.
 */
typedef struct kafka_walk {
    kafka_bookmark bookmarks[KAFKA_WALK_DEPTH];
    unsigned depth;
    uint32_t jumped;         /* bytes that the last trial did not read again */
    uint32_t records_offset; /* of the content of the last records field that was found */
    uint32_t records_length; /* on the wire */
} kafka_walk;

#endif
