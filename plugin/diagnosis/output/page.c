/* page.c
 * The diagnosis as a page of text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "page.h"

#include "diagnosis/core/analyzer.h"
#include "diagnosis/core/origins.h"
#include "diagnosis/judge/ranking.h"
#include "diagnosis/core/totals.h"
#include "diagnosis/harm/peers.h"
#include "verdict.h"

#define PAGE_WIDTH    100
#define NOTE_WIDTH    160 /* wider than the page: what an event has cost is at the end of its summary */
#define TEXT_WIDTH    86  /* after the labels */
#define MAX_PER_CAUSE 5   /* entries; the JSON lines have all findings */
#define MAX_SYMPTOMS  6
#define MAX_TAIL      70 /* of a note */

static void
append_paragraph(GString *page, const char *label, const char *text)
{
    for (; text && *text; label = "") {
        kafka_span line = kafka_take_line(&text, TEXT_WIDTH);
        g_string_append_printf(page, "   %-10s %.*s\n", label, (int)line.length, line.bytes);
    }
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
        if (count > 1)
            take_paragraph(page, labels[part][1], g_strdup_printf("%u: %s", count, names));
        else
            append_paragraph(page, labels[part][0], names);
        g_free(names);
    }
}

static void
append_places(GString *page, const kafka_entry *entry)
{
    const kafka_finding *lead = entry->lead;
    char *filter = kafka_finding_filter(NULL, lead);

    take_paragraph(page, "Since:", kafka_format_moment(entry->first));
    if (entry->last.ns - entry->first.ns >= KAFKA_SECOND)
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
    g_string_append_printf(page, "   %-10s %s\n", "Filter:", filter);
    wmem_free(NULL, filter);
}

static void
append_entry(GString *page, const kafka_entry *entry, unsigned number)
{
    const kafka_finding *lead = entry->lead;
    char *harm = entry->harm && entry->harm->severity != KAFKA_NOTE ? kafka_describe_harm(NULL, entry->harm) : NULL;

    g_string_append_printf(page, "\n%u. [%s] %s (%s)\n", number, kafka_severity_name(lead->severity),
                           lead->cause->title, lead->cause->name);
    append_paragraph(page, "What:", lead->summary);
    if (g_strcmp0(harm, lead->summary) != 0)
        append_paragraph(page, "Harm:", harm);
    wmem_free(NULL, harm);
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

    append_entry(text, entry, number);
    return g_string_free(text, false);
}

/* One line: the summary gives way if necessary, but not to the name of a file, which may exceed the width. */
static void
append_note(GString *page, const kafka_entry *entry)
{
    const kafka_finding *lead = entry->lead;
    GString *tail = g_string_new(NULL);

    g_string_printf(tail, " (%s", lead->cause->name);
    if (entry->count > 1)
        g_string_append_printf(tail, ", %" PRIu64 "x", entry->count);
    if (entry->harm && entry->harm->longest >= KAFKA_SECOND)
        g_string_append_printf(tail, ", cost %.1f s", kafka_seconds(entry->harm->longest));

    size_t counted = tail->len + strlen(")");
    if (lead->stream_count > 0) {
        counted += (size_t)snprintf(NULL, 0, ", frame %u", kafka_origin_of(entry->first.frame).frame);
        append_frame(tail, ", frame ", entry->first.frame);
    }
    g_string_append_c(tail, ')');

    const char *rest = lead->summary;
    size_t room = NOTE_WIDTH - strlen("- [note] ") - MIN(counted, MAX_TAIL);
    kafka_span line = kafka_take_line(&rest, strlen(rest) > room ? room - strlen(" ...") : room);
    g_string_append_printf(page, "- [note] %.*s%s%s\n", (int)line.length, line.bytes, *rest ? " ..." : "", tail->str);
    g_string_free(tail, true);
}

static void
append_verdict(GString *page, kafka_capture_size size, const GPtrArray *entries)
{
    kafka_totals all = kafka_capture_totals();
    GPtrArray *verdict = kafka_verdict(entries);

    g_string_append_printf(page,
                           "Kafka diagnosis: %u frame%s in %.1f s, %" PRIu64 " Kafka message%s, %" PRIu64
                           " connection%s to %u endpoint%s\n%s\n",
                           size.frames, KAFKA_PLURAL(size.frames), kafka_seconds(size.duration), all.messages,
                           KAFKA_PLURAL(all.messages), all.connections, KAFKA_PLURAL(all.connections), all.endpoints,
                           KAFKA_PLURAL(all.endpoints), (const char *)verdict->pdata[0]);
    for (unsigned i = 1; i < verdict->len; i++) {
        const char *bullet = "*";
        for (const char *rest = verdict->pdata[i]; *rest; bullet = " ") {
            kafka_span line = kafka_take_line(&rest, PAGE_WIDTH - strlen("   * "));
            g_string_append_printf(page, "   %s %.*s\n", bullet, (int)line.length, line.bytes);
        }
    }
    g_ptr_array_unref(verdict);
}

bool
kafka_is_on_page(const GPtrArray *entries, unsigned index)
{
    const kafka_finding *lead = ((const kafka_entry *)entries->pdata[index])->lead;

    for (unsigned back = 1; back <= MIN(index, MAX_PER_CAUSE); back++) {
        const kafka_finding *earlier = ((const kafka_entry *)entries->pdata[index - back])->lead;
        if (earlier->cause != lead->cause || earlier->severity != lead->severity)
            return true;
    }
    return index < MAX_PER_CAUSE;
}

char *
kafka_format_page(kafka_capture_size size, const GPtrArray *entries)
{
    GString *page = g_string_new(NULL);
    const kafka_finding *previous = NULL;
    unsigned number = 0, omitted = 0;

    append_verdict(page, size, entries);
    for (unsigned i = 0; i < entries->len; i++) {
        const kafka_entry *entry = entries->pdata[i];
        const kafka_finding *lead = entry->lead;
        if (lead->severity == KAFKA_NOTE && (!previous || previous->severity != KAFKA_NOTE))
            g_string_append_c(page, '\n');
        if (!kafka_is_on_page(entries, i))
            omitted++;
        else if (lead->severity == KAFKA_NOTE)
            append_note(page, entry);
        else
            append_entry(page, entry, ++number);
        previous = lead;
    }
    if (omitted > 0)
        g_string_append_printf(page, "\nNot shown: %u more of the same causes. -z kafka,findings lists all.\n",
                               omitted);
    kafka_append_encrypted_peers(page);
    return g_string_free(page, false);
}
