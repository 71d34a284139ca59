/* findings.c
 * Findings: what analyzers report, merged by cause and subject
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "findings.h"

#include "diagnosis/model/demand.h"
#include "diagnosis/model/forks.h"
#include "diagnosis/model/traits.h"
#include "origins.h"
#include "format.h"
#include "wireshark/passes.h"

#define MAX_OF_CAUSE MAX(kafka_max_entries / 4, 1) /* findings */

/* A frame's own lists share the entry of its first message, because an entry costs more than an annotation. */
typedef struct {
    kafka_annotation *of_message, *of_frame, *references;
} annotation_lists;

/* The result of the last search: an occurrence is looked up for its evidence and again for its report. */
static struct {
    const kafka_cause *cause; /* NULL: none */
    kafka_subject subject;
    kafka_finding *finding;
} searched;

/* A rollback needs the text from before the savepoint. */
static void
replace_text(char **text, char *replacement)
{
    if (!kafka_has_savepoint())
        wmem_free(wmem_file_scope(), *text);
    *text = replacement;
}

/* ------------------------------------------------------------------------------------------------------ annotations */

static void
free_list(kafka_annotation *list)
{
    for (kafka_annotation *at = list, *next; at; at = next) {
        next = at->next;
        wmem_free(wmem_file_scope(), at->text);
        wmem_free(wmem_file_scope(), at);
    }
}

static void
free_annotations(void *entry)
{
    const annotation_lists *lists = entry;

    free_list(lists->of_message);
    free_list(lists->of_frame);
    free_list(lists->references);
}

/* The address of an entry stands for its key in a longer one. */
static kafka_table key_parts = KAFKA_TABLE_OF(bool, "subjects", .lifetime = KAFKA_LASTING);
static kafka_table findings = KAFKA_TABLE_OF(kafka_finding, "findings", .lifetime = KAFKA_LASTING);
static kafka_table subjects = KAFKA_TABLE_OF(uint64_t, "causes", .lifetime = KAFKA_LASTING); /* counts, by cause */
static kafka_table annotations = KAFKA_TABLE_OF(annotation_lists, "expert infos", .lifetime = KAFKA_LASTING,
                                                .has_owners = true, .is_optional = true, .conclude = free_annotations);
static kafka_owner annotated; /* in a single pass, only the frame `annotated_at` has any */
static uint32_t annotated_at;

void
kafka_forget_annotations(void)
{
    annotated = (kafka_owner){ 0 };
    searched.cause = NULL;
}

static kafka_key
annotation_key(uint32_t frame, unsigned ordinal)
{
    return (kafka_key){ &annotated, NULL,
                        (int64_t)((uint64_t)frame << 32 | (ordinal >= KAFKA_REFERENCES ? 0 : ordinal)) };
}

static kafka_annotation **
list_in(annotation_lists *lists, unsigned ordinal)
{
    if (ordinal == KAFKA_WHOLE_FRAME)
        return &lists->of_frame;
    return ordinal == KAFKA_REFERENCES ? &lists->references : &lists->of_message;
}

const kafka_annotation *
kafka_annotations_at(uint32_t frame, unsigned ordinal)
{
    annotation_lists *lists = kafka_table_find(&annotations, annotation_key(frame, ordinal));
    const kafka_annotation *list = lists ? *list_in(lists, ordinal) : NULL;

    return list && !kafka_is_removed_frame(frame, list->repeat) ? list : NULL;
}

static bool
is_listed(const kafka_finding *finding, const kafka_annotation *list)
{
    while (list && list->finding != finding)
        list = list->next;
    return list != NULL;
}

/* NULL if there is no room or no use for it. */
static kafka_annotation *
add_to_list(const kafka_finding *finding, kafka_moment when, unsigned ordinal)
{
    if (kafka_annotations_are_unused || kafka_is_removed_frame(when.frame, when.repeat))
        return NULL;
    if (kafka_is_only_pass && kafka_has_savepoint())
        return NULL;
    if (kafka_is_only_pass && annotated_at != kafka_now.frame)
        kafka_release_owned(&annotated);
    annotated_at = kafka_now.frame;

    kafka_annotation *earlier = (kafka_annotation *)kafka_annotations_at(when.frame, ordinal);
    if (earlier && earlier->number == KAFKA_MAX_ANNOTATIONS)
        return NULL;
    if (earlier && ordinal >= KAFKA_REFERENCES && is_listed(finding, earlier))
        return NULL;

    kafka_annotation *added = wmem_new(kafka_text_scope(), kafka_annotation);
    *added = (kafka_annotation){
        .next = earlier, .finding = finding, .repeat = when.repeat, .number = earlier ? earlier->number + 1 : 1
    };
    return *list_in(kafka_table_get(&annotations, annotation_key(when.frame, ordinal)), ordinal) = added;
}

