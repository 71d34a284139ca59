/* json_lines.c
 * The diagnosis as JSON lines
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "formats.h"

#include "client_lag.h"
#include "client_rows.h"
#include "diagnosis/core/origins.h"
#include "diagnosis/harm/commit_lag.h"
#include "diagnosis/harm/harm.h"
#include "types/json_line.h"
#include "verdict.h"

#define MOST_NAMES 20 /* in a detail of a client */

/* Frees `text`, which may be NULL. */
static void
take_text(wmem_strbuf_t *line, const char *name, char *text)
{
    kafka_add_json_text_if_any(line, name, text);
    g_free(text);
}

static void
add_subject(wmem_strbuf_t *line, const kafka_subject *subject)
{
    kafka_add_json_text_if_any(line, "client", subject->client ? subject->client->host : NULL);
    kafka_add_json_text_if_any(line, "client_id", subject->client ? subject->client->id : NULL);
    kafka_add_json_text_if_any(line, "broker", subject->broker ? subject->broker->label : NULL);
    kafka_add_json_text_if_any(line, "topic", subject->topic ? subject->topic->name : NULL);
    kafka_add_json_text_if_any(line, "probable_topic", kafka_probable_name(subject->topic));
    kafka_add_json_text_if_any(line, "group", subject->group);
}

static void
add_harm(wmem_strbuf_t *line, const kafka_episode *episode)
{
    take_text(line, "harm", kafka_describe_harm(NULL, episode));
    kafka_add_json_number(line, "harm_ms", kafka_duration_of(episode) / KAFKA_MILLISECOND);
    if (!kafka_origin_of(episode->from.frame).path) {
        kafka_add_json(line, "harm_frames", "[");
        wmem_strbuf_append_printf(line, "%u,%u]", episode->from.frame, episode->until.frame);
    }
    kafka_add_json_text(line, "activity", kafka_activity_name(episode->activity));
    kafka_add_json_text(line, "outcome", kafka_outcome_name(episode->outcome));
    if (episode->partition != KAFKA_ABSENT)
        kafka_add_json_number(line, "harm_partition", episode->partition);
    if (episode->others_work)
        kafka_add_json_text(line, "harm_extent", "partial");
}

/* In a merged capture, `frames` has those of one file, and `locations` has all. */
static void
add_frames(wmem_strbuf_t *line, const kafka_finding *finding)
{
    const char *path = finding->frame_count > 0 ? kafka_origin_of(finding->frames[0].frame).path : NULL;

    kafka_add_json(line, "frames", "[");
    for (unsigned i = 0; i < finding->frame_count; i++) {
        kafka_frame_origin origin = kafka_origin_of(finding->frames[i].frame);
        if (origin.path == path)
            kafka_add_json_number(line, NULL, origin.frame);
    }
    wmem_strbuf_append_c(line, ']');
    if (!path)
        return;
    kafka_add_json_text_if_any(line, "file", path);
    kafka_add_json(line, "locations", "[");
    for (unsigned i = 0; i < finding->frame_count; i++) {
        kafka_frame_origin origin = kafka_origin_of(finding->frames[i].frame);
        kafka_add_json(line, NULL, "{");
        kafka_add_json_text_if_any(line, "file", origin.path);
        kafka_add_json_number(line, "frame", origin.frame);
        wmem_strbuf_append_c(line, '}');
    }
    wmem_strbuf_append_c(line, ']');
}

