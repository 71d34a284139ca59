/* violations.h
 * The rules of the protocol, and the violations in a message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_RULES_VIOLATIONS_H
#define KAFKA_DIAGNOSIS_RULES_VIOLATIONS_H

#include "summary/message_summary.h"

typedef enum {
    KAFKA_RULE_ORDER,
    KAFKA_RULE_CORRELATION_ID,
    KAFKA_RULE_NO_RESPONSE,
    KAFKA_RULE_OFFERED_VERSION,
    KAFKA_RULE_LOGIN,
    KAFKA_RULE_SIZE,
    KAFKA_RULE_HEADER_VERSION,
    KAFKA_RULE_SCHEMA,
    KAFKA_RULE_UNREADABLE,
    KAFKA_RULE_BODY_VERSION,
    KAFKA_RULE_UNREADABLE_VERSION,
    KAFKA_RULE_COMPACT_LENGTH,
    KAFKA_RULE_LENGTH_TYPE,
    KAFKA_RULE_CLIENT_ID,
    KAFKA_RULE_TAG_COUNT,
    KAFKA_RULE_TAG_SIZE,
    KAFKA_RULE_TAG_ORDER,
    KAFKA_RULE_MARKER,
    KAFKA_RULE_ODD_MARKER,
    KAFKA_RULE_REFUSAL,
    KAFKA_RULE_NULL,
    KAFKA_RULE_ODD_NULL,
    KAFKA_RULE_STRING_LENGTH,
    KAFKA_RULE_TAG_VERSION,
    KAFKA_RULE_TRAILING_BYTES,
    KAFKA_RULE_SOFTWARE_NAME,
    KAFKA_RULE_TOPIC_NAME,
    KAFKA_RULE_INTERNAL_TOPIC,
    KAFKA_RULE_ACKS,
    KAFKA_RULE_ACL,
    KAFKA_RULE_SUBSCRIPTION,
    KAFKA_RULE_ONE_BATCH,
    KAFKA_RULE_AFTER_BATCH,
    KAFKA_RULE_BATCH_LENGTH,
    KAFKA_RULE_WHOLE_BATCH,
    KAFKA_RULE_MAGIC,
    KAFKA_RULE_BASE_OFFSET,
    KAFKA_RULE_RECORD_COUNT,
    KAFKA_RULE_CONTROL,
    KAFKA_RULE_TIMESTAMP_TYPE,
    KAFKA_RULE_PRODUCER,
    KAFKA_RULE_TRANSACTION,
    KAFKA_RULE_COMPRESSION,
    KAFKA_RULE_LZ4_FRAME,
    KAFKA_RULE_AFTER_LZ4,
    KAFKA_RULE_KEY,
    KAFKA_RULE_CRC,
    KAFKA_RULE_DAMAGE,
    KAFKA_RULE_RECORD_FORMAT,
    KAFKA_RULE_MESSAGE_FORMAT,
    KAFKA_RULE_OFFSET_DELTAS,
    KAFKA_RULE_BATCH_ORDER,
    KAFKA_RULE_FETCH_FORMAT,
    KAFKA_RULE_FETCH_ZSTD,
    KAFKA_RULES
} kafka_rule_id;

/** Whether a message breaks one of these depends on its schema. */
#define KAFKA_FIRST_SCHEMA_RULE KAFKA_RULE_HEADER_VERSION
#define KAFKA_LAST_SCHEMA_RULE  KAFKA_RULE_TRAILING_BYTES

/** From this version on, a Fetch gets its first batch even above its limits (KIP-74). */
#define KAFKA_FIRST_WITH_WHOLE_BATCH 3

/** What the receiver of a message does about a violation. */
typedef enum {
    KAFKA_TOLERATES, /* or at least some receivers do */
    KAFKA_MISREADS,  /* or fails in a way that the wire does not show */
    KAFKA_REJECTS,   /* with an error code */
    KAFKA_CLOSES     /* at once, or after it has waited in vain */
} kafka_reaction;

/** Who can mend a violation. */
typedef enum {
    KAFKA_SENDER, /* the library of the client, or the software of the broker */
    KAFKA_APPLICATION,
    KAFKA_PRODUCER, /* the library that wrote a batch which is now fetched */
    KAFKA_MEMBER,   /* the library of a group member whose metadata the broker passes on */
    KAFKA_DISK
} kafka_mender;

typedef struct {
    kafka_reaction reaction;
    const char *errors; /* names of the error codes that a violation causes, separated by spaces */
    const char *text;   /* the rule and its consequence, in whole sentences */
    kafka_mender of_request, of_response;
} kafka_rule;

extern const kafka_rule kafka_rules[KAFKA_RULES];

/** The sender of the message has broken a rule. In packet scope. */
typedef struct kafka_violation {
    struct kafka_violation *next;
    kafka_rule_id rule;
    const kafka_topic_row *topic; /* may be NULL */
    uint32_t at;                  /* offset of a byte of the field in the message */
    const char *text;             /* what the message has instead, without a final period */
    const char *format;           /* of the text: it tells the ways to break a rule apart */
} kafka_violation;

/** Adds a violation, unless the message already has one of this rule and topic, or very many. */
void kafka_add_violation(kafka_message_summary *message, wmem_allocator_t *pool, kafka_rule_id rule,
                         const kafka_topic_row *topic, uint32_t at, const char *format, ...) G_GNUC_PRINTF(6, 7);

/** Adds a violation to the summary of a kafka_dissection: the rule, a topic row or NULL, the offset, and a text. */
#define KAFKA_VIOLATION(m, ...) kafka_add_violation(&(m)->builder.summary, (m)->reader.pinfo->pool, __VA_ARGS__)

#endif