/* Has the occurrence marked its message already, while it was provisional? */
static bool
confirms_annotation(const kafka_occurrence *occurrence, const kafka_finding *finding)
{
    for (const kafka_annotation *at = kafka_annotations_at(occurrence->when.frame, occurrence->ordinal); at;
         at = at->next)
        if (at->is_provisional && at->finding == finding && at->at == occurrence->at)
            return true;
    return false;
}

/* NULL if the occurrence gets none with a text. A finding about the whole capture is not about any frame. */
static kafka_annotation *
add_annotation(const kafka_occurrence *occurrence, const kafka_finding *finding)
{
    kafka_placement placement = occurrence->cause->placement;

    if (placement == KAFKA_ELSEWHERE) {
        if (occurrence->connection.id != 0)
            add_to_list(finding, occurrence->when, KAFKA_REFERENCES);
        return NULL;
    }

    if (placement != KAFKA_ON_FRAME && confirms_annotation(occurrence, finding))
        return NULL;

    kafka_annotation *added =
        add_to_list(finding, occurrence->when, placement == KAFKA_ON_FRAME ? KAFKA_WHOLE_FRAME : occurrence->ordinal);
    if (!added)
        return NULL;
    added->value = occurrence->value;
    added->at = occurrence->at;
    added->title_in_column = occurrence->title_in_column;
    added->is_dropped = occurrence->is_dropped;
    added->is_provisional = occurrence->is_provisional;

    kafka_annotation *reference =
        placement == KAFKA_ON_FRAME ? NULL : add_to_list(finding, occurrence->when, KAFKA_REFERENCES);
    if (reference)
        reference->is_in_message = true;
    return added;
}

void
kafka_refer_examples(const kafka_finding *finding)
{
    for (unsigned i = 0; i < finding->frame_count && finding->stream_count > 0; i++)
        if (!is_listed(finding->reported, kafka_annotations_at(finding->frames[i].frame, KAFKA_WHOLE_FRAME)))
            add_to_list(finding->reported, finding->frames[i], KAFKA_REFERENCES);
}

/* --------------------------------------------------------------------------------------------------------- findings */

static kafka_key
finding_key(const kafka_cause *cause, const kafka_subject *subject, void *(*look_up)(kafka_table *, kafka_key))
{
    return (kafka_key){
        look_up(&key_parts, (kafka_key){ subject->client, subject->broker, 0 }),
        look_up(&key_parts, (kafka_key){ subject->topic, subject->group, (intptr_t)subject->variant }),
        (intptr_t)cause,
    };
}

/* NULL if there is none yet. After a savepoint, each entry must come from its table, which saves it. */
static kafka_finding *
find_finding(const kafka_occurrence *occurrence)
{
    const kafka_subject *subject = &occurrence->subject;

    if (kafka_has_savepoint() || searched.cause != occurrence->cause ||
        memcmp(&searched.subject, subject, sizeof *subject) != 0) {
        searched.cause = kafka_has_savepoint() ? NULL : occurrence->cause;
        searched.subject = *subject;
        searched.finding = kafka_table_find(&findings, finding_key(occurrence->cause, subject, kafka_table_find));
    }
    return searched.finding;
}

static kafka_finding *
finding_of(const kafka_occurrence *occurrence)
{
    const kafka_cause *cause = occurrence->cause;
    kafka_subject subject = occurrence->subject;
    kafka_finding *finding = find_finding(occurrence);

    if (finding)
        return finding;
    searched.cause = NULL;

    uint64_t *of_cause = kafka_table_get(&subjects, (kafka_key){ .first = cause });
    bool has_subject = subject.client || subject.broker || subject.topic || subject.group;
    (*of_cause)++;
    if (has_subject && *of_cause > MAX_OF_CAUSE)
        subject = (kafka_subject){ .variant = &subjects };
    finding = kafka_table_get(&findings, finding_key(cause, &subject, kafka_table_get));
    if (!finding->cause) {
        finding->cause = cause;
        finding->number = kafka_table_size(&findings) - 1;
        finding->subject = subject;
        finding->first = finding->last = occurrence->when;
    }
    return finding;
}

