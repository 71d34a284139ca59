/* json_lines.c
 * The diagnosis as JSON lines
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "json_lines.h"

#include <stdio.h>

#include <wsutil/json_dumper.h>

#include "client_rows.h"
#include "diagnosis/core/origins.h"
#include "diagnosis/judge/judge.h"
#include "diagnosis/harm/leader_moves.h"
#include "diagnosis/harm/peers.h"
#include "verdict.h"

#define MOST_NAMES 20 /* in a detail of a client */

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
    if (episode->partition != KAFKA_ABSENT)
        dump_number(dumper, "harm_partition", (uint64_t)episode->partition);
    if (episode->others_work)
        dump_string(dumper, "harm_extent", "partial");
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
    char *evidence = kafka_cite_frames(finding->evidence, finding->marked_evidence);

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

static void
begin_line(json_dumper *dumper, const char *type, kafka_moment first, kafka_moment last)
{
    *dumper = (json_dumper){ .output_file = stdout };
    json_dumper_begin_object(dumper);
    dump_string(dumper, "type", type);
    dump_moment(dumper, "time", first);
    dump_moment(dumper, "end_time", last);
}

static void
print_problems(const GPtrArray *entries)
{
    static const char *const keys[] = {
        [KAFKA_CLIENTS] = "clients", [KAFKA_BROKERS] = "brokers", [KAFKA_TOPICS] = "topics", [KAFKA_GROUPS] = "groups"
    };
    json_dumper dumper;

    for (unsigned i = 0; i < entries->len; i++) {
        const kafka_entry *entry = entries->pdata[i];
        if (entry->lead->severity == KAFKA_NOTE)
            continue;
        begin_line(&dumper, "problem", kafka_beginning_of(entry), entry->last);
        dump_string(&dumper, "severity", kafka_severity_name(entry->lead->severity));
        dump_string(&dumper, "cause", entry->lead->cause->name);
        dump_string(&dumper, "text", entry->lead->summary);
        for (unsigned part = 0, count; part < array_length(keys); part++) {
            char *names = kafka_list_subjects(entry, (kafka_subject_part)part, &count);
            dump_string(&dumper, keys[part], names);
            g_free(names);
        }
        if (entry->harm && entry->harm->severity != KAFKA_NOTE) {
            dump_subject(&dumper, &entry->harm->last.subject);
            char *harm = kafka_describe_entry_harm(entry);
            dump_string(&dumper, "harm", harm);
            g_free(harm);
        }
        end_line(&dumper);
    }
}

/* By the endpoint that episodes and peers have for it, if a client has reached it. */
static void
dump_node(json_dumper *dumper, const char *name, const kafka_node *node)
{
    const kafka_broker *broker = node->address && !node->address->is_shared ? node->address : node->advertised;

    dump_string(dumper, name, broker ? broker->label : kafka_node_label(node).text);
}

static void
print_leader_moves(void)
{
    json_dumper dumper;

    for (const kafka_leader_move *move = kafka_first_leader_move(); move; move = kafka_table_next(move)) {
        begin_line(&dumper, "leader_change", move->first, move->last);
        dump_node(&dumper, "broker", move->to);
        dump_node(&dumper, "former_broker", move->from);
        dump_number(&dumper, "count", move->partitions);
        end_line(&dumper);
    }
}

static void
print_peers(void)
{
    GPtrArray *peers = kafka_list_peers();
    json_dumper dumper;

    for (unsigned i = 0; i < peers->len; i++) {
        const kafka_peer *peer = peers->pdata[i];
        begin_line(&dumper, "peer", peer->first, peer->last);
        dump_string(&dumper, "client", peer->host);
        dump_string(&dumper, "broker", peer->broker->label);
        dump_number(&dumper, "connections", peer->connections);
        dump_number(&dumper, "failed_connections", peer->failed_connections);
        dump_number(&dumper, "failed_tls", peer->failed_tls);
        dump_number(&dumper, "bytes_to_broker", peer->to_broker);
        dump_number(&dumper, "bytes_from_broker", peer->from_broker);
        dump_number(&dumper, "undecrypted_bytes", peer->undecrypted);
        dump_number(&dumper, "retransmissions", peer->retransmissions);
        json_dumper_set_member_name(&dumper, "encrypted");
        json_dumper_value_anyf(&dumper, "%s", peer->is_encrypted ? "true" : "false");
        end_line(&dumper);
    }
    g_ptr_array_unref(peers);
}

static void
dump_null(json_dumper *dumper, const char *name)
{
    json_dumper_set_member_name(dumper, name);
    json_dumper_value_anyf(dumper, "null");
}

static void
dump_text_or_null(json_dumper *dumper, const char *name, const char *text)
{
    if (text)
        dump_string(dumper, name, text);
    else
        dump_null(dumper, name);
}

static void
dump_number_or_null(json_dumper *dumper, const char *name, int64_t number, bool is_known)
{
    json_dumper_set_member_name(dumper, name);
    json_dumper_value_anyf(dumper, is_known ? "%" PRId64 : "null", number);
}

static void
dump_moment_or_null(json_dumper *dumper, const char *name, kafka_moment moment)
{
    if (moment.frame != 0)
        dump_moment(dumper, name, moment);
    else
        dump_null(dumper, name);
}

