/* mistakes.h
 * Names the likely mistake in a message that does not fit its schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_MISTAKES_H
#define KAFKA_SUMMARY_MISTAKES_H

#include "message_summary.h"

typedef enum {
    KAFKA_OTHER_HEADER,
    KAFKA_OTHER_VERSION,
    KAFKA_LENGTH_TYPE, /* counts or lengths are compact where they should not be, or the opposite */
    KAFKA_COMPACT_CLIENT_ID,
    KAFKA_NO_TAG_COUNT,
    KAFKA_WRONG_MARKER, /* of a nullable struct */
    KAFKA_WRONG_TAG_SIZE,
    KAFKA_PLAIN_COUNT,   /* a compact count or length is N instead of N + 1 */
    KAFKA_SHORT_RECORDS, /* the length of a records field is too small */
    KAFKA_EARLY_END,     /* this is named only beside another mistake that gives the same bytes */
    KAFKA_ODD_REFUSAL    /* only the error code of a refusal (KIP-511) can be read */
} kafka_mistake_kind;

/** In packet scope. */
typedef struct kafka_mistake {
    struct kafka_mistake *next; /* another one that fits the same bytes; NULL: none */
    kafka_mistake_kind kind;
    uint32_t at;      /* offset of the first wrong byte, or else of the body */
    bool has_failed;  /* in the first one: the message cannot be read to the end of its schema; else it was misread */
    const char *text; /* without a final period */
} kafka_mistake;

/** Zero for a message that fits, or whose only flaw is spare bytes after its last field. */
typedef struct {
    const kafka_mistake *mistake; /* NULL: no other reading fits exactly, or the message is too plain to prove one */
    bool is_malformed;            /* not even its error codes can be trusted */
} kafka_verdict;

/** The text of a mistake, or a sentence with the texts of all that fit. It has no final period. */
char *kafka_describe_mistakes(wmem_allocator_t *pool, const kafka_mistake *first);

/** The schema of the body that `r` reads; NULL if the message is incomplete, or its API or version is unknown. */
const kafka_message *kafka_whole_body(const kafka_message_summary *message, const kafka_reader *r);

/**
 * For a message that lacks only its last 4 bytes and has no omissions: could its body, in `version`, end in those
 * bytes? Also true if trials of 64 KiB and 32 times the message cannot tell.
 */
bool kafka_can_be_completed(const kafka_message_summary *message, const kafka_reader *r, const kafka_message *body,
                            int16_t version);

/**
 * Judges the message that `r` reads, wherever `r` stands. Only one that has a kafka_whole_body() can be found at fault.
 * One that fits is read once; for others, the trials read at most 64 KiB and 32 times the message.
 */
kafka_verdict kafka_judge_encoding(const kafka_message_summary *message, const kafka_reader *r);

#endif
