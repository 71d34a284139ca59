/* page.c
 * The diagnosis as a page of text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "formats.h"

#include "diagnosis/core/origins.h"
#include "diagnosis/model/totals.h"
#include "diagnosis/harm/harm.h"
#include "terminal.h"
#include "verdict.h"

#define PAGE_WIDTH    100
#define NOTE_WIDTH    160 /* wider than the page: what an event has cost is at the end of its summary */
#define MARGIN        9   /* for the labels of the overview */
#define MAX_PER_CAUSE 5   /* entries; the JSON lines have all findings */
#define MAX_SYMPTOMS  6
#define MAX_TAIL      70 /* of a note */

static void
append_paragraph(GString *page, const char *label, const char *text)
{
    char margin[sizeof KAFKA_FILTER_LINE];

    g_snprintf(margin, sizeof margin, "   %s", label);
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
    static const char *const labels[][2] = {
        [KAFKA_CLIENTS] = { "Client:", "Clients:" },
        [KAFKA_BROKERS] = { "Broker:", "Brokers:" },
        [KAFKA_TOPICS] = { "Topic:", "Topics:" },
        [KAFKA_GROUPS] = { "Group:", "Groups:" },
    };

    for (unsigned part = 0; part < array_length(labels); part++) {
        unsigned count;
        char *names = kafka_list_subjects(entry, (kafka_subject_part)part, &count);
        const char *probable = part == KAFKA_TOPICS ? kafka_probable_name(entry->lead->subject.topic) : NULL;
        if (count > 1)
            take_paragraph(page, labels[part][1], g_strdup_printf("%u: %s", count, names));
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
    kafka_moment since = kafka_beginning_of(entry);

    take_paragraph(page, "Since:", kafka_format_moment(since));
    if (entry->last.ns - since.ns >= KAFKA_SECOND)
        take_paragraph(page, "Until:", kafka_format_moment(entry->last));
    GString *frames = g_string_new(NULL);
    for (unsigned i = 0; i < lead->frame_count; i++)
        append_frame(frames, i == 0 ? "" : ", ", lead->frames[i].frame);
    if (entry->count > 1) {
        g_string_append_printf(frames, " (%" PRIu64 " occurrences", entry->count);
        append_frame(frames, " from frame ", entry->first.frame);
        g_string_append(frames, " on)");
    }
    take_paragraph(page, "Frames:", g_string_free(frames, false));
    g_string_append_printf(page, KAFKA_FILTER_LINE "%s\n", filter);
    wmem_free(NULL, filter);
}

/* Is its summary the sentence about its harm? So it is if no cause is known. */
static bool
is_only_harm(const kafka_entry *entry)
{
    return entry->harm && kafka_is_cause(entry->lead->cause, "no_progress");
}

/* `harm` is NULL on the page, whose overview has it. */
static void
append_entry(GString *page, const kafka_entry *entry, unsigned number, const char *harm)
{
    const kafka_finding *lead = entry->lead;
    bool repeats_title = lead->cause->limits_verdict && g_str_has_prefix(lead->summary, lead->cause->title);

    g_string_append_printf(page, "\n%u. [%s] %s (%s)\n", number, kafka_severity_name(lead->severity),
                           repeats_title ? lead->summary : lead->cause->title, lead->cause->name);
    if (!repeats_title && (harm || !is_only_harm(entry)))
        append_paragraph(page, "What:", lead->summary);
    if (!is_only_harm(entry))
        append_paragraph(page, "Harm:", harm);
    append_subjects(page, entry);
    take_paragraph(page, "Evidence:", kafka_cite_frames(lead->evidence, lead->marked_evidence));
    append_paragraph(page, "Advice:", lead->advice);
    if (lead->stream_count > 0)
        append_places(page, entry);
    for (unsigned i = 0; i < MIN(entry->symptoms->len, MAX_SYMPTOMS); i++) {
        const kafka_entry *symptom = entry->symptoms->pdata[i];
        GString *text = g_string_new(NULL);
        g_string_printf(text, "%s (%s, %" PRIu64 " time%s", symptom->lead->summary, symptom->lead->cause->name,
                        symptom->count, KAFKA_PLURAL(symptom->count));
        append_frame(text, ", first in frame ", symptom->first.frame);
        if (symptom->lead->described.frame > symptom->first.frame)
            append_frame(text, "; this one in frame ", symptom->lead->described.frame);
        g_string_append_c(text, ')');
        take_paragraph(page, "Symptom:", g_string_free(text, false));
    }
    if (entry->symptoms->len > MAX_SYMPTOMS)
        take_paragraph(page, "Symptom:", g_strdup_printf("%u more", entry->symptoms->len - MAX_SYMPTOMS));
}

char *
kafka_format_entry(const kafka_entry *entry, unsigned number)
{
    GString *text = g_string_new(NULL);
    char *harm = entry->harm && entry->harm->severity != KAFKA_NOTE ? kafka_describe_entry_harm(entry) : NULL;

    append_entry(text, entry, number, harm);
    g_free(harm);
    return g_string_free(text, false);
}

/* Unless a terminal wraps the line, the summary gives way, but not to a file's name, which may exceed the width. */
static void
append_note(GString *page, const kafka_entry *entry)
{
    const kafka_finding *lead = entry->lead;
    GString *tail = g_string_new(NULL);

    g_string_printf(tail, " (%s", lead->cause->name);
    if (entry->count > 1)
        g_string_append_printf(tail, ", %" PRIu64 " times", entry->count);
    if (entry->harm && entry->harm->longest >= KAFKA_SECOND)
        g_string_append_printf(tail, ", longest wait %.1f s", kafka_seconds(entry->harm->longest));

    size_t counted = tail->len + strlen(")");
    if (lead->stream_count > 0) {
        counted += (size_t)snprintf(NULL, 0, ", frame %u", kafka_origin_of(entry->first.frame).frame);
        append_frame(tail, ", frame ", entry->first.frame);
    }
    g_string_append_c(tail, ')');

    const char *rest = lead->summary;
    size_t room = kafka_terminal_width() ? SIZE_MAX : NOTE_WIDTH - strlen("- [note] ") - MIN(counted, MAX_TAIL);
    kafka_span line = kafka_take_line(&rest, strlen(rest) > room ? room - strlen(" ...") : room);
    g_string_append_printf(page, "- [note] %.*s%s%s\n", (int)line.length, line.bytes, *rest ? " ..." : "", tail->str);
    g_string_free(tail, true);
}

/* --------------------------------------------------------------------------------------------------------- overview */

/* What, since when, and for whom. */
static void
append_problem(GString *page, const kafka_entry *entry, const kafka_entry *previous)
{
    char *label = g_ascii_strup(kafka_severity_name(entry->lead->severity), -1);
    char *since = entry->lead->stream_count > 0 ? kafka_format_moment(kafka_beginning_of(entry)) : NULL;
    char *victims =
        is_only_harm(entry) ? NULL : kafka_describe_victims(entry, previous && previous->harm == entry->harm);
    GString *text = g_string_new(NULL);

    kafka_append_wrapped(page, label, MARGIN, PAGE_WIDTH, entry->lead->summary);
    if (since)
        g_string_printf(text, "From %.8s UTC%s", strchr(since, 'T') + 1, victims ? ": " : ".");
    if (victims)
        g_string_append_printf(text, "%s.", victims);
    if (kafka_probable_name(entry->lead->subject.topic))
        g_string_append_printf(text, " The topic is probably %s.", kafka_probable_name(entry->lead->subject.topic));
    kafka_append_wrapped(page, "", MARGIN, PAGE_WIDTH, text->str);
    g_string_free(text, true);
    g_free(victims);
    g_free(since);
    g_free(label);
}

static void
append_verdict_line(GString *page, const char *line)
{
    static const char *const labels[] = { "Also: ", "Stopped: ", "Active: ", "Finished: " };

    for (unsigned i = 0; i < array_length(labels); i++) {
        if (g_str_has_prefix(line, labels[i])) {
            kafka_append_wrapped(page, labels[i], MAX(MARGIN, (int)strlen(labels[i])), PAGE_WIDTH,
                                 line + strlen(labels[i]));
            return;
        }
    }
    kafka_append_wrapped(page, "", 0, PAGE_WIDTH, line);
}

static void
append_totals(GString *page, kafka_capture_size size)
{
    kafka_totals all = kafka_capture_totals();

    g_string_append_printf(page,
                           "\nKafka diagnosis: %u frame%s in %.1f s, %" PRIu64 " Kafka message%s, %" PRIu64
                           " connection%s to %u endpoint%s\n",
                           size.frames, KAFKA_PLURAL(size.frames), kafka_seconds(size.duration), all.messages,
                           KAFKA_PLURAL(all.messages), all.connections, KAFKA_PLURAL(all.connections), all.endpoints,
                           KAFKA_PLURAL(all.endpoints));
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
    if (kafka_is_cause(lead->cause, "topic_ids_without_names") ||
        (kafka_is_cause(lead->cause, "partial_view") && !lead->subject.variant))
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
        if (entry->lead->severity != KAFKA_NOTE)
            append_entry(page, entry, ++number, NULL);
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
    kafka_append_encrypted_peers(page, verdict.has_problems);
    bool shows_clients = !verdict.has_problems && kafka_capture_totals().messages > 0;
    if (shows_clients)
        kafka_append_first_clients(page);

    append_totals(page, size);
    if (verdict.has_problems)
        kafka_append_wrapped(page, "", 0, PAGE_WIDTH, verdict.headline);
    for (unsigned i = parts[USUAL]->len; i-- > 0;)
        g_string_append_printf(page, "%s.%c", ((kafka_entry *)parts[USUAL]->pdata[i])->lead->summary, i ? ' ' : '\n');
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