static void
dump_flag(json_dumper *dumper, const char *name, bool value, bool is_known)
{
    json_dumper_set_member_name(dumper, name);
    json_dumper_value_anyf(dumper, "%s", !is_known ? "null" : value ? "true" : "false");
}

static void
dump_list(json_dumper *dumper, const char *name, const GPtrArray *texts)
{
    json_dumper_set_member_name(dumper, name);
    json_dumper_begin_array(dumper);
    for (unsigned i = 0; i < texts->len; i++)
        json_dumper_value_string(dumper, texts->pdata[i]);
    json_dumper_end_array(dumper);
}

static void
dump_detail(json_dumper *dumper, const char *name, const GPtrArray *texts)
{
    char *joined = kafka_join_texts(texts, MOST_NAMES);

    dump_text_or_null(dumper, name, joined);
    g_free(joined);
}

static void
print_client(void *data, void *unused _U_)
{
    const kafka_client_row *row = data;
    const kafka_usage *sum = &row->sum;
    json_dumper dumper = { .output_file = stdout };
    int64_t age = 0;
    bool has_age = kafka_record_age(row, &age);

    json_dumper_begin_object(&dumper);
    dump_string(&dumper, "type", "client");
    dump_string(&dumper, "client", sum->client->host);
    dump_text_or_null(&dumper, "client_id", sum->client->id);
    dump_detail(&dumper, "software", row->details[KAFKA_USED_SOFTWARE]);
    dump_detail(&dumper, "user", row->details[KAFKA_USED_USER]);
    dump_text_or_null(&dumper, "topic", row->topic);
    dump_text_or_null(&dumper, "direction", kafka_flow_name(sum->flow));
    dump_detail(&dumper, "group", row->details[KAFKA_USED_GROUP]);
    dump_detail(&dumper, "transactional_id", row->details[KAFKA_USED_TRANSACTION]);
    dump_number(&dumper, "partitions", g_hash_table_size(row->partitions));
    dump_number(&dumper, "records", sum->records);
    dump_number(&dumper, "bytes", sum->bytes);
    dump_flag(&dumper, "partial", sum->is_partial, true);
    dump_moment_or_null(&dumper, "first_contact", sum->first_contact);
    dump_moment_or_null(&dumper, "first_progress", sum->first_progress);
    dump_moment_or_null(&dumper, "last_progress", sum->last_progress);
    dump_number_or_null(&dumper, "record_age_ms", age, has_age);
    dump_number_or_null(&dumper, "lag", row->lag, row->lag >= 0);
    dump_number_or_null(&dumper, "commit_lag", row->commit_lag, row->commit_lag >= 0);
    dump_number_or_null(&dumper, "acks", sum->acks, sum->has_acks);
    dump_detail(&dumper, "compression", row->codecs);
    dump_flag(&dumper, "idempotent", sum->is_idempotent, sum->flow == KAFKA_PRODUCED && sum->batches > 0);
    dump_number(&dumper, "batches", sum->batches);
    json_dumper_set_member_name(&dumper, "records_per_batch");
    if (sum->batches > 0 && !sum->is_partial)
        json_dumper_value_double(&dumper, (double)sum->records / (double)sum->batches);
    else
        json_dumper_value_anyf(&dumper, "null");
    dump_detail(&dumper, "rack", row->details[KAFKA_USED_RACK]);
    dump_detail(&dumper, "broker_rack", row->broker_racks);
    dump_detail(&dumper, "brokers", row->details[KAFKA_USED_BROKER]);
    dump_flag(&dumper, "follower", sum->is_follower, true);
    dump_list(&dumper, "removed_versions", row->removed_versions);
    end_line(&dumper);
}

void
kafka_print_clients(void)
{
    GPtrArray *rows = kafka_list_client_rows();

    g_ptr_array_foreach(rows, print_client, NULL);
    g_ptr_array_unref(rows);
}

static void
print_text(const char *type, const char *text)
{
    json_dumper dumper = { .output_file = stdout };

    json_dumper_begin_object(&dumper);
    dump_string(&dumper, "type", type);
    dump_string(&dumper, "text", text);
    end_line(&dumper);
}

static void
print_verdict(const GPtrArray *entries)
{
    kafka_verdict verdict = kafka_make_verdict(entries);

    print_text("headline", verdict.headline);
    for (unsigned i = 0; i < verdict.lines->len; i++)
        print_text("verdict", verdict.lines->pdata[i]);
    for (unsigned i = 0; i < entries->len; i++) {
        const kafka_finding *lead = ((const kafka_entry *)entries->pdata[i])->lead;
        if (lead->cause->limits_verdict && lead->severity == KAFKA_NOTE) { /* the others are among the problems */
            char *text = g_strconcat(lead->summary, ".", NULL);
            print_text("verdict", text);
            g_free(text);
        }
    }
    for (unsigned i = 0; i < verdict.unseen->len; i++)
        print_text("verdict", verdict.unseen->pdata[i]);
    kafka_free_verdict(&verdict);
}

void
kafka_print_outcomes(const GPtrArray *entries)
{
    print_verdict(entries);
    print_problems(entries);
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
    print_leader_moves();
    print_peers();
}
