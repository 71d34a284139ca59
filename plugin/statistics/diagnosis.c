/* diagnosis.c
 * tshark -z kafka,diagnosis and -z kafka,findings
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis.h"

#include <stdio.h>
#include <stdlib.h>

#include <epan/packet.h>
#include <epan/stat_tap_ui.h>
#include <epan/tap.h>
#include <wsutil/json_dumper.h>
#include <wsutil/report_message.h>

#include "exchanges.h"
#include "analysis/analysis.h"
#include "analysis/ranking.h"
#include "analysis/totals.h"
#include "wireshark/passes.h"

#define TEXT_WIDTH    86 /* after the labels: lines have 100 columns */
#define MAX_PER_CAUSE 5  /* findings on the page; the JSON lines have all */

typedef struct listener {
    void (*print)(const struct listener *self, const GPtrArray *findings);
    uint32_t frames;
    int64_t start, end;
    bool has_printed;
} listener;

static const char *const severities[] = { [KAFKA_NOTE] = "note", [KAFKA_WARNING] = "warning", [KAFKA_ERROR] = "error" };

static GSList *listeners;

/* ISO 8601 in UTC, in file scope; NULL if the time is not known. */
static const char *
format_time(int64_t ns)
{
    GDateTime *utc = ns > 0 ? g_date_time_new_from_unix_utc(ns / KAFKA_SECOND) : NULL;

    if (!utc)
        return NULL;

    char *seconds = g_date_time_format(utc, "%Y-%m-%dT%H:%M:%S");
    const char *text =
        wmem_strdup_printf(wmem_file_scope(), "%s.%03dZ", seconds, (int)(ns % KAFKA_SECOND / KAFKA_MILLISECOND));
    g_free(seconds);
    g_date_time_unref(utc);
    return text;
}

/* ------------------------------------------------------------------------------------------------------- JSON lines */

static void
dump_string(json_dumper *dumper, const char *name, const char *value)
{
    if (value) {
        json_dumper_set_member_name(dumper, name);
        json_dumper_value_string(dumper, value);
    }
}

static void
print_json(const listener *self _U_, const GPtrArray *findings)
{
    for (unsigned i = 0; i < findings->len; i++) {
        const kafka_finding *finding = findings->pdata[i];
        const kafka_subject *subject = &finding->subject;
        json_dumper dumper = { .output_file = stdout };
        json_dumper_begin_object(&dumper);
        dump_string(&dumper, "cause", finding->cause->name);
        dump_string(&dumper, "severity", severities[finding->severity]);
        dump_string(&dumper, "summary", finding->summary);
        dump_string(&dumper, "evidence", finding->evidence);
        dump_string(&dumper, "advice", finding->advice);
        json_dumper_set_member_name(&dumper, "frames");
        json_dumper_begin_array(&dumper);
        for (unsigned j = 0; j < finding->frame_count; j++)
            json_dumper_value_anyf(&dumper, "%u", finding->frames[j].frame);
        json_dumper_end_array(&dumper);
        dump_string(&dumper, "filter", kafka_finding_filter(wmem_file_scope(), finding));
        json_dumper_set_member_name(&dumper, "count");
        json_dumper_value_anyf(&dumper, "%" PRIu64, finding->count);
        dump_string(&dumper, "time", format_time(finding->first.ns > 0 ? kafka_timestamp_of(finding->first) : 0));
        dump_string(&dumper, "client", subject->client ? subject->client->host : NULL);
        dump_string(&dumper, "client_id", subject->client ? subject->client->id : NULL);
        dump_string(&dumper, "broker", subject->broker ? subject->broker->label : NULL);
        dump_string(&dumper, "topic", subject->topic ? subject->topic->name : NULL);
        dump_string(&dumper, "group", subject->group);
        dump_string(&dumper, "symptom_of", finding->symptom_of ? finding->symptom_of->cause->name : NULL);
        json_dumper_end_object(&dumper);
        json_dumper_finish(&dumper);
    }
}

/* --------------------------------------------------------------------------------------------------------- the page */

static void
print_paragraph(const char *label, const char *text)
{
    for (; text && *text; label = "") {
        kafka_span line = kafka_take_line(&text, TEXT_WIDTH);
        fprintf(stdout, "   %-10s %.*s\n", label, (int)line.length, line.bytes);
    }
}

static void
print_finding(const kafka_finding *finding, unsigned number)
{
    const kafka_subject *subject = &finding->subject;

    fprintf(stdout, "\n%u. [%s] %s (%s)\n", number, severities[finding->severity], finding->cause->title,
            finding->cause->name);
    print_paragraph("What:", finding->summary);
    print_paragraph("Client:", subject->client ? subject->client->label : NULL);
    print_paragraph("Broker:", subject->broker ? subject->broker->label : NULL);
    print_paragraph("Topic:", subject->topic ? subject->topic->name : NULL);
    print_paragraph("Group:", subject->group);
    print_paragraph("Evidence:", finding->evidence);
    print_paragraph("Advice:", finding->advice);
    if (finding->stream_count == 0)
        return;
    print_paragraph("Since:", format_time(finding->first.ns > 0 ? kafka_timestamp_of(finding->first) : 0));
    fprintf(stdout, "   %-10s", "Frames:");
    for (unsigned i = 0; i < finding->frame_count; i++)
        fprintf(stdout, i == 0 ? " %u" : ", %u", finding->frames[i].frame);
    if (finding->count > 1)
        fprintf(stdout, " (%" PRIu64 " occurrences from frame %u to %u)", finding->count, finding->first.frame,
                finding->last.frame);
    fprintf(stdout, "\n   %-10s %s\n", "Filter:", kafka_finding_filter(wmem_file_scope(), finding));
}

