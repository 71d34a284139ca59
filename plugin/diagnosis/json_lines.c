/* json_lines.c
 * The diagnosis as JSON lines
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "json_lines.h"

#include <stdio.h>

#include <wsutil/json_dumper.h>

#include "analysis/origins.h"
#include "analysis/ranking.h"
#include "verdict.h"

static void
dump_string(json_dumper *dumper, const char *name, const char *value)
{
    if (value) {
        json_dumper_set_member_name(dumper, name);
        json_dumper_value_string(dumper, value);
    }
}

static void
dump_number(json_dumper *dumper, const char *name, uint64_t value)
{
    json_dumper_set_member_name(dumper, name);
    json_dumper_value_anyf(dumper, "%" PRIu64, value);
}

static void
dump_moment(json_dumper *dumper, const char *name, kafka_moment moment)
{
    char *text = kafka_format_moment(moment);

    dump_string(dumper, name, text);
    g_free(text);
}

static void
dump_subject(json_dumper *dumper, const kafka_subject *subject)
{
    dump_string(dumper, "client", subject->client ? subject->client->host : NULL);
    dump_string(dumper, "client_id", subject->client ? subject->client->id : NULL);
    dump_string(dumper, "broker", subject->broker ? subject->broker->label : NULL);
    dump_string(dumper, "topic", subject->topic ? subject->topic->name : NULL);
    dump_string(dumper, "group", subject->group);
}

static void
dump_harm(json_dumper *dumper, const kafka_episode *episode)
{
    char *text = kafka_describe_harm(NULL, episode);

    dump_string(dumper, "harm", text);
    dump_number(dumper, "harm_ms", (uint64_t)(episode->duration / KAFKA_MILLISECOND));
    dump_string(dumper, "activity", kafka_activity_name(episode->activity));
    dump_string(dumper, "outcome", kafka_outcome_name(episode->outcome));
    wmem_free(NULL, text);
}

/* In a merged capture, `frames` has those of one file, and `locations` has all. */
static void
dump_frames(json_dumper *dumper, const kafka_finding *finding)
{
    const char *path = finding->frame_count > 0 ? kafka_origin_of(finding->frames[0].frame).path : NULL;

    json_dumper_set_member_name(dumper, "frames");
    json_dumper_begin_array(dumper);
    for (unsigned i = 0; i < finding->frame_count; i++) {
        kafka_frame_origin origin = kafka_origin_of(finding->frames[i].frame);
        if (origin.path == path)
            json_dumper_value_anyf(dumper, "%u", origin.frame);
    }
    json_dumper_end_array(dumper);
    if (!path)
        return;
    dump_string(dumper, "file", path);
    json_dumper_set_member_name(dumper, "locations");
    json_dumper_begin_array(dumper);
    for (unsigned i = 0; i < finding->frame_count; i++) {
        kafka_frame_origin origin = kafka_origin_of(finding->frames[i].frame);
        json_dumper_begin_object(dumper);
        dump_string(dumper, "file", origin.path);
        dump_number(dumper, "frame", origin.frame);
        json_dumper_end_object(dumper);
    }
    json_dumper_end_array(dumper);
}

static void
end_line(json_dumper *dumper)
{
    json_dumper_end_object(dumper);
    json_dumper_finish(dumper);
}

void
kafka_print_finding(const kafka_finding *finding, const char *event)
{
    json_dumper dumper = { .output_file = stdout };
    char *filter = kafka_finding_filter(NULL, finding);
    char *evidence = kafka_cite_frames(finding->evidence);

    json_dumper_begin_object(&dumper);
    dump_string(&dumper, "event", event);
    dump_string(&dumper, "cause", finding->cause->name);
    dump_string(&dumper, "severity", kafka_severity_name(finding->severity));
    dump_string(&dumper, "summary", finding->summary);
    dump_string(&dumper, "evidence", evidence);
    dump_string(&dumper, "advice", finding->advice);
    dump_frames(&dumper, finding);
    dump_string(&dumper, "filter", filter);
    dump_number(&dumper, "count", finding->count);
    dump_moment(&dumper, "time", finding->first);
    dump_subject(&dumper, &finding->subject);
    dump_string(&dumper, "symptom_of", finding->symptom_of ? finding->symptom_of->cause->name : NULL);
    dump_moment(&dumper, "end_time", kafka_end_of(finding));
    if (finding->harm)
        dump_harm(&dumper, finding->harm);
    end_line(&dumper);
    wmem_free(NULL, filter);
    g_free(evidence);
}

void
kafka_print_outcomes(const GPtrArray *entries)
{
    GPtrArray *verdict = kafka_verdict(entries);

    for (unsigned i = 0; i < verdict->len; i++) {
        json_dumper dumper = { .output_file = stdout };
        json_dumper_begin_object(&dumper);
        dump_string(&dumper, "type", i == 0 ? "headline" : "verdict");
        dump_string(&dumper, "text", verdict->pdata[i]);
        end_line(&dumper);
    }
    g_ptr_array_unref(verdict);
    for (const kafka_episode *episode = kafka_first_episode(); episode; episode = kafka_table_next(episode)) {
        json_dumper dumper = { .output_file = stdout };
        json_dumper_begin_object(&dumper);
        dump_string(&dumper, "type", "episode");
        dump_string(&dumper, "severity", kafka_severity_name(episode->severity));
        dump_moment(&dumper, "time", episode->began);
        dump_moment(&dumper, "end_time", episode->ended);
        dump_number(&dumper, "frame", kafka_origin_of(episode->began.frame).frame);
        dump_string(&dumper, "file", kafka_origin_of(episode->began.frame).path);
        dump_number(&dumper, "count", episode->count);
        dump_subject(&dumper, &episode->last.subject);
        dump_harm(&dumper, episode);
        dump_string(&dumper, "error", episode->last.error_name);
        end_line(&dumper);
    }
}