unsigned
kafka_finding_count(void)
{
    return kafka_table_size(&findings);
}

bool
kafka_has_too_many_findings(void)
{
    return kafka_table_find(&key_parts, (kafka_key){ .number = (intptr_t)&subjects }) != NULL;
}

static bool
is_cited_by(const kafka_occurrence *occurrence, uint32_t frame)
{
    for (unsigned i = 0; i < occurrence->example_count; i++)
        if (occurrence->examples[i].when.frame == frame)
            return true;
    return frame == occurrence->since.when.frame || frame == occurrence->when.frame;
}

/* The frames of the occurrence that the texts describe, which may be NULL, take the places of others. */
static void
add_frame(kafka_finding *finding, kafka_moment when, const kafka_occurrence *described)
{
    unsigned at = finding->frame_count;

    for (unsigned i = 0; i < finding->frame_count; i++) {
        const kafka_moment *known = &finding->frames[i];
        if (known->frame == when.frame && known->repeat == when.repeat)
            return;
        if (kafka_is_removed_frame(known->frame, known->repeat))
            at = i;
    }
    for (unsigned i = at; described && at == KAFKA_FINDING_FRAMES && i > 0; i--)
        if (!is_cited_by(described, finding->frames[i - 1].frame))
            at = i - 1;
    if (at == KAFKA_FINDING_FRAMES)
        return;
    finding->frames[at] = when;
    if (at == finding->frame_count)
        finding->frame_count++;
}

/* Room is reserved for the connections of the occurrence that the texts describe. */
static void
add_stream(kafka_finding *finding, uint32_t stream, bool is_described)
{
    uint32_t *newest = &finding->streams[KAFKA_FINDING_STREAMS - KAFKA_FINDING_FRAMES];

    for (unsigned i = 0; i < finding->stream_count; i++)
        if (finding->streams[i] == stream)
            return;
    if (finding->stream_count == KAFKA_FINDING_STREAMS && is_described) {
        memmove(newest, newest + 1, (KAFKA_FINDING_FRAMES - 1) * sizeof *newest);
        finding->stream_count--;
    }
    if (finding->stream_count < KAFKA_FINDING_STREAMS)
        finding->streams[finding->stream_count++] = stream;
}

static void
add_example(kafka_finding *finding, kafka_connection_ref connection, kafka_moment when,
            const kafka_occurrence *described)
{
    if (when.frame != 0)
        add_frame(finding, when, described);
    if (connection.id == 0)
        return;
    if (!finding->first_broker)
        finding->first_broker = connection.broker;
    if (connection.broker != finding->first_broker)
        finding->has_several_brokers = true;
    if (!finding->subject.client || connection.host != finding->subject.client->host)
        finding->has_other_hosts = true;
    if (finding->stream_count == KAFKA_FINDING_STREAMS)
        finding->has_other_streams = true;
    if (connection.has_incomplete)
        finding->has_incomplete = true;
    add_stream(finding, connection.stream, described != NULL);
}

static kafka_severity
severity_of(const kafka_occurrence *occurrence)
{
    if (occurrence->has_severity)
        return occurrence->severity;
    return occurrence->cause->is_by_outcome ? KAFKA_NOTE : occurrence->cause->severity;
}

static kafka_severity
severity_by_count(const kafka_finding *finding)
{
    return finding->cause->min_repeats > 0 && finding->count >= finding->cause->min_repeats ? KAFKA_WARNING
                                                                                            : KAFKA_NOTE;
}

static bool
outweighs(const kafka_occurrence *occurrence, const kafka_finding *finding)
{
    if (!finding || finding->count == 0)
        return true;
    if (finding->is_provisional != occurrence->is_provisional)
        return finding->is_provisional;
    if (MAX(severity_of(occurrence), severity_by_count(finding)) != finding->severity)
        return severity_of(occurrence) > finding->severity;
    return occurrence->weight > finding->weight;
}

