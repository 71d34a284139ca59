/* findings.c
 * Findings: what analyzers report, merged by cause and subject
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "findings.h"

#include "cluster/table.h"

#define MAX_ANNOTATIONS 10 /* of a message or frame, which could otherwise have thousands */
#define WHOLE_FRAME     UINT32_MAX

static kafka_table key_parts = KAFKA_TABLE_OF(bool); /* the address of an entry stands for its key in a longer one */
static kafka_table findings = KAFKA_TABLE_OF(kafka_finding);
static kafka_table annotations = KAFKA_TABLE_OF(kafka_annotation *);

static kafka_key
annotation_key(uint32_t frame, unsigned ordinal)
{
    return (kafka_key){ .number = (int64_t)((uint64_t)frame << 32 | ordinal) };
}

const kafka_annotation *
kafka_message_annotations(uint32_t frame, unsigned ordinal)
{
    kafka_annotation **list = kafka_table_find(&annotations, annotation_key(frame, ordinal));

    return list ? *list : NULL;
}

const kafka_annotation *
kafka_frame_annotations(uint32_t frame)
{
    return kafka_message_annotations(frame, WHOLE_FRAME);
}

/* NULL if the occurrence gets none. */
static kafka_annotation *
add_annotation(const kafka_occurrence *occurrence, const kafka_finding *finding)
{
    kafka_cause *cause = occurrence->cause;

    if (cause->placement == KAFKA_ELSEWHERE)
        return NULL;

    unsigned ordinal = cause->placement == KAFKA_ON_FRAME ? WHOLE_FRAME : occurrence->ordinal;
    kafka_annotation **list = kafka_table_get(&annotations, annotation_key(occurrence->when.frame, ordinal));
    if (!list ||
        (*list && ((*list)->number == MAX_ANNOTATIONS || (ordinal == WHOLE_FRAME && (*list)->finding == finding))))
        return NULL;

    kafka_annotation *added = wmem_new(wmem_file_scope(), kafka_annotation);
    *added = (kafka_annotation){
        *list, cause, finding, NULL, occurrence->value, occurrence->at, *list ? (*list)->number + 1 : 1
    };
    return *list = added;
}

static kafka_finding *
finding_of(const kafka_occurrence *occurrence)
{
    const kafka_subject *subject = &occurrence->subject;
    const void *who = kafka_table_get(&key_parts, (kafka_key){ subject->client, subject->broker, 0 });
    const void *what =
        kafka_table_get(&key_parts, (kafka_key){ subject->topic, subject->group, (intptr_t)subject->variant });
    kafka_finding *finding =
        who && what ? kafka_table_get(&findings, (kafka_key){ who, what, (intptr_t)occurrence->cause }) : NULL;

    if (finding && !finding->cause) {
        finding->cause = occurrence->cause;
        finding->subject = *subject;
        finding->severity = occurrence->cause->severity;
        finding->advice = occurrence->cause->advice;
        finding->first = finding->last = occurrence->when;
    }
    return finding;
}

/* Adds a number to a set. If the set is full, `replaces_last` makes room. */
static void
add_number(uint32_t *set, unsigned *count, unsigned capacity, uint32_t number, bool replaces_last)
{
    for (unsigned i = 0; i < *count; i++)
        if (set[i] == number)
            return;
    if (*count < capacity)
        set[(*count)++] = number;
    else if (replaces_last)
        set[capacity - 1] = number;
}

static void
add_example(kafka_finding *finding, const kafka_connection *connection, uint32_t frame, bool replaces_last)
{
    if (frame != 0)
        add_number(finding->frames, &finding->frame_count, KAFKA_FINDING_FRAMES, frame, replaces_last);
    if (!connection)
        return;
    if (!finding->first_connection)
        finding->first_connection = connection;
    finding->has_several_brokers |= connection->broker != finding->first_connection->broker;
    finding->has_other_streams |= finding->stream_count == KAFKA_FINDING_STREAMS;
    finding->has_incomplete |= connection->has_incomplete;
    add_number(finding->streams, &finding->stream_count, KAFKA_FINDING_STREAMS, connection->stream, replaces_last);
}

void
kafka_add_frame(kafka_finding *finding, const kafka_connection *connection, uint32_t frame)
{
    if (finding)
        add_example(finding, connection, frame, false);
}

kafka_finding *
kafka_report(const kafka_occurrence *occurrence, const char *format, ...)
{
    kafka_finding *finding = finding_of(occurrence);
    kafka_annotation *annotation = add_annotation(occurrence, finding);
    bool represents = finding && (finding->count == 0 || occurrence->weight > finding->weight);

    if (finding) {
        finding->count = occurrence->total > 0 ? MAX(finding->count, occurrence->total) : finding->count + 1;
        if (occurrence->since.frame != 0) {
            finding->has_other_streams |=
                occurrence->first_connection != occurrence->connection && occurrence->total > 2;
            if (occurrence->since.frame < finding->first.frame)
                finding->first = occurrence->since;
            add_example(finding, occurrence->first_connection, occurrence->since.frame, false);
        }
        if (occurrence->when.frame < finding->first.frame)
            finding->first = occurrence->when;
        if (occurrence->when.frame > finding->last.frame)
            finding->last = occurrence->when;
        add_example(finding, occurrence->connection, occurrence->when.frame, represents);
    }
    if (!annotation && !represents)
        return NULL;

    va_list arguments;
    va_start(arguments, format);
    const char *text = wmem_strdup_vprintf(wmem_file_scope(), format, arguments);
    va_end(arguments);
    if (annotation)
        annotation->text = text;
    if (!represents)
        return NULL;
    finding->summary = text;
    finding->weight = occurrence->weight;
    return finding;
}

void
kafka_set_evidence(kafka_finding *finding, const char *format, ...)
{
    va_list arguments;

    if (!finding)
        return;
    wmem_free(wmem_file_scope(), finding->evidence);
    va_start(arguments, format);
    finding->evidence = wmem_strdup_vprintf(wmem_file_scope(), format, arguments);
    va_end(arguments);
}

void
kafka_set_severity(kafka_finding *finding, kafka_severity severity)
{
    if (finding)
        finding->severity = severity;
}

kafka_finding *
kafka_first_finding(void)
{
    return kafka_table_first(&findings);
}
