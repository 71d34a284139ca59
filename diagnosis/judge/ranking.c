/* ranking.c
 * Orders findings: the weightiest first, and each cause before its symptoms
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "matching.h"

#include "catalog.h"
#include "diagnosis/core/node_clients.h"
#include "diagnosis/harm/faulty_requests.h"
#include "diagnosis/model/handshakes.h"
#include "entries.h"

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

static int
compare_weights(const kafka_finding *a, const kafka_finding *b)
{
    if (a->severity != b->severity)
        return COMPARE(b->severity, a->severity);
    if (a->cause->rank != b->cause->rank)
        return COMPARE(a->cause->rank, b->cause->rank);
    if (a->count != b->count)
        return COMPARE(b->count, a->count);
    return COMPARE(a, b);
}

static int
compare_findings(const void *first, const void *second)
{
    const kafka_finding *a = *(const kafka_finding *const *)first, *b = *(const kafka_finding *const *)second;

    if (kafka_root_of(a) != kafka_root_of(b))
        return compare_weights(kafka_root_of(a), kafka_root_of(b));
    if (!a->symptom_of || !b->symptom_of)
        return COMPARE(a->symptom_of != NULL, b->symptom_of != NULL);
    return compare_weights(a, b);
}

/* A fault in the bytes of a message is no symptom of what happens only on other connections. */
static bool
is_elsewhere(const kafka_finding *symptom, const kafka_finding *cause)
{
    if (symptom->cause->placement != KAFKA_ON_BYTE || cause->count > cause->stream_count)
        return false;
    for (unsigned i = 0; i < cause->stream_count; i++)
        for (unsigned j = 0; j < symptom->stream_count; j++)
            if (cause->streams[i] == symptom->streams[j])
                return false;
    return true;
}

static bool
can_be_symptom(const kafka_finding *symptom, const kafka_cause *cause)
{
    if (symptom->error_name && !kafka_is_cause(cause, "protocol_violation"))
        return kafka_has_symptom(cause, symptom->error_name);
    return kafka_has_symptom(cause, symptom->cause->name) ||
           (symptom->error_name && kafka_has_symptom(cause, symptom->error_name));
}

/*
 * A weightier symptom passes its severity on if that comes from its harm, or if it would advise discarding data
 * otherwise. Any other stays by itself.
 */
static bool
is_too_weighty(const kafka_finding *symptom, const kafka_finding *cause)
{
    bool is_by_harm = symptom->harm && symptom->harm->severity == symptom->severity;

    return symptom->severity > cause->severity &&
           (cause->severity == KAFKA_NOTE || !(is_by_harm || symptom->cause->advice_discards_data));
}

/* An error lasts until its client recovers. But an episode may go on with other errors, or sum up several. */
static int64_t
end_of_error(const kafka_finding *error)
{
    const kafka_episode *harm = error->harm;
    bool is_own = harm && harm->count == 1 && harm->last.error_name == error->error_name;

    return is_own ? kafka_end_of(error).ns : error->last.ns;
}

/* Other causes may show only after their symptoms, but the time of a rejection or of a close is known. */
static bool
comes_too_late(const kafka_finding *cause, const kafka_finding *symptom)
{
    bool is_timed = cause->error_name ||
                    (kafka_is_cause(cause->cause, "unanswered") && kafka_is_cause(symptom->cause, "metadata_storm"));

    if (symptom->error_name && kafka_has_ended_before(end_of_error(symptom), cause))
        return true;
    return is_timed && !kafka_periods_overlap(kafka_period_of(cause), (kafka_period){ 0, symptom->first.ns });
}

/* A consumer that has read past a faulty batch has not failed on it. A misread request can get any error. */
static bool
follows_violation(const kafka_finding *symptom, const kafka_finding *violation)
{
    const kafka_failure *harm = symptom->harm ? &symptom->harm->last : NULL;

    if (symptom->error_name)
        return kafka_has_symptom(violation->cause, symptom->error_name) || !symptom->has_sound_requests;
    if (kafka_is_cause(symptom->cause, "unanswered") && violation->cause->needs_own_request)
        return symptom->subject.variant == kafka_after_violation;
    if (kafka_is_cause(symptom->cause, "stuck_offset"))
        return harm && harm->has_violation;
    if (kafka_is_cause(symptom->cause, "growing_lag") && !violation->subject.group) /* no Fetch has followed */
        return harm && kafka_is_stall(harm) && harm->series.first.frame != 0 &&
               harm->series.first.frame <= violation->last.frame;
    return true;
}