bool
kafka_would_represent(const kafka_occurrence *occurrence)
{
    return outweighs(occurrence, find_finding(occurrence));
}

void
kafka_add_evidence(kafka_occurrence *occurrence, const char *format, ...)
{
    va_list arguments;

    occurrence->evidence = occurrence->marked_evidence = NULL; /* an earlier report has taken them over */
    if (!kafka_would_represent(occurrence))
        return;
    va_start(arguments, format);
    occurrence->marked_evidence = kafka_mark_arguments(kafka_text_scope(), format, arguments);
    va_end(arguments);
    va_start(arguments, format);
    occurrence->evidence = wmem_strdup_vprintf(kafka_text_scope(), format, arguments);
    va_end(arguments);
}

static void
count_occurrence(kafka_finding *finding, const kafka_occurrence *occurrence, bool represents)
{
    const kafka_occurrence *described = represents ? occurrence : NULL;

    if (finding->is_provisional && !occurrence->is_provisional) { /* the earlier ones may have been refuted */
        finding->count = finding->frame_count = 0;
        finding->first = finding->last = occurrence->when;
    }
    finding->is_provisional = occurrence->is_provisional;
    if (!occurrence->answers_misread_request)
        finding->has_sound_requests = true;
    finding->count = occurrence->total > 0 ? MAX(finding->count, occurrence->total) : finding->count + 1;
    finding->severity = MAX(finding->severity, severity_by_count(finding));
    if (occurrence->since.when.frame != 0) {
        bool has_moved = occurrence->since.connection.id != occurrence->connection.id;
        if ((has_moved || occurrence->has_several_connections) && occurrence->total > 2)
            finding->has_other_streams = true;
        if (occurrence->since.when.frame < finding->first.frame)
            finding->first = occurrence->since.when;
        if (occurrence->since.connection.id != 0 || occurrence->connection.id == 0) /* else the filter would miss it */
            add_example(finding, occurrence->since.connection, occurrence->since.when, described);
    }
    if (occurrence->when.frame < finding->first.frame)
        finding->first = occurrence->when;
    if (occurrence->when.frame > finding->last.frame)
        finding->last = occurrence->when;
    add_example(finding, occurrence->connection, occurrence->when, described);
    for (unsigned i = 0; represents && i < occurrence->example_count; i++)
        add_example(finding, occurrence->examples[i].connection, occurrence->examples[i].when, described);
    finding->settled = kafka_later(finding->settled, occurrence->settled);
}

static kafka_stated_facts
facts_of(const kafka_occurrence *occurrence, unsigned stated)
{
    const kafka_subject *subject = &occurrence->subject;
    const kafka_client *client = subject->client ? subject->client : occurrence->connection.client;
    kafka_stated_facts facts = {
        .has_recovery = (stated & KAFKA_SAYS_RECOVERY) != 0,
        .is_only_no_connection = (stated & KAFKA_SAYS_ONLY_NO_CONNECTION) != 0,
    };

    if (client && (stated & KAFKA_SAYS_CLIENT))
        facts.client = client->label;
    else if (client && (stated & KAFKA_SAYS_HOST))
        facts.client = client->host;
    if (stated & KAFKA_SAYS_GROUP)
        facts.group = subject->group;
    if (subject->topic && (stated & KAFKA_SAYS_TOPIC))
        facts.topic = kafka_mention_topic(subject->topic);
    return facts;
}

/* The summary may be from before the name of its topic was known. */
static bool
repeats_summary(const char *text, const kafka_finding *finding)
{
    if (strcmp(text, finding->summary) == 0)
        return true;

    char *own = kafka_with_topic_names(NULL, text), *earlier = kafka_with_topic_names(NULL, finding->summary);
    bool is_same = strcmp(own, earlier) == 0;
    if (own != text)
        wmem_free(NULL, own);
    if (earlier != finding->summary)
        wmem_free(NULL, earlier);
    return is_same;
}

void
kafka_name_topics(wmem_allocator_t *scope, kafka_finding *copy)
{
    copy->summary = kafka_with_topic_names(scope, copy->summary);
    copy->stated.topic = kafka_with_topic_names(scope, copy->stated.topic);
    copy->advice = kafka_with_topic_names(scope, copy->advice);
    copy->evidence = kafka_with_topic_names(scope, copy->evidence);
    copy->marked_evidence = kafka_with_topic_names(scope, copy->marked_evidence);
}

