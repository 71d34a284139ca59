/* client_rows.h
 * The rows of the table of clients: one for each client, topic and direction
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_CLIENT_ROWS_H
#define KAFKA_DIAGNOSIS_OUTPUT_CLIENT_ROWS_H

#include "diagnosis/harm/clients.h"
#include "types/labels.h"

/** Texts are escaped. Lists are sorted arrays of texts. */
typedef struct {
    kafka_usage sum; /* with `first_contact` and `all`; its topic and its private members are not to be used */
    char *topic;     /* NULL: the client has written and read no topic */
    const char *probable_topic;     /* if `topic` is an ID; NULL: none */
    char topic_id[KAFKA_UUID_TEXT]; /* empty: the client has used only the name */
    GPtrArray *details[KAFKA_DETAILS];
    GPtrArray *broker_racks, *codecs, *removed_versions;
    GPtrArray *libraries;    /* of all connections of the client, also those without a topic */
    GHashTable *partitions;  /* number -> the client's kafka_reading, or NULL */
    int64_t lag, commit_lag; /* of the fetched and of the committed offsets; KAFKA_ABSENT: unknown */
    kafka_moment advanced;   /* the last progress in those readings, without deliveries beyond a stuck offset */
    bool is_stuck;           /* in one of them */
} kafka_client_row;

#define KAFKA_ROW_ORDERS "lag and bytes", "client ID", "topic", "last progress"

/**
 * The selected rows of a capture that has ended, to be freed with g_ptr_array_unref(). `order` is a position in that
 * list. At 0, and among equal rows, followers come last; else the highest lag is first, and then the most bytes.
 */
GPtrArray *kafka_list_client_rows(unsigned order);

/** "produced", "fetched" or NULL. */
const char *kafka_flow_name(kafka_flow flow);

/** The first few texts of a list with commas between them; NULL if it is empty. To be freed with g_free(). */
char *kafka_join_texts(const GPtrArray *texts, unsigned most);

/** Milliseconds from the newest timestamp in the last records to their transfer. False if they have none. */
bool kafka_record_age(const kafka_client_row *row, int64_t *age);

#endif
