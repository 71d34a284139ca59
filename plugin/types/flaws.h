/* flaws.h
 * Violations after which a message can still be read
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_FLAWS_H
#define KAFKA_TYPES_FLAWS_H

#include <stdint.h>

/** In ascending order of severity. What Kafka does is from MessageDataGenerator, which writes its readers. */
typedef enum {
    KAFKA_NO_FLAW,

    /* Kafka reads the message as it was meant. */
    KAFKA_UNSORTED_TAG, /* `number` is the tag */
    KAFKA_ODD_MARKER,   /* of a nullable struct: `number` is neither -1 nor 1 */
    KAFKA_ODD_NULL,     /* `number` is a length below -1 */

    /* Kafka ignores the size of a tagged field that it knows, and so takes the spare bytes for the next field. */
    KAFKA_PADDED_TAG, /* `number` bytes follow the content */

    /* Kafka cannot parse the message, or reads beyond the tagged field. */
    KAFKA_MISPLACED_TAG, /* the schema has the tag `number` only in other versions */
    KAFKA_LONG_STRING,
    KAFKA_FORBIDDEN_NULL,
    KAFKA_BROKEN_TAG /* the content of the tagged field cannot be decoded; `number` is its size */
} kafka_flaw_kind;

#define KAFKA_LAST_TOLERATED_FLAW KAFKA_ODD_NULL
#define KAFKA_FIRST_REFUSED_FLAW  KAFKA_MISPLACED_TAG

typedef struct {
    kafka_flaw_kind kind;
    int hf;      /* 0: it is not of a field that the schema has */
    uint32_t at; /* the offset of a wrong byte */
    int32_t number;
} kafka_flaw;

#endif