/* Some edges of the graph hold only for one form of the cause or of the symptom. */
static bool
is_other_form(const kafka_finding *symptom, const kafka_finding *cause)
{
    const kafka_episode *harm = symptom->harm;

    /* they explain why the others are overloaded, but not why one of them stops */
    if (kafka_is_cause(cause->cause, "idle_consumers"))
        return !harm || harm->last.habit != KAFKA_FALLING_BEHIND;
    /* only the stall that has led to the retries */
    if (kafka_is_cause(cause->cause, "duplicate_records"))
        return !symptom->error_name && !(harm && harm->activity == KAFKA_WRITE && harm->last.kind & KAFKA_NO_RESPONSE);
    if (kafka_is_cause(cause->cause, "protocol_violation"))
        return !follows_violation(symptom, cause);
    /* only the leader of the metadata log */
    if (kafka_is_cause(cause->cause, "controller_elections") &&
        g_strcmp0(symptom->error_name, "NOT_LEADER_OR_FOLLOWER") == 0)
        return !kafka_is_raft_client(symptom->subject.client);
    /* only the requests on the connections that have failed */
    if (cause->cause->is_of_handshake && kafka_is_cause(symptom->cause, "unanswered"))
        return symptom->subject.variant != kafka_before_refusal;
    /* only a group's coordinator, and only the removal of members that have waited for it */
    if (kafka_is_cause(cause->cause, "slow"))
        return !cause->subject.group || (!symptom->error_name && !symptom->subject.broker);
    return false;
}

static bool
try_symptom(void *item, void *data)
{
    kafka_finding *symptom = item, *cause = data;

    if (symptom->symptom_of || is_too_weighty(symptom, cause) || kafka_root_of(cause) == symptom ||
        !kafka_reaches(cause, &symptom->subject, symptom->harm) || is_elsewhere(symptom, cause) ||
        comes_too_late(cause, symptom) || is_other_form(symptom, cause) ||
        !kafka_periods_overlap(kafka_period_of(cause),
                               symptom->harm ? kafka_period_of_episode(symptom->harm) : kafka_period_of(symptom)))
        return false;
    symptom->symptom_of = cause;
    for (; cause; cause = (kafka_finding *)cause->symptom_of) { /* all are the judge's own copies */
        cause->severity = MAX(cause->severity, symptom->severity);
        if (symptom->harm && kafka_is_worse(symptom->harm, cause->harm))
            cause->harm = symptom->harm;
    }
    return false;
}

/* The weightiest cause chooses first. */
static void
find_symptoms(const GPtrArray *all)
{
    GPtrArray *catalog = kafka_new_catalog(), *shelves = g_ptr_array_new();
    const kafka_cause *chooser = NULL; /* `shelves` has its symptoms */

    for (unsigned i = all->len; i-- > 0;) {
        const kafka_finding *finding = all->pdata[i];
        kafka_add_to_catalog(catalog, (uintptr_t)finding->cause, finding->error_name, finding, &finding->subject);
    }
    for (unsigned i = 0; i < all->len; i++) {
        kafka_finding *cause = all->pdata[i];
        if (!cause->cause->symptoms)
            continue;
        if (cause->cause != chooser) {
            chooser = cause->cause;
            g_ptr_array_set_size(shelves, 0);
            for (unsigned j = 0; j < catalog->len; j++)
                if (can_be_symptom(((kafka_shelf *)catalog->pdata[j])->items->pdata[0], chooser))
                    g_ptr_array_add(shelves, catalog->pdata[j]);
        }
        for (unsigned j = 0; j < shelves->len; j++)
            kafka_visit_matches(shelves->pdata[j], chooser->is_cluster_wide ? NULL : &cause->subject, try_symptom,
                                cause);
    }
    g_ptr_array_unref(shelves);
    g_ptr_array_unref(catalog);
}

void
kafka_rank(GPtrArray *findings)
{
    g_ptr_array_sort(findings, compare_findings);
    find_symptoms(findings);
    for (unsigned i = 0; i < findings->len; i++) {
        kafka_finding *finding = findings->pdata[i];
        if (!finding->symptom_of)
            continue;
        finding->symptom_of = kafka_root_of(finding);
        if (finding->cause->advice_discards_data)
            finding->advice = finding->symptom_of->advice;
    }
    g_ptr_array_sort(findings, compare_findings);
}