void
kafka_print_finding(const kafka_finding *finding, const char *event)
{
    wmem_strbuf_t *line = kafka_new_json_line();

    kafka_add_json_text_if_any(line, "event", event);
    kafka_add_json_text(line, "cause", finding->cause->name);
    kafka_add_json_text(line, "severity", kafka_severity_name(finding->severity));
    kafka_add_json_text_if_any(line, "summary", finding->summary);
    take_text(line, "evidence", kafka_cite_frames(finding->evidence, finding->marked_evidence));
    kafka_add_json_text_if_any(line, "advice", finding->advice);
    add_frames(line, finding);
    take_text(line, "filter", kafka_finding_filter(NULL, finding));
    kafka_add_json_number(line, "count", finding->count);
    if (finding->has_other_summaries)
        kafka_add_json_flag(line, "is_example", true);
    take_text(line, "time", kafka_format_moment(finding->first));
    add_subject(line, &finding->subject);
    kafka_add_json_text_if_any(line, "symptom_of", finding->symptom_of ? finding->symptom_of->cause->name : NULL);
    take_text(line, "end_time", kafka_format_moment(kafka_end_of(finding)));
    if (finding->harm)
        add_harm(line, finding->harm);
    kafka_print_json_line(line);
}

static wmem_strbuf_t *
begin_line(const char *type, kafka_moment first, kafka_moment last)
{
    wmem_strbuf_t *line = kafka_new_typed_line(type);

    take_text(line, "time", kafka_format_moment(first));
    take_text(line, "end_time", kafka_format_moment(last));
    return line;
}

static void
print_problems(const GPtrArray *entries)
{
    static const char *const keys[] = {
        [KAFKA_CLIENTS] = "clients", [KAFKA_BROKERS] = "brokers", [KAFKA_TOPICS] = "topics", [KAFKA_GROUPS] = "groups"
    };

    for (unsigned i = 0; i < entries->len; i++) {
        const kafka_entry *entry = entries->pdata[i];
        if (entry->lead->severity == KAFKA_NOTE)
            continue;
        wmem_strbuf_t *line = begin_line("problem", kafka_beginning_of(entry), entry->last);
        kafka_add_json_text(line, "severity", kafka_severity_name(entry->lead->severity));
        kafka_add_json_text(line, "cause", entry->lead->cause->name);
        kafka_add_json_text_if_any(line, "text", entry->lead->summary);
        for (unsigned part = 0, count; part < array_length(keys); part++)
            take_text(line, keys[part], kafka_list_subjects(entry, (kafka_subject_part)part, &count));
        if (kafka_is_harmful(entry->harm)) {
            add_subject(line, &entry->harm->last.subject);
            take_text(line, "harm", kafka_describe_entry_harm(entry));
        }
        kafka_print_json_line(line);
    }
}

/* By the endpoint that episodes and peers have for it, if a client has reached it. */
static void
add_node(wmem_strbuf_t *line, const char *name, const kafka_node *node)
{
    const kafka_broker *broker = node->address && !node->address->is_shared ? node->address : node->advertised;

    kafka_add_json_text_if_any(line, name, broker ? broker->label : kafka_node_label(node).text);
}

static void
print_leader_moves(void)
{
    for (const kafka_leader_move *move = kafka_first_leader_move(); move; move = kafka_table_next(move)) {
        wmem_strbuf_t *line = begin_line("leader_change", move->first, move->last);
        add_node(line, "broker", move->to);
        add_node(line, "former_broker", move->from);
        kafka_add_json_number(line, "count", move->partitions);
        kafka_print_json_line(line);
    }
}

/* The course of a group that never lags says nothing. */
static void
print_lags(void)
{
    for (const kafka_lag_course *course = kafka_first_lag_course(); course; course = kafka_table_next(course)) {
        bool has_lag = false;
        for (unsigned i = 0; i < course->count; i++)
            if (course->samples[i].lag > 0)
                has_lag = true;
        for (unsigned i = 0; has_lag && i < course->count; i++) {
            wmem_strbuf_t *line = begin_line("lag", course->samples[i].when, course->samples[i].when);
            kafka_add_json_text(line, "group", course->group);
            kafka_add_json_number(line, "commit_lag", course->samples[i].lag);
            kafka_print_json_line(line);
        }
    }
}

