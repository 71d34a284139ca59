/* analyzer.h
 * What an analyzer is, and the events that it receives
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_ANALYZER_H
#define KAFKA_DIAGNOSIS_CORE_ANALYZER_H

#include "cluster/groups.h"
#include "cluster/error_codes.h"
#include "conversation/apis.h"
#include "conversation/bootstrap.h"
#include "diagnosis/model/demand.h"
#include "diagnosis/model/nodes.h"
#include "findings.h"
#include "observer/observer.h"

/*
 * Analyzers run on the first pass, after the cluster model has been updated. They see neither a tvb nor the tree. They
 * receive no messages of Kafka 0.7, and none from the second leg of a connection that was captured twice.
 *
 * A capture may lack any packet, and a message may be partial or arrive after later frames. That something was not seen
 * is evidence only if the connection shows that nothing is missing.
 *
 * State lives in `event->state` and in tables (state/table.h), never in static variables: the end of the capture is
 * judged after a savepoint, and rolled back if more frames follow. Connections and exchanges are freed, so state keeps
 * a kafka_connection_ref or a number instead of a pointer to them.
 *
 * Every connection pays for `state_size`. Evidence that a healthy connection never has belongs in a table with owners,
 * under kafka_key_of_connection().
 */

/** Members that do not apply to an event are zero. */
typedef struct {
    kafka_moment now;
    const kafka_connection *connection;
    void *state; /* the analyzer's own for this connection: `state_size` bytes, initially zero */

    const kafka_message_summary *message;
    const kafka_request *request; /* the message itself, or the request that it answers; NULL: not captured */
    const kafka_group_state *group;

    const kafka_tcp_segment *segment; /* follows the messages that end in it */
    bool is_from_client;
    uint32_t new_bytes; /* 0 for a retransmission, a copy or a late segment */

    const kafka_failure *setback; /* for on_setback */
    const kafka_episode *episode; /* for on_setback: it includes the setback. Valid during the call */
} kafka_event;

typedef void (*kafka_handler)(const kafka_event *event);

/** All members are optional. */
typedef struct {
    kafka_cause *const *causes; /* KAFKA_CAUSES(): those that it reports, the weightiest first */
    const int16_t *apis;        /* KAFKA_APIS(): whose messages it receives; NULL: all */
    const kafka_role *roles;    /* KAFKA_ROLES(): what their summaries must have beyond `model_roles` in observer.c */
    size_t state_size;

    kafka_handler on_request;
    kafka_handler on_response;
    kafka_handler on_unreadable; /* a malformed message without a header, which has no exchange */
    kafka_handler on_violation;  /* first, a message of any API that has `violations`; it may have no exchange */
    kafka_handler on_segment;
    /* This has the members of the event in which harm/ has found it, if any, whatever `apis` says. */
    kafka_handler on_setback;
    kafka_handler on_end;          /* once for each connection: when it, or its part of the capture, ends */
    kafka_handler on_retired;      /* later, when its faults are final; also for second legs, and without `state` */
    kafka_table *const *concluded; /* KAFKA_TABLES(): their entries are concluded when the capture ends */
    kafka_handler on_capture_end;  /* after all of these */
    kafka_handler on_outcomes;     /* last, when the episodes have their outcomes: see kafka_first_episode() */
} kafka_analyzer;

#define KAFKA_CAUSES(...) ((kafka_cause *const[]){ __VA_ARGS__, NULL })
#define KAFKA_TABLES(...) ((kafka_table *const[]){ __VA_ARGS__, NULL })
#define KAFKA_APIS(...)   ((const int16_t[]){ __VA_ARGS__, KAFKA_ABSENT })

/** An occurrence in the frame or message of an event, with the client as its subject. */
static inline kafka_occurrence
kafka_occurrence_at(const kafka_event *event, kafka_cause *cause)
{
    return (kafka_occurrence){
        .cause = cause,
        .subject.client = event->connection->client,
        .connection = kafka_ref(event->connection),
        .when = event->now,
        .ordinal = event->message ? event->message->ordinal : 0,
    };
}

/** An occurrence without a subject that counts once however often it is reported. The longest represents them. */
static inline kafka_occurrence
kafka_occurrence_between(kafka_cause *cause, kafka_sighting first, kafka_sighting last)
{
    return (kafka_occurrence){
        .cause = cause,
        .connection = last.connection,
        .when = last.when,
        .weight = last.when.ns - first.when.ns,
        .total = 1,
        .since = first,
    };
}

/** A variant that makes each event a finding of its own, with its own times. */
static inline const void *
kafka_variant_of(kafka_sighting first)
{
    return GUINT_TO_POINTER(first.when.frame);
}

/** The frame of an event. */
static inline kafka_sighting
kafka_sighting_at(const kafka_event *event)
{
    return kafka_sighting_of(event->connection, event->now);
}

/** The key of a row's partition, for a client, a cluster or anything else. */
static inline kafka_key
kafka_key_of_row(const void *first, const kafka_partition_row *row)
{
    return (kafka_key){ first, kafka_topic_of(row->topic), row->partition };
}

/**
 * A topic that was known only by its ID often gets its name from the lookup that follows a failure. Returns the key
 * under which the table has the entry. Its `second` is the topic.
 */
static inline kafka_key
kafka_with_earlier_topic(kafka_table *table, kafka_key key)
{
    const kafka_topic *topic = key.second;
    kafka_key earlier = { key.first, topic ? topic->predecessor : NULL, key.number };

    return earlier.second && kafka_table_find(table, earlier) ? earlier : key;
}

/** The sum of kafka_delivered_records() in a message. */
static inline int64_t
kafka_record_count(const kafka_message_summary *message)
{
    int64_t count = 0;

    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        count += row->records ? kafka_delivered_records(row->records) : 0;
    return count;
}

#define KAFKA_PLURAL(count) ((count) == 1 ? "" : "s")

/** The name of an API, for sentences. */
static inline const char *
kafka_api_name(int16_t key)
{
    return kafka_api_of(key) ? kafka_api_of(key)->name : "unknown API";
}

#endif