/* What the sentence of a reported occurrence is needed for. */
typedef struct {
    kafka_finding *finding;
    kafka_annotation *annotation; /* NULL: none shows it */
    bool represents;              /* it becomes the summary of the finding */
    bool is_compared;             /* with that summary */
} sentence_uses;

/* Returns whether the sentence is needed at all. */
static bool
begin_report(const kafka_occurrence *occurrence, sentence_uses *uses)
{
    kafka_finding *finding = finding_of(occurrence);
    kafka_annotation *annotation = add_annotation(occurrence, finding);
    bool represents = outweighs(occurrence, finding);
    bool is_single = occurrence->total <= 1 && !occurrence->sums_up;
    bool is_compared = is_single && finding->count > occurrence->total && !finding->has_other_summaries;

    if (!occurrence->is_provisional || finding->is_provisional || finding->count == 0)
        count_occurrence(finding, occurrence, represents);
    if (!represents && (occurrence->evidence || occurrence->marked_evidence)) {
        /* It has joined the finding of a cause with too many subjects. */
        wmem_free(kafka_text_scope(), occurrence->evidence);
        wmem_free(kafka_text_scope(), occurrence->marked_evidence);
    }
    if (annotation && occurrence->expert_text) {
        annotation->text = wmem_strdup(kafka_text_scope(), occurrence->expert_text);
        annotation = NULL;
    }
    *uses = (sentence_uses){ finding, annotation, represents, is_compared };
    return annotation || represents || is_compared;
}

/* Takes over the text, which must be in kafka_text_scope(). */
static void
end_report(const kafka_occurrence *occurrence, unsigned stated, const sentence_uses *uses, char *text)
{
    kafka_finding *finding = uses->finding;

    if (uses->is_compared && !repeats_summary(text, finding))
        finding->has_other_summaries = true;
    if (uses->annotation)
        uses->annotation->text = uses->represents ? wmem_strdup(kafka_text_scope(), text) : text;
    else if (!uses->represents)
        wmem_free(kafka_text_scope(), text);
    if (!uses->represents)
        return;
    replace_text(&finding->summary, text);
    replace_text(&finding->evidence, occurrence->evidence);
    replace_text(&finding->marked_evidence, occurrence->marked_evidence);
    finding->stated = facts_of(occurrence, stated);
    finding->cited_client = occurrence->cited_client;
    finding->weight = occurrence->weight;
    finding->described = occurrence->since.when.frame != 0 ? occurrence->since.when : occurrence->when;
    finding->severity = MAX(severity_of(occurrence), severity_by_count(finding));
    finding->advice = occurrence->advice ? occurrence->advice : occurrence->cause->advice;
    if (!occurrence->advice && !occurrence->cause->fork_advice)
        finding->advice = kafka_fit_advice(occurrence->subject.client, finding->advice);
    finding->advice = kafka_advice_of(finding);
    finding->is_usual = occurrence->is_usual;
    finding->blames_gateway = occurrence->blames_gateway;
    finding->error_name = occurrence->error_name;
    finding->harm = occurrence->episode;
}

void
kafka_report(const kafka_occurrence *occurrence, unsigned stated, const char *format, ...)
{
    sentence_uses uses;
    va_list arguments;

    if (!begin_report(occurrence, &uses))
        return;
    va_start(arguments, format);
    char *text = wmem_strdup_vprintf(kafka_text_scope(), format, arguments);
    va_end(arguments);
    end_report(occurrence, stated, &uses, text);
}

void
kafka_report_sentence(const kafka_occurrence *occurrence, unsigned stated, const char *sentence)
{
    sentence_uses uses;

    if (begin_report(occurrence, &uses))
        end_report(occurrence, stated, &uses, wmem_strdup(kafka_text_scope(), sentence));
}

const char *
kafka_advice_of(const kafka_finding *finding)
{
    const kafka_cause *cause = finding->cause;
    bool is_in_doubt =
        cause->fork_advice && finding->advice == cause->advice && kafka_may_be_fork(finding->first_broker);

    return is_in_doubt ? cause->fork_advice : finding->advice;
}

const kafka_finding *
kafka_first_finding(void)
{
    return kafka_table_first(&findings);
}
