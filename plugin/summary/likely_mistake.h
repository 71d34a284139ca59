/* likely_mistake.h
 * A mistake of an encoder that explains why a message does not fit its schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_LIKELY_MISTAKE_H
#define KAFKA_SUMMARY_LIKELY_MISTAKE_H

#include <stdint.h>
#include <wsutil/wmem/wmem.h>

typedef enum {
    KAFKA_OTHER_HEADER,
    KAFKA_OTHER_VERSION,
    KAFKA_LENGTH_TYPE, /* counts or lengths are compact where they should not be, or the opposite */
    KAFKA_COMPACT_CLIENT_ID,
    KAFKA_NO_TAG_COUNT,
    KAFKA_WRONG_MARKER, /* of a nullable struct */
    KAFKA_WRONG_TAG_SIZE,
    KAFKA_PLAIN_COUNT,   /* a compact count or length is N instead of N + 1 */
    KAFKA_WRONG_FIELD,   /* a field is missing, extra or of another width, or a tag count is extra */
    KAFKA_SHORT_RECORDS, /* the length of a records field is too small */
    KAFKA_EARLY_END,     /* this is named only beside another mistake that gives the same bytes */
    KAFKA_ODD_REFUSAL    /* only the error code of a refusal (KIP-511) can be read */
} kafka_mistake_kind;

/** In packet scope. */
typedef struct kafka_mistake {
    struct kafka_mistake *next; /* a less likely one that fits the same bytes; NULL: none */
    kafka_mistake_kind kind;
    uint32_t at;      /* offset of the first wrong byte, or else of the body */
    bool has_failed;  /* in the first one: the message cannot be read to the end of its schema; else it was misread */
    bool has_more;    /* in the first one: more mistakes fit about as well as those in the list */
    const char *text; /* without a final period */
} kafka_mistake;

/** What follows the text of each mistake in the list: "", or words in parentheses after a space. */
const char *kafka_doubt_about(const kafka_mistake *first);

/** The text of a mistake, or a sentence with the texts of all in its list. It has no final period. */
char *kafka_describe_mistakes(wmem_allocator_t *pool, const kafka_mistake *first);

#endif