static void
print_peers(void)
{
    GPtrArray *peers = kafka_list_peers();

    for (unsigned i = 0; i < peers->len; i++) {
        const kafka_peer *peer = peers->pdata[i];
        wmem_strbuf_t *line = begin_line("peer", peer->first, peer->last);
        kafka_add_json_text_if_any(line, "client", peer->host);
        kafka_add_json_text_if_any(line, "broker", peer->broker->label);
        kafka_add_json_number(line, "connections", peer->connections);
        kafka_add_json_number(line, "failed_connections", peer->failed_connections);
        kafka_add_json_number(line, "failed_tls", peer->failed_tls);
        kafka_add_json_number(line, "bytes_to_broker", peer->to_broker);
        kafka_add_json_number(line, "bytes_from_broker", peer->from_broker);
        kafka_add_json_number(line, "undecrypted_bytes", peer->undecrypted);
        kafka_add_json_number(line, "retransmissions", peer->retransmissions);
        kafka_add_json_flag(line, "encrypted", peer->is_encrypted);
        kafka_print_json_line(line);
    }
    g_ptr_array_unref(peers);
}

static void
add_moment_or_null(wmem_strbuf_t *line, const char *name, kafka_moment moment)
{
    if (moment.frame != 0)
        take_text(line, name, kafka_format_moment(moment));
    else
        kafka_add_json(line, name, "null");
}

static void
add_list(wmem_strbuf_t *line, const char *name, const GPtrArray *texts)
{
    kafka_add_json(line, name, "[");
    for (unsigned i = 0; i < texts->len; i++)
        kafka_add_json_text(line, NULL, texts->pdata[i]);
    wmem_strbuf_append_c(line, ']');
}

static void
add_detail(wmem_strbuf_t *line, const char *name, const GPtrArray *texts)
{
    char *joined = kafka_join_texts(texts, MOST_NAMES);

    kafka_add_json_text(line, name, joined);
    g_free(joined);
}

static void
add_mixed_settings(wmem_strbuf_t *line, const kafka_client_row *row)
{
    static const char *const keys[KAFKA_DETAILS] = {
        [KAFKA_USED_SOFTWARE] = "software",  [KAFKA_USED_USER] = "user", [KAFKA_USED_TRANSACTION] = "transactional_id",
        [KAFKA_USED_RACK] = "rack",          [KAFKA_USED_ACKS] = "acks", [KAFKA_USED_IDEMPOTENCE] = "idempotent",
        [KAFKA_USED_BROKER] = "broker_rack",
    };

    kafka_add_json(line, "mixed_settings", "[");
    for (kafka_detail detail = 0; detail < KAFKA_DETAILS; detail++) {
        if (!keys[detail] || !kafka_is_mixed(row, detail))
            continue;

        const GPtrArray *values = kafka_counted_values(row, detail);
        for (unsigned i = 0; i < values->len; i++) {
            kafka_add_json(line, NULL, "{");
            kafka_add_json_text(line, "setting", keys[detail]);
            kafka_add_json_text(line, "value", values->pdata[i]);
            kafka_add_json_number(line, "records", kafka_detail_count(row->counts[detail], values->pdata[i]));
            wmem_strbuf_append_c(line, '}');
        }
    }
    wmem_strbuf_append_c(line, ']');
}

static void
add_acknowledgements(wmem_strbuf_t *line, const kafka_client_row *row)
{
    const uint64_t *records = row->acknowledged.records;
    bool is_known = row->sum.is_share_consumer;

    kafka_add_json_number_or_null(line, "accepted_records", (int64_t)records[KAFKA_ACKNOWLEDGE_ACCEPT], is_known);
    kafka_add_json_number_or_null(line, "released_records", (int64_t)records[KAFKA_ACKNOWLEDGE_RELEASE], is_known);
    kafka_add_json_number_or_null(line, "rejected_records", (int64_t)records[KAFKA_ACKNOWLEDGE_REJECT], is_known);
    kafka_add_json_flag(line, "partial_acknowledgements", row->acknowledged.is_partial);
}

