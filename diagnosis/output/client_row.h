/* client_row.h
 * A row of the table of clients
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_CLIENT_ROW_H
#define KAFKA_DIAGNOSIS_OUTPUT_CLIENT_ROW_H

#include "diagnosis/harm/client_details.h"
#include "diagnosis/harm/share_outcomes.h"
#include "types/labels.h"

/** A lag, added up over partitions. */
typedef struct {
    int64_t sum;     /* KAFKA_ABSENT: it is known in no partition */
    int64_t unknown; /* a lower bound of the partitions in which it is not known */
} kafka_lag_sum;

/** Texts are escaped. Lists are sorted arrays of texts. */
typedef struct {
    kafka_usage sum; /* with `first_contact` and `all`; its topic and its private members are not to be used */
    char *topic;     /* NULL: the client has written and read no topic */
    const char *probable_topic;     /* if `topic` is an ID; NULL: none */
    char topic_id[KAFKA_UUID_TEXT]; /* empty: the client has used only the name */
    GPtrArray *details[KAFKA_DETAILS];
    GHashTable *counts[KAFKA_DETAILS]; /* the records of each detail; for brokers, of each of `broker_racks` */
    bool is_inherited[KAFKA_DETAILS];  /* only other requests of the client have shown it */
    GPtrArray *broker_racks, *codecs, *removed_versions;
    GPtrArray *libraries;          /* of all connections of the client, also those without a topic */
    GHashTable *partitions;        /* the set of numbers in its messages */
    GHashTable *readings;          /* partition number -> the kafka_reading that counts for its lag */
    kafka_lag_sum lag, commit_lag; /* of the fetched and of the committed offsets */
    uint64_t repeated;             /* see kafka_deliveries */
    kafka_ack_counts acknowledged; /* by a share consumer */
    bool may_mix_groups;           /* several groups share its client ID, and their fetches cannot be told apart */
    bool is_connected;             /* the last Fetch of one of its readings was on a connection that is still open */
    bool is_refused;               /* one of its fetch offsets is out of range */
    bool has_loaded; /* it has only read its partitions to their ends, and its lag has arisen long afterwards */
    bool is_selected;
} kafka_client_row;

#endif
