/* builder.h
 * Fills the summary of a message from its roles: the only code that depends on the order of fields
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_BUILDER_H
#define KAFKA_SUMMARY_BUILDER_H

#include "message_summary.h"
#include "mistakes.h"

/** Maximum length of each list in a summary. */
#define KAFKA_MAX_ROWS 250000

/** The state while a message is read. An element is identified as in kafka_reader. */
typedef struct {
    kafka_message_summary summary;
    wmem_allocator_t *pool;
    char *spare; /* memory for further rows */
    size_t spare_size;
    kafka_origin origin; /* of the fields that follow; set by the caller */
    bool is_full;        /* a list has reached KAFKA_MAX_ROWS */
    bool may_be_behind;  /* a partition without records may have some: the response is full, or names a replica */
    bool is_judged;      /* `verdict` is valid */
    kafka_verdict verdict;

    kafka_topic_row *topic;         /* the current one; NULL: none */
    kafka_partition_row *partition; /* the current one; NULL: none */
    const kafka_field *group;
    kafka_error_row *early_errors; /* the first error of `error_element`, whose subject may still follow */
    uint32_t topic_element, partition_element, group_element, error_element;
    uint32_t topic_depth, group_depth;
    uint32_t coded_element; /* that had the last error code, even if that was 0 */
    const kafka_field *node_id, *host, *port, *member;
    int64_t first_acquired;

    kafka_field *last_field;
    kafka_topic_row *last_topic;
    kafka_partition_row *last_partition;
    kafka_error_row *last_error;
    kafka_broker_row *last_broker;
    kafka_member_row *last_member;
    unsigned fields, topics, partitions, errors;
} kafka_summary_builder;

/** Begins the summary of the message that `r` is about to read. `builder` must be zero. */
void kafka_begin_message_summary(kafka_summary_builder *builder, const kafka_reader *r,
                                 kafka_conversation *conversation, const kafka_transport *transport, unsigned ordinal,
                                 bool is_request);

/** Adds a field. Fields must be added in wire order. */
void kafka_add_to_summary(kafka_summary_builder *builder, const kafka_reader *r, kafka_role role,
                          const kafka_value *value);

/** Notes an error code of 0. */
static inline void
kafka_add_success(kafka_summary_builder *builder, const kafka_reader *r)
{
    builder->coded_element = r->element;
    if (r->depth == 1)
        builder->summary.successes++;
}

/** Adds a partition that the message does not name itself. `topic` may be NULL, and must outlive the summary. */
void kafka_add_implied_partition(kafka_summary_builder *builder, const char *topic, int32_t partition);

/** Makes the fields that follow belong to such a partition; `row` may be NULL. */
void kafka_select_partition(kafka_summary_builder *builder, kafka_partition_row *row);

/**
 * The verdict on the message that `r` is reading. The first call reads the whole message in a trial, so ask only when
 * a value is about to be kept or judged before the summary is complete.
 */
const kafka_verdict *kafka_verdict_on(kafka_summary_builder *builder, const kafka_reader *r);

/** Replaces that verdict: the message was misread. */
static inline void
kafka_distrust(kafka_summary_builder *builder)
{
    builder->verdict.is_malformed = builder->is_judged = true;
}

/** Are the values of that message facts? This has the same cost. */
static inline bool
kafka_is_credible(kafka_summary_builder *builder, const kafka_reader *r)
{
    const kafka_verdict *verdict = kafka_verdict_on(builder, r);

    return !verdict->is_malformed && !verdict->mistake;
}

/**
 * Completes the summary, also after an exception, and withholds the values of a message that does not fit. Adds expert
 * infos to `tree` for its likely mistake, and if a list has reached its limit.
 */
void kafka_end_message_summary(kafka_summary_builder *builder, const kafka_reader *r, proto_tree *tree);

#endif