static void
print_symptom(const kafka_finding *finding)
{
    char *text =
        g_strdup_printf("%s (%s, %" PRIu64 " time%s, first in frame %u)", finding->summary, finding->cause->name,
                        finding->count, KAFKA_PLURAL(finding->count), finding->first.frame);

    print_paragraph("Symptom:", text);
    g_free(text);
}

static void
print_overview(const listener *self, const GPtrArray *findings)
{
    kafka_totals all = kafka_capture_totals();
    uint64_t messages = all.messages;
    unsigned counts[array_length(severities)] = { 0 };

    fprintf(stdout,
            "Kafka diagnosis: %u frame%s in %.1f s, %" PRIu64 " Kafka message%s, %" PRIu64
            " connection%s to %u endpoint%s\n",
            self->frames, KAFKA_PLURAL(self->frames), kafka_seconds(self->end - self->start), messages,
            KAFKA_PLURAL(messages), all.connections, KAFKA_PLURAL(all.connections), all.endpoints,
            KAFKA_PLURAL(all.endpoints));

    for (unsigned i = 0; i < findings->len; i++) {
        const kafka_finding *finding = findings->pdata[i];
        counts[finding->severity] += !finding->symptom_of;
    }
    if (counts[KAFKA_ERROR] + counts[KAFKA_WARNING] > 0)
        fprintf(stdout, "%u error%s, %u warning%s, %u note%s\n", counts[KAFKA_ERROR], KAFKA_PLURAL(counts[KAFKA_ERROR]),
                counts[KAFKA_WARNING], KAFKA_PLURAL(counts[KAFKA_WARNING]), counts[KAFKA_NOTE],
                KAFKA_PLURAL(counts[KAFKA_NOTE]));
    else if (messages == 0)
        puts("No Kafka message could be read, so requests and responses were not examined.");
    else
        puts("No problem found in connecting, producing, consuming, response times or error codes.");
}

static void
print_page(const listener *self, const GPtrArray *findings)
{
    const kafka_finding *shown = NULL;
    unsigned number = 0, alike = 0, symptoms = 0, omitted = 0;

    print_overview(self, findings);
    for (unsigned i = 0; i < findings->len; i++) {
        const kafka_finding *finding = findings->pdata[i];
        if (!finding->symptom_of) {
            alike = shown && shown->cause == finding->cause ? alike + 1 : 0;
            symptoms = 0;
        }
        if (alike >= MAX_PER_CAUSE || symptoms > MAX_PER_CAUSE)
            omitted++;
        else if (finding->symptom_of)
            print_symptom(finding);
        else
            print_finding(shown = finding, ++number);
        symptoms++;
    }
    if (omitted > 0)
        fprintf(stdout, "\nNot shown: %u more of the same causes. -z kafka,findings lists all.\n", omitted);
}

/* --------------------------------------------------------------------------------------------------------- listener */

static tap_packet_status
count_frame(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped _U_, tap_flags_t flags _U_)
{
    listener *self = data;
    int64_t ns = kafka_clock_time(pinfo->num, &pinfo->abs_ts);

    self->start = self->frames == 0 ? ns : MIN(self->start, ns);
    self->end = self->frames == 0 ? ns : MAX(self->end, ns);
    self->frames++;
    return TAP_PACKET_REDRAW;
}

static void
draw(void *data)
{
    listener *self = data;

    if (self->has_printed && self->frames == 0)
        return;
    kafka_end_analysis();

    GPtrArray *findings = kafka_rank_findings(kafka_is_only_pass ? UINT32_MAX : self->frames);
    self->print(self, findings);
    fflush(stdout);
    g_ptr_array_unref(findings);
    self->frames = 0;
    self->has_printed = true;
}

/* tshark -M discards all state several times, so each part of the capture gets its own diagnosis. */
static void
end_file(void)
{
    for (GSList *at = listeners; at; at = at->next)
        if (((listener *)at->data)->frames > 0)
            draw(at->data);
}

static kafka_statistic_result
start(const char *argument, void *data)
{
    listener *self = g_new(listener, 1);

    *self = *(const listener *)data;
    if (strchr(argument + strlen("kafka,"), ','))
        kafka_refuse_statistic(argument, "it takes no filter, because its rules need whole connections");

    GString *error = register_tap_listener("frame", self, NULL, TL_REQUIRES_NOTHING, NULL, count_frame, draw, NULL);
    if (error)
        kafka_refuse_statistic(argument, error->str);
    kafka_require_findings();
    listeners = g_slist_append(listeners, self);
    return KAFKA_STATISTIC_BEGINS; /* NOLINT(readability-redundant-control-flow): a value from 4.6 on */
}

void
kafka_register_diagnosis(void)
{
    static stat_tap_ui diagnosis = { REGISTER_STAT_GROUP_GENERIC, NULL, "kafka,diagnosis", start, 0, NULL };
    static stat_tap_ui findings = { REGISTER_STAT_GROUP_GENERIC, NULL, "kafka,findings", start, 0, NULL };
    static listener page = { .print = print_page }, json = { .print = print_json };

    register_stat_tap_ui(&diagnosis, &page);
    register_stat_tap_ui(&findings, &json);
    register_cleanup_routine(end_file);
}
