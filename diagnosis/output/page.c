/* page.c
 * The diagnosis as a page of text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "formats.h"

#include <stdio.h>

#include "diagnosis/core/origins.h"
#include "diagnosis/model/totals.h"
#include "diagnosis/harm/harm.h"
#include "quorum_lines.h"
#include "terminal.h"
#include "verdict.h"

#define PAGE_WIDTH    100
#define NOTE_WIDTH    160 /* wider than the page: what an event has cost is at the end of its summary */
#define MARGIN        9   /* for the labels of the overview */
#define MAX_PER_CAUSE 5   /* entries; the JSON lines have all findings */
#define MAX_SYMPTOMS  6
#define MAX_TAIL      70                 /* of a note */
#define MIN_PRELUDE   (5 * KAFKA_SECOND) /* from a cause to its harm, for both to get their time */

static void
append_paragraph(GString *page, const char *label, const char *text)
{
    char margin[sizeof KAFKA_FILTER_LINE];

    snprintf(margin, sizeof margin, "   %s", label);
    kafka_append_wrapped(page, margin, (int)strlen(KAFKA_FILTER_LINE), PAGE_WIDTH, text);
}

/* Frees `text`. */
static void
take_paragraph(GString *page, const char *label, char *text)
{
    append_paragraph(page, label, text);
    g_free(text);
}

static void
append_frame(GString *text, const char *before, uint32_t frame)
{
    char *label = kafka_frame_label(frame);

    g_string_append_printf(text, "%s%s", before, label);
    g_free(label);
}

static void
append_subjects(GString *page, const kafka_entry *entry)
{
    const kafka_broker *endpoint = entry->lead->subject.broker;
    bool is_gateway = endpoint && endpoint->is_gateway;
    const char *const labels[][2] = {
        [KAFKA_CLIENTS] = { "Client:", "Clients:" },
        [KAFKA_BROKERS] = { is_gateway ? "Gateway:" : "Broker:", is_gateway ? "Gateway:" : "Brokers:" },
        [KAFKA_TOPICS] = { "Topic:", "Topics:" },
        [KAFKA_GROUPS] = { "Group:", "Groups:" },
    };

    for (unsigned part = 0; part < array_length(labels); part++) {
        unsigned count;
        char *names = kafka_list_subjects(entry, (kafka_subject_part)part, &count);
        const char *probable = part == KAFKA_TOPICS ? kafka_probable_name(entry->lead->subject.topic) : NULL;
        if (names && !kafka_name_in(&entry->lead->subject, (kafka_subject_part)part)) /* only the symptoms name them */
            take_paragraph(page, labels[part][1], g_strconcat("for example, ", names, NULL));
        else if (count > 1)
            append_paragraph(page, labels[part][1], names);
        else if (probable)
            take_paragraph(page, labels[part][0], g_strdup_printf("%s, which is probably %s", names, probable));
        else
            append_paragraph(page, labels[part][0], names);
        g_free(names);
    }
}

static void
append_places(GString *page, const kafka_entry *entry)
{
    const kafka_finding *lead = entry->lead;
    char *filter = kafka_entry_filter(NULL, entry);
    GString *frames = g_string_new(NULL);

    take_paragraph(page, "Since:", kafka_format_moment(kafka_beginning_of(entry)));
    for (unsigned i = 0; i < lead->frame_count; i++)
        append_frame(frames, i == 0 ? "" : ", ", lead->frames[i].frame);
    if (entry->count > 1)
        g_string_append_printf(frames, " (at least %" PRIu64 " occurrences)", entry->count);
    take_paragraph(page, "Frames:", g_string_free(frames, false));
    g_string_append_printf(page, KAFKA_FILTER_LINE "%s\n", filter);
    wmem_free(NULL, filter);
}

/*
 * Appends " (CAUSE, at least 3 times" to a summary, and returns the frame to go with that. The count is a lower bound,
 * because a cause skips the cases that it cannot judge.
 */
static uint32_t
append_count(GString *text, const kafka_entry *entry)
{
    g_string_append_printf(text, " (%s", entry->lead->cause->name);
    if (entry->count > 1)
        g_string_append_printf(
            text, entry->has_other_summaries ? ", one of at least %" PRIu64 : ", at least %" PRIu64 " times",
            entry->count);
    return entry->has_other_summaries ? entry->lead->described.frame : entry->first.frame;
}