static void
print_client(void *data, void *unused _U_)
{
    const kafka_client_row *row = data;
    const kafka_usage *sum = &row->sum;
    wmem_strbuf_t *line = kafka_new_typed_line("client");
    char ratio[G_ASCII_DTOSTR_BUF_SIZE];
    int64_t age = 0;
    bool has_age = kafka_record_age(row, &age);

    kafka_add_json_text_if_any(line, "client", sum->client->host);
    kafka_add_json_text(line, "client_id", sum->client->id);
    add_detail(line, "software", row->details[KAFKA_USED_SOFTWARE]);
    add_detail(line, "user", row->details[KAFKA_USED_USER]);
    kafka_add_json_text(line, "topic", row->topic);
    kafka_add_json_text(line, "direction", kafka_flow_name(sum->flow));
    add_detail(line, "group", row->details[KAFKA_USED_GROUP]);
    add_detail(line, "transactional_id", row->details[KAFKA_USED_TRANSACTION]);
    kafka_add_json_number(line, "partitions", g_hash_table_size(row->partitions));
    kafka_add_json_number(line, "records", kafka_records_of_usage(sum));
    kafka_add_json_number(line, "markers", sum->markers);
    kafka_add_json_number(line, "unacquired_records", sum->unacquired);
    kafka_add_json_number(line, "bytes", sum->bytes);
    kafka_add_json_flag(line, "partial", sum->gaps != 0);
    add_moment_or_null(line, "first_contact", sum->first_contact);
    add_moment_or_null(line, "first_progress", sum->first_progress);
    add_moment_or_null(line, "last_progress", sum->last_progress);
    kafka_add_json_number_or_null(line, "record_age_ms", age, has_age);
    kafka_add_json_number_or_null(line, "lag", row->lag.sum, kafka_has_lag_value(row->lag));
    kafka_add_json_number_or_null(line, "commit_lag", row->commit_lag.sum, kafka_has_lag_value(row->commit_lag));
    kafka_add_json_number_or_null(line, "acks", sum->acks, row->details[KAFKA_USED_ACKS]->len == 1);
    add_detail(line, "compression", row->codecs);
    if (row->details[KAFKA_USED_IDEMPOTENCE]->len == 1)
        kafka_add_json_flag(line, "idempotent", sum->is_idempotent);
    else
        kafka_add_json(line, "idempotent", "null");
    kafka_add_json_number(line, "batches", sum->batches);
    kafka_add_json(line, "records_per_batch",
                   kafka_has_batch_size(sum) ? g_ascii_dtostr(ratio, sizeof ratio, kafka_records_per_batch(sum))
                                             : "null");
    add_detail(line, "rack", row->details[KAFKA_USED_RACK]);
    add_detail(line, "broker_rack", row->broker_racks);
    add_detail(line, "brokers", row->details[KAFKA_USED_BROKER]);
    kafka_add_json_flag(line, "follower", sum->is_follower);
    add_list(line, "removed_versions", row->removed_versions);
    kafka_add_json_text(line, "topic_id", *row->topic_id ? row->topic_id : NULL);
    kafka_add_json_text(line, "probable_topic", row->probable_topic);
    kafka_add_json_number(line, "repeated_records", row->repeated);
    kafka_add_json_number(line, "unacknowledged_records", sum->unacknowledged);
    kafka_add_json_number(line, "requests", sum->all.requests);
    kafka_add_json_number(line, "connections", sum->all.connections);
    kafka_add_json_number(line, "total_bytes", sum->all.bytes);
    kafka_add_json_flag(line, "partial_lag", kafka_is_lag_partial(row->lag));
    kafka_add_json_flag(line, "partial_commit_lag", kafka_is_lag_partial(row->commit_lag));
    kafka_add_json_flag(line, "mixed_groups", row->may_mix_groups);
    kafka_add_json_flag(line, "several_groups", sum->has_several_groups);
    add_mixed_settings(line, row);
    kafka_add_json_number(line, "refused_logins", sum->all.refused_logins);
    kafka_add_json_number(line, "aborted_records", sum->aborted);
    add_acknowledgements(line, row);
    kafka_print_json_line(line);
}

