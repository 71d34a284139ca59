/* value.h
 * The value of a field that means something beyond its message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_VALUE_H
#define KAFKA_TYPES_VALUE_H

#include <epan/packet.h>

#include "roles.h"

/** How the length before a field lies on the wire. */
typedef enum { LENGTH_INT16, LENGTH_INT32, LENGTH_VARINT, LENGTH_COMPACT } length_kind;

/** The value of a field that has a role; which member is set follows from the field's type. */
typedef struct {
    uint32_t offset;                    /* of the value in the reader's tvb, a string's without its prefix */
    int32_t length;                     /* in bytes; -1: null */
    int64_t number;                     /* of integer types and bool; the wire length of records; else 0 */
    proto_item *item;                   /* that shows it; its parent if the field has none; NULL without a tree */
    int hf;                             /* of the field; 0: it is computed, and has none */
} kafka_value;

#endif