/* On the page, the overview has the summary and the harm of a problem, and an earlier entry may have its advice. */
static void
append_entry(GString *page, const kafka_entry *entry, unsigned number, bool is_in_overview, unsigned adviser)
{
    const kafka_finding *lead = entry->lead;

    g_string_append_printf(page, "\n%u. [%s] %s (%s)\n", number, kafka_severity_name(lead->severity),
                           kafka_title_of(lead), lead->cause->name);
    if (!is_in_overview)
        append_paragraph(page, "What:", lead->summary);
    if (!is_in_overview && kafka_is_harmful(entry->harm) && !lead->cause->is_unexplained_harm)
        take_paragraph(page, "Harm:", kafka_describe_entry_harm(entry));
    append_subjects(page, entry);
    take_paragraph(page, "Evidence:", kafka_cite_frames(lead->evidence, lead->marked_evidence));
    take_paragraph(page,
                   "Advice:", adviser < number ? g_strdup_printf("See finding %u.", adviser) : g_strdup(lead->advice));
    if (lead->stream_count > 0)
        append_places(page, entry);
    for (unsigned i = 0; i < MIN(entry->symptoms->len, MAX_SYMPTOMS); i++) {
        const kafka_entry *symptom = entry->symptoms->pdata[i];
        GString *text = g_string_new(symptom->lead->summary);
        append_frame(text, ", frame ", append_count(text, symptom));
        g_string_append_c(text, ')');
        take_paragraph(page, "Symptom:", g_string_free(text, false));
    }
    if (entry->symptoms->len > MAX_SYMPTOMS)
        take_paragraph(page, "Symptom:",
                       g_strdup_printf("%u more, which diagnose --json lists", entry->symptoms->len - MAX_SYMPTOMS));
}

char *
kafka_format_entry(const kafka_entry *entry, unsigned number)
{
    GString *text = g_string_new(NULL);

    append_entry(text, entry, number, false, number);
    return g_string_free(text, false);
}

/* Unless a terminal wraps the line, the summary gives way, but not to a file's name, which may exceed the width. */
static void
append_note(GString *page, const kafka_entry *entry)
{
    const kafka_finding *lead = entry->lead;
    GString *tail = g_string_new(NULL);
    uint32_t frame = append_count(tail, entry);
    size_t counted = tail->len + strlen(")");

    if (lead->stream_count > 0) {
        counted += (size_t)snprintf(NULL, 0, ", frame %u", kafka_origin_of(frame).frame);
        append_frame(tail, ", frame ", frame);
    }
    g_string_append_c(tail, ')');

    const char *rest = lead->summary;
    size_t room = kafka_terminal_width() ? SIZE_MAX : NOTE_WIDTH - strlen("- [note] ") - MIN(counted, MAX_TAIL);
    kafka_span line = kafka_take_line(&rest, strlen(rest) > room ? room - strlen(" ...") : room);
    g_string_append_printf(page, "- [note] %.*s%s%s\n", (int)line.length, line.bytes, *rest ? " ..." : "", tail->str);
    g_string_free(tail, true);
    if (lead->cause->explains_notes) {
        append_paragraph(page, "Evidence:", lead->evidence);
        append_paragraph(page, "Advice:", lead->advice);
    }
}

/* --------------------------------------------------------------------------------------------------------- overview */

static void
append_clock_time(GString *text, const char *before, kafka_moment moment)
{
    char *time = kafka_format_moment(moment);

    if (time)
        g_string_append_printf(text, "%s %.8s UTC", before, strchr(time, 'T') + 1);
    g_free(time);
}

/* `harm` is the one whose duration the overview states, or NULL. */
static void
append_beginning(GString *text, const kafka_entry *entry, const kafka_episode *harm, bool is_in_summary)
{
    kafka_moment began = kafka_beginning_of(entry);

    if (harm && (is_in_summary || ABS(harm->from.ns - began.ns) < MIN_PRELUDE)) {
        append_clock_time(text, "From", harm->from);
        return;
    }
    if (entry->lead->cause->shows_late)
        append_clock_time(text, "Between", entry->lead->frames[0]);
    append_clock_time(text, text->len > 0 ? " and" : "From", text->len > 0 ? entry->lead->last : began);
    if (harm)
        append_clock_time(text, ". One effect, from", harm->from);
}