static void
print_libraries(void *data, void *unused _U_)
{
    const kafka_client_row *row = data;
    wmem_strbuf_t *line = kafka_new_typed_line("libraries");

    kafka_add_json_text(line, "client", row->sum.client->host);
    kafka_add_json_text(line, "client_id", row->sum.client->id);
    add_list(line, "software", row->libraries);
    add_list(line, "removed_versions", row->removed_versions);
    kafka_print_json_line(line);
}

void
kafka_print_clients(bool only_libraries)
{
    GPtrArray *rows = kafka_list_client_rows(0);

    g_ptr_array_foreach(rows, only_libraries ? print_libraries : print_client, NULL);
    g_ptr_array_unref(rows);
}

static void
print_fetches(const kafka_usage *usage, const char *topic)
{
    wmem_strbuf_t *line = kafka_new_typed_line("group_fetches");

    kafka_add_json_text(line, "client", usage->client->host);
    kafka_add_json_text(line, "client_id", usage->client->id);
    kafka_add_json_text(line, "topic", topic);
    kafka_add_json_text(line, "group", usage->group);
    kafka_add_json(line, "frames", "[");
    for (unsigned i = 0; usage->frames && i < wmem_array_get_count(usage->frames); i++)
        kafka_add_json_number(line, NULL, *(const uint32_t *)wmem_array_index(usage->frames, i));
    wmem_strbuf_append_c(line, ']');
    kafka_print_json_line(line);
}

void
kafka_print_group_fetches(void)
{
    kafka_visit_group_usages(print_fetches);
}

static void
print_text(const char *type, const char *text)
{
    wmem_strbuf_t *line = kafka_new_typed_line(type);

    kafka_add_json_text_if_any(line, "text", text);
    kafka_print_json_line(line);
}

static void
print_verdict(const GPtrArray *entries)
{
    kafka_verdict verdict = kafka_make_verdict(entries);

    print_text("headline", verdict.headline);
    for (unsigned i = 0; i < verdict.lines->len; i++) {
        const kafka_verdict_line *line = verdict.lines->pdata[i];
        char *text = g_strconcat(line->label ? line->label : "", line->text, NULL);
        print_text("verdict", text);
        g_free(text);
    }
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

    GArray *stories = kafka_choose_stories(entries, verdict.stopped);
    for (unsigned i = 0; i < stories->len; i++) {
        wmem_strbuf_t *line = begin_line("story", (kafka_moment){ 0 }, (kafka_moment){ 0 });
        add_subject(line, &g_array_index(stories, kafka_subject, i));
        kafka_print_json_line(line);
    }
    g_array_unref(stories);
    kafka_free_verdict(&verdict);
}

void
kafka_print_outcomes(const GPtrArray *entries)
{
    print_verdict(entries);
    print_problems(entries);
    for (const kafka_episode *episode = kafka_first_episode(); episode; episode = kafka_table_next(episode)) {
        wmem_strbuf_t *line = kafka_new_typed_line("episode");
        kafka_add_json_text(line, "severity", kafka_severity_name(episode->severity));
        take_text(line, "time", kafka_format_moment(episode->began));
        take_text(line, "end_time", kafka_format_moment(episode->ended));
        kafka_add_json_number(line, "frame", kafka_origin_of(episode->began.frame).frame);
        kafka_add_json_text_if_any(line, "file", kafka_origin_of(episode->began.frame).path);
        kafka_add_json_number(line, "count", episode->count);
        add_subject(line, &episode->last.subject);
        add_harm(line, episode);
        kafka_add_json_text_if_any(line, "error", episode->last.error_name);
        kafka_print_json_line(line);
    }
    print_leader_moves();
    print_peers();
    print_lags();
}