/* `entry` is harmful, and `previous` may be NULL. */
static bool
repeats_harm(const kafka_entry *entry, const kafka_entry *previous)
{
    if (!previous || !kafka_is_harmful(previous->harm) || previous->harm->from.frame != entry->harm->from.frame)
        return false;
    return previous->harm == entry->harm || entry->harm->last.kind == KAFKA_LATE;
}

/* What, since when, and for whom. */
static void
append_problem(GString *page, const kafka_entry *entry, const kafka_entry *previous)
{
    char *label = g_ascii_strup(kafka_severity_name(entry->lead->severity), -1);
    const char *summary = entry->lead->summary;
    bool is_summarized = kafka_is_harmful(entry->harm) && entry->lead->cause->summarizes_harm;
    bool is_told = !kafka_is_harmful(entry->harm) || is_summarized || repeats_harm(entry, previous);
    char *harm = is_told ? NULL : kafka_describe_entry_harm(entry);
    /* The harm of another client with the same label may have the same sentence, which is not printed twice. */
    bool replaces_summary = harm && (kafka_harm_covers_summary(entry) || strcmp(harm, summary) == 0);
    char *victims = harm && !replaces_summary ? g_strdup(harm) : kafka_describe_victims(entry);
    GString *text = g_string_new(NULL);

    kafka_append_wrapped(page, label, MARGIN, PAGE_WIDTH, replaces_summary ? harm : summary);
    if (entry->lead->stream_count > 0)
        append_beginning(text, entry, harm || is_summarized ? entry->harm : NULL, is_summarized || replaces_summary);
    if (text->len > 0 || victims)
        g_string_append_printf(text, "%s%s.", text->len > 0 && victims ? ": " : "", victims ? victims : "");
    if (kafka_probable_name(entry->lead->subject.topic))
        g_string_append_printf(text, " The topic is probably %s.", kafka_probable_name(entry->lead->subject.topic));
    kafka_append_wrapped(page, "", MARGIN, PAGE_WIDTH, text->str);
    g_string_free(text, true);
    g_free(victims);
    g_free(harm);
    g_free(label);
}

static void
append_verdict_line(GString *page, const kafka_verdict_line *line)
{
    if (line->label)
        kafka_append_wrapped(page, line->label, MARGIN, PAGE_WIDTH, line->text);
    else
        kafka_append_wrapped(page, "", 0, PAGE_WIDTH, line->text);
}

static void
append_totals(GString *page, kafka_capture_size size)
{
    kafka_totals all = kafka_capture_totals();

    g_string_append_printf(page,
                           "\nKafka diagnosis: %u frame%s in %.1f s, %" PRIu64 " Kafka message%s, %" PRIu64
                           " connection%s to %u endpoint%s",
                           size.frames, KAFKA_PLURAL(size.frames), kafka_seconds(size.duration), all.messages,
                           KAFKA_PLURAL(all.messages), all.connections - all.failed,
                           KAFKA_PLURAL(all.connections - all.failed), all.endpoints, KAFKA_PLURAL(all.endpoints));
    if (all.failed > 0)
        g_string_append_printf(page, ", %" PRIu64 " attempt%s not accepted", all.failed, KAFKA_PLURAL(all.failed));
    g_string_append_c(page, '\n');
}

/* ------------------------------------------------------------------------------------------------------------ order */

/* The first two have numbers. */
typedef enum {
    PROBLEMS,
    GAPS, /* warnings about the capture */
    NOTES,
    LIMITS, /* notes about the capture */
    USUAL,  /* those of them that most captures from the middle have, which share one line */
    OMITTED
} section;

static section
section_of(const GPtrArray *entries, unsigned position)
{
    const kafka_finding *lead = ((const kafka_entry *)entries->pdata[position])->lead;
    bool is_shown = position < MAX_PER_CAUSE;

    for (unsigned back = 1; back <= MAX_PER_CAUSE && !is_shown; back++) {
        const kafka_finding *earlier = ((const kafka_entry *)entries->pdata[position - back])->lead;
        is_shown = earlier->cause != lead->cause || earlier->severity != lead->severity;
    }
    if (!is_shown)
        return OMITTED;
    if (kafka_is_usual(entries->pdata[position]))
        return USUAL;
    if (lead->severity == KAFKA_NOTE)
        return lead->cause->limits_verdict ? LIMITS : NOTES;
    return lead->cause->limits_verdict ? GAPS : PROBLEMS;
}

void
kafka_visit_in_page_order(const GPtrArray *entries, void (*visit)(const kafka_entry *entry))
{
    for (unsigned part = PROBLEMS; part <= OMITTED; part++)
        for (unsigned i = 0; i < entries->len; i++)
            if (section_of(entries, i) == part)
                visit(entries->pdata[i]);
}

/* Entries in full are numbered from `number` + 1. */
static void
append_section(GString *page, const GPtrArray *part, unsigned number)
{
    for (unsigned i = 0; i < part->len; i++) {
        const kafka_entry *entry = part->pdata[i];
        unsigned adviser = 0;
        while (g_strcmp0(((const kafka_entry *)part->pdata[adviser])->lead->advice, entry->lead->advice) != 0)
            adviser++;
        if (entry->lead->severity != KAFKA_NOTE)
            append_entry(page, entry, number + i + 1, kafka_is_problem(entry), number + adviser + 1);
        else
            append_note(page, entry);
    }
}

static void
append_unseen(GString *page, GPtrArray *const *parts, const GPtrArray *sentences)
{
    if (parts[GAPS]->len + parts[LIMITS]->len + sentences->len > 0)
        g_string_append(page, "\nWhat could not be seen:\n");
    for (unsigned i = 0; i < sentences->len; i++)
        kafka_append_wrapped(page, "-", 2, PAGE_WIDTH, sentences->pdata[i]);
    append_section(page, parts[LIMITS], 0);
    append_section(page, parts[GAPS], parts[PROBLEMS]->len);
}

char *
kafka_format_page(kafka_capture_size size, const GPtrArray *entries)
{
    GString *page = g_string_new(NULL);
    kafka_verdict verdict = kafka_make_verdict(entries);
    GPtrArray *parts[OMITTED + 1];

    for (unsigned i = 0; i < array_length(parts); i++)
        parts[i] = g_ptr_array_new();
    for (unsigned i = 0; i < entries->len; i++)
        g_ptr_array_add(parts[section_of(entries, i)], entries->pdata[i]);

    if (!verdict.has_problems)
        kafka_append_wrapped(page, "", 0, PAGE_WIDTH, verdict.headline);
    for (unsigned i = 0; i < parts[PROBLEMS]->len; i++)
        append_problem(page, parts[PROBLEMS]->pdata[i], i > 0 ? parts[PROBLEMS]->pdata[i - 1] : NULL);
    for (unsigned i = 0; i < verdict.lines->len; i++)
        append_verdict_line(page, verdict.lines->pdata[i]);
    kafka_append_encrypted_peers(page);
    bool shows_clients = !verdict.has_problems && kafka_capture_totals().messages > 0;
    if (shows_clients)
        kafka_append_first_clients(page);

    append_totals(page, size);
    if (verdict.has_problems)
        kafka_append_wrapped(page, "", 0, PAGE_WIDTH, verdict.headline);
    for (unsigned i = parts[USUAL]->len; i-- > 0;)
        g_string_append_printf(page, "%s.%c", ((kafka_entry *)parts[USUAL]->pdata[i])->lead->summary, i ? ' ' : '\n');
    kafka_append_quorum_lines(page);
    append_section(page, parts[PROBLEMS], 0);
    if (parts[NOTES]->len > 0)
        g_string_append_c(page, '\n');
    append_section(page, parts[NOTES], 0);
    if (parts[OMITTED]->len > 0)
        g_string_append_printf(
            page, "\nNot shown: %u more of the same causes. --json (tshark: -z kafka,findings) lists all.\n",
            parts[OMITTED]->len);
    append_unseen(page, parts, verdict.unseen);
    kafka_append_story_commands(page, entries, verdict.stopped, shows_clients);

    for (unsigned i = 0; i < array_length(parts); i++)
        g_ptr_array_unref(parts[i]);
    kafka_free_verdict(&verdict);
    return g_string_free(page, false);
}
