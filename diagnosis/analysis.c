/* analysis.c
 * Observes the dissector, and passes events to the analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis.h"

#include <epan/tap.h>

#include "diagnosis/model/handshakes.h"
#include "diagnosis/model/host_names.h"
#include "diagnosis/model/link_types.h"
#include "diagnosis/model/other_protocols.h"
#include "diagnosis/model/proxy_headers.h"
#include "diagnosis/model/totals.h"
#include "diagnosis/rules/checks.h"
#include "diagnosis/rules/sampling.h"
#include "conversation/connection_table.h"
#include "conversation/sequence.h"
#include "diagnosis/core/origins.h"
#include "diagnosis/core/silence.h"
#include "diagnosis/harm/commit_lag.h"
#include "diagnosis/harm/harm.h"
#include "diagnosis/judge/judge.h"
#include "legs/evidence.h"
#include "wireshark/dns_answers.h"
#include "wireshark/expert.h"
#include "wireshark/internals.h"
#include "wireshark/passes.h"
#include "diagnosis/wireshark/main_window.h"
#include "diagnosis/wireshark/tls_handshake.h"
#include "wireshark/needs.h"

#define STATE_ALIGNMENT   8
#define ENTRIES_PER_VISIT 50        /* judging so many table entries takes about as long as visiting a frame */
#define MAX_LOG_RESPONSE  (9 << 20) /* bytes: a node fetches at most 8 MiB of the metadata log at a time */

/* A handler, and where its analyzer's state is in that of a connection. */
typedef struct subscription {
    struct subscription *next;
    kafka_handler handler;
    size_t state_offset;
} subscription;

static const kafka_analyzer_row *analyzers;
static unsigned analyzer_count;
static size_t state_size;
static subscription **on_request, **on_response; /* by API key; the last one is for unknown APIs */
static bool *is_subscribed;                      /* the same */
static subscription *on_violation, *on_setback;
static const kafka_event *current_event; /* NULL between events */
static subscription *on_unreadable, *on_segment, *on_end, *on_retired;

static bool subscribed_with_causes;

static bool is_read_whole; /* no frame can follow */
static bool has_ended;
static bool is_end_due; /* the first pass is over, and the capture is not judged yet */
static uint64_t visits_until_judgment;

static bool
wants_api(const kafka_analyzer *analyzer, int api_key)
{
    for (const int16_t *api = analyzer->apis; api && *api != KAFKA_ABSENT; api++)
        if (*api == api_key)
            return true;
    return !analyzer->apis;
}

static void
mark_analyzed_roles(int16_t api_key, uint32_t *listeners, uint32_t listener)
{
    kafka_mark_roles(kafka_node_roles(api_key), listeners, listener);
    for (unsigned i = 0; i < analyzer_count; i++)
        if (wants_api(analyzers[i].analyzer, api_key))
            kafka_mark_roles(analyzers[i].analyzer->roles, listeners, listener);
}

static void
subscribe(subscription **list, kafka_handler handler, size_t state_offset)
{
    if (!handler)
        return;
    while (*list)
        list = &(*list)->next;
    *list = wmem_new(wmem_epan_scope(), subscription);
    **list = (subscription){ NULL, handler, state_offset };
}

static size_t
aligned_state_size(const kafka_analyzer *analyzer)
{
    return (analyzer->state_size + STATE_ALIGNMENT - 1) / STATE_ALIGNMENT * STATE_ALIGNMENT;
}

static void
subscribe_analyzer(const kafka_analyzer *analyzer)
{
    subscribe(&on_unreadable, analyzer->on_unreadable, state_size);
    subscribe(&on_violation, analyzer->on_violation, state_size);
    subscribe(&on_setback, analyzer->on_setback, state_size);
    subscribe(&on_segment, analyzer->on_segment, state_size);
    subscribe(&on_end, analyzer->on_end, state_size);
    subscribe(&on_retired, analyzer->on_retired, state_size);
    state_size += aligned_state_size(analyzer);
}

/* Those that measure harm or examine the capture run without kafka.find_causes too. */
static bool
is_enabled(kafka_area folder)
{
    return subscribed_with_causes || folder == KAFKA_AREA_HARM || folder == KAFKA_AREA_CAPTURE;
}

/* Before the first event, when the preferences are known. */
static void
subscribe_all(void)
{
    subscribed_with_causes = kafka_finds_causes;
    on_unreadable = on_segment = on_end = on_retired = NULL;
    on_violation = on_setback = NULL;
    state_size = 0;
    on_request = wmem_alloc0_array(wmem_epan_scope(), subscription *, kafka_api_count + 1);
    on_response = wmem_alloc0_array(wmem_epan_scope(), subscription *, kafka_api_count + 1);
    is_subscribed = wmem_alloc0_array(wmem_epan_scope(), bool, kafka_api_count + 1);
    for (unsigned i = 0; i < analyzer_count; i++)
        if (is_enabled(analyzers[i].folder))
            subscribe_analyzer(analyzers[i].analyzer);
}

/* Before the first message of an API. A capture has few of them, and most runs analyze none. */
static void
subscribe_to_api(unsigned api)
{
    size_t state_offset = 0;

    is_subscribed[api] = true;
    for (unsigned i = 0; i < analyzer_count; i++) {
        const kafka_analyzer *analyzer = analyzers[i].analyzer;
        if (!is_enabled(analyzers[i].folder))
            continue;
        if (wants_api(analyzer, (int)api)) {
            subscribe(&on_request[api], analyzer->on_request, state_offset);
            subscribe(&on_response[api], analyzer->on_response, state_offset);
        }
        state_offset += aligned_state_size(analyzer);
    }
}

/* ----------------------------------------------------------------------------------------------------------- events */

static void
call_handlers(const subscription *first, kafka_event *event, const kafka_connection *connection)
{
    const kafka_event *outer = current_event;
    char *states = connection ? connection->analyzer_state : NULL;

    current_event = event;
    event->connection = connection;
    if (states) {
        for (const subscription *at = first; at; at = at->next) {
            event->state = states + at->state_offset;
            at->handler(event);
        }
    } else {
        event->state = NULL;
        for (const subscription *at = first; at; at = at->next)
            at->handler(event);
    }
    current_event = outer;
}

static void
raise_harm(const kafka_episode *episode, const kafka_failure *setback)
{
    kafka_event event = current_event ? *current_event : (kafka_event){ .now = kafka_now };

    event.episode = episode;
    event.setback = setback;
    call_handlers(on_setback, &event, event.connection);
}

static void
raise_event(const subscription *first, kafka_event *event, kafka_connection *connection)
{
    if (connection->is_second_leg || connection->is_foreign)
        return;
    if (!connection->analyzer_state)
        connection->analyzer_state = g_malloc0(state_size);
    call_handlers(first, event, connection);
}

/* Messages that are shown late have the packet_info of their own frame. */
static kafka_moment
moment_of(const packet_info *pinfo, const kafka_message_summary *message)
{
    const kafka_moment *home = message->incomplete ? &message->first_segment : &message->last_segment;

    return (kafka_moment){ pinfo->num, home->repeat,
                           home->frame == pinfo->num ? home->ns : kafka_clock_time(pinfo->num, &pinfo->abs_ts) };
}

static bool
is_needed(bool are_expert_infos_shown)
{
    kafka_annotations_are_unused = !are_expert_infos_shown && !kafka_cause_fields_are_referenced();
    return !kafka_annotations_are_unused || kafka_statistic_needs(KAFKA_NEEDS_FINDINGS) ||
           kafka_commit_lag_is_referenced();
}

/* If pasted bytes do not fit a size that the command has supplied, their sender may have broken no rule. */
static void
excuse_pasted_misfit(kafka_dissection *m)
{
    kafka_tcp_segment segment;

    if (!kafka_find_tcp_segment(m->reader.pinfo, &segment) || !kafka_is_pasted_misfit_segment(&segment))
        return;
    m->builder.summary.is_pasted_misfit = true;
    m->builder.summary.violations = NULL;
    m->conversation->overrun_frames[m->is_request] = 0; /* or the next message would report this one's size */
}

static void
check_message(kafka_dissection *m)
{
    if (!kafka_finds_causes)
        return;
    kafka_check_rules(m);
    if (G_UNLIKELY(m->builder.summary.violations || m->builder.summary.mistake || kafka_is_misfit(&m->reader)))
        excuse_pasted_misfit(m);
}

/* The model reads the records of the metadata log. */
static bool
keeps_records(const kafka_conversation *conversation, uint32_t size)
{
    const kafka_broker *broker = kafka_connection_of(conversation)->broker;
    bool is_of_log = broker && broker->liveness && broker->liveness->is_controller && size <= MAX_LOG_RESPONSE;

    return kafka_keeps_records_for_check(conversation, size) || is_of_log;
}

/* If the size field of a pasted response may be something else, so may each of its values. */
static bool
is_doubted_paste(const packet_info *pinfo)
{
    kafka_tcp_segment segment;

    return kafka_find_tcp_segment(pinfo, &segment) && kafka_is_pasted_doubt_segment(&segment);
}

static void
analyze_message(const packet_info *pinfo, kafka_connection *connection, const kafka_message_summary *message,
                const kafka_request *request, const kafka_group_state *group)
{
    kafka_event event = { .now = moment_of(pinfo, message), .message = message, .request = request, .group = group };

    if (G_UNLIKELY(!message->is_request && !request) && is_doubted_paste(pinfo))
        return;
    if (!on_request)
        subscribe_all();
    if (message->exchange)
        kafka_update_nodes((packet_info *)pinfo, connection, message, request);
    if (message->violations)
        raise_event(on_violation, &event, connection);
    if (message->exchange) {
        unsigned api = kafka_apache_key(message->api);
        if (!is_subscribed[api])
            subscribe_to_api(api);
        raise_event(message->is_request ? on_request[api] : on_response[api], &event, connection);
    } else if (message->is_malformed) {
        raise_event(on_unreadable, &event, connection);
    }
}

static void
examine_beginning(packet_info *pinfo, kafka_direction *direction, const kafka_tcp_segment *segment, uint32_t new_bytes)
{
    kafka_connection *connection = direction->connection;
    const kafka_tcp_segment payload = kafka_payload_in(direction, segment);

    if (new_bytes > 0 && connection->messages == 0)
        kafka_look_for_other_protocol(pinfo, direction, &payload, MIN(new_bytes, payload.length));
    if (!connection->is_second_leg && (payload.length > 0 || segment->length == 0))
        kafka_watch_greeting(kafka_view_from(direction, pinfo), &payload, connection);
    kafka_update_handshake(pinfo, direction, &payload);
}

/* A later part of a joined file may have copies of its packets, which show nothing new. */
static kafka_moment
end_of_observation(const kafka_connection *connection)
{
    uint32_t last_data = MAX(connection->from_client->last_data.frame, connection->from_broker->last_data.frame);

    return kafka_end_of_part(MAX(MAX(connection->first_seen.frame, last_data), connection->closed.frame));
}

static void
analyze_segment(packet_info *pinfo, kafka_direction *direction, const kafka_tcp_segment *segment)
{
    kafka_connection *connection = direction->connection;
    kafka_event event = { .now = kafka_moment_of(kafka_arrival_of(pinfo)),
                          .segment = segment,
                          .is_from_client = kafka_is_from_client(direction),
                          .new_bytes = kafka_new_bytes() };

    if (!on_request)
        subscribe_all();
    kafka_identify_connection(connection);
    if (connection->responses <= 1)
        examine_beginning(pinfo, direction, segment, event.new_bytes);
    kafka_update_connection(direction, segment, event.new_bytes);
    if (event.new_bytes == 0 && end_of_observation(connection).frame != kafka_now.frame)
        return;
    kafka_update_liveness(direction, segment, event.new_bytes);
    kafka_update_proxy_headers(direction, event.new_bytes);
    raise_event(on_segment, &event, connection);
}

static void
analyze_frame(packet_info *pinfo, const kafka_tcp_segment *segment)
{
    kafka_dns_answer answer;

    kafka_count_other_frame(pinfo, segment);
    if (segment)
        kafka_watch_greeting(pinfo, segment, NULL);
    else
        kafka_check_link_type(pinfo);
    if ((!segment || segment->length > 0) && kafka_read_dns_answer(pinfo, &answer))
        kafka_add_dns_answer(&answer);
}

static void
raise_end(kafka_connection *connection)
{
    if (connection->is_concluded || !connection->analyzer_state)
        return;
    kafka_save_for_rollback(connection->analyzer_state, state_size);
    raise_event(on_end, &(kafka_event){ .now = end_of_observation(connection) }, connection);
}

static void
raise_retirement(kafka_connection *connection)
{
    if (!connection->broker || !kafka_analysis_is_active())
        return;
    /* Later connections may have shown the gateway through which a client has only fetched metadata. */
    if (!connection->is_second_leg && kafka_repeats_connection(connection, connection->conversation.requests)) {
        kafka_save_for_rollback(&connection->is_second_leg, sizeof connection->is_second_leg);
        connection->is_second_leg = true;
    }
    kafka_add_to_totals(connection);
    if (!connection->is_foreign)
        call_handlers(on_retired, &(kafka_event){ .now = kafka_now }, connection);
}

static void
free_state(kafka_connection *connection)
{
    g_clear_pointer(&connection->analyzer_state, g_free);
}

static void
conclude_analyzer(const kafka_analyzer *analyzer)
{
    for (kafka_table *const *table = analyzer->concluded; table && *table; table++)
        kafka_table_conclude(*table);
    if (analyzer->on_capture_end)
        analyzer->on_capture_end(&(kafka_event){ .now = kafka_now });
}

static void
conclude_all(void)
{
    GPtrArray *connections = kafka_list_connections();

    if (!on_request)
        subscribe_all();
    for (unsigned i = 0; i < connections->len; i++)
        raise_end(connections->pdata[i]);
    for (unsigned i = 0; i < connections->len; i++)
        raise_retirement(connections->pdata[i]);
    g_ptr_array_unref(connections);
    for (unsigned i = 0; i < analyzer_count; i++)
        if (is_enabled(analyzers[i].folder))
            conclude_analyzer(analyzers[i].analyzer);
    kafka_conclude_episodes();
    for (unsigned i = 0; i < analyzer_count; i++)
        if (is_enabled(analyzers[i].folder) && analyzers[i].analyzer->on_outcomes)
            analyzers[i].analyzer->on_outcomes(&(kafka_event){ .now = kafka_now });
    kafka_judge(kafka_first_finding(), kafka_first_episode());
    if (!kafka_is_only_pass)
        kafka_complete_annotations();
}

static void
read_comments(const packet_info *pinfo)
{
    kafka_note_origin(pinfo);
    kafka_note_silence(pinfo);
}

static bool
needs_judgment(void)
{
    return !has_ended && !kafka_has_savepoint() && kafka_analysis_is_active();
}

void
kafka_judge_so_far(void)
{
    if (!needs_judgment())
        return;
    visits_until_judgment = kafka_entry_count() / ENTRIES_PER_VISIT;
    kafka_set_savepoint();
    kafka_save_for_rollback(&kafka_is_interim, sizeof kafka_is_interim);
    kafka_is_interim = true;
    conclude_all();
}

void
kafka_end_analysis(void)
{
    if (kafka_is_interim)
        kafka_roll_back();
    if (!needs_judgment())
        return;
    if (kafka_is_only_pass || is_read_whole)
        has_ended = true; /* There will be nothing to take back, so the state needs no copy. */
    else
        kafka_set_savepoint();
    conclude_all();
}

/* Only a row is colored. Columns without colors are taken for a row too, unless a tap listener needs them. */
static bool
is_row_of_packet_list(const packet_info *pinfo, proto_tree *tree)
{
    if (is_visible(tree))
        return false;
    return pinfo->fd->need_colorize || (pinfo->cinfo && !(union_of_tap_listener_flags() & TL_REQUIRES_COLUMNS));
}

/*
 * In a live capture, each new frame takes back the judgment, even while a filter runs. It is renewed for a selected
 * frame and at the start of a pass. Its cost grows with the state, so within a pass it is renewed only after enough
 * visits. It is not renewed for the packet list, which would keep a passing suspicion in its rows for good.
 */
static void
begin_visit(const packet_info *pinfo, proto_tree *tree)
{
    if (!kafka_has_gui() || (!tree && !pinfo->cinfo) || is_row_of_packet_list(pinfo, tree))
        return;
    if (visits_until_judgment > 0)
        visits_until_judgment--;
    if (visits_until_judgment == 0 || pinfo->num == 1 || is_visible(tree))
        kafka_judge_so_far();
}

/* The second pass of tshark may show no findings at all, so the capture is judged only when a frame asks for them. */
static void
end_first_pass(void)
{
    is_read_whole = !kafka_has_gui() || kafka_has_dissected_all_frames();
    is_end_due = kafka_is_tshark() && !kafka_is_only_pass && !kafka_statistic_needs(KAFKA_NEEDS_FINDINGS);
    if (!is_end_due)
        kafka_end_analysis();
    if (KAFKA_USES_INTERNALS && kafka_has_gui())
        kafka_raise_status_light();
}

static void
end_if_due(void)
{
    if (is_end_due) {
        is_end_due = false;
        kafka_end_analysis();
    }
}

static void
begin_capture(void)
{
    is_read_whole = has_ended = is_end_due = false;
    visits_until_judgment = 0;
    current_event = NULL;
    if (subscribed_with_causes != kafka_finds_causes)
        on_request = NULL;
    kafka_forget_annotations();
    kafka_reset_sampling();
}

static bool
has_annotations(uint32_t frame, unsigned ordinal)
{
    end_if_due();
    return kafka_annotations_at(frame, ordinal) != NULL;
}

static int
severity_of_error(const packet_info *pinfo, const char *error_name)
{
    end_if_due();
    return kafka_severity_of_error(pinfo, error_name);
}

static void
show_message(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_message_summary *message)
{
    end_if_due();
    kafka_show_commit_lag(tvb, tree, message);
    kafka_show_message_findings(tvb, pinfo, tree, message);
}

static void
show_frame(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree)
{
    if (!is_end_due && !kafka_first_finding())
        return;

    bool is_shown = tree || kafka_is_marked(NULL, pinfo);
    if (is_shown)
        end_if_due();
    if (is_shown || kafka_has_gui())
        kafka_show_frame_findings(tvb, pinfo, tree, is_shown);
}

static const kafka_observer observer = {
    .mark_roles = mark_analyzed_roles,
    .is_needed = is_needed,
    .keeps_records = keeps_records,
    .name_of_address = kafka_name_of_address,
    .check_message = check_message,
    .on_message = analyze_message,
    .on_segment = analyze_segment,
    .on_other_frame = analyze_frame,
    .on_end = raise_end,
    .on_retired = raise_retirement,
    .on_forgotten = free_state,
    .begin_frame = read_comments,
    .begin_visit = begin_visit,
    .will_show = has_annotations,
    .severity_of_error = severity_of_error,
    .show_message = show_message,
    .show_frame = show_frame,
    .visit_frame_findings = kafka_visit_frame_findings,
};

void
kafka_register_analysis(const kafka_analyzer_row *all, unsigned count)
{
    kafka_observing = observer;
    analyzers = all;
    analyzer_count = count;
    kafka_harm_listener = raise_harm;
    kafka_register_annotations();
    kafka_register_commit_lag();
    kafka_register_tls_handshake();
    for (unsigned i = 0; i < count; i++)
        for (kafka_cause *const *cause = all[i].analyzer->causes; cause && *cause; cause++)
            kafka_register_cause(*cause, all[i].folder);
    register_init_routine(begin_capture);
    register_postseq_cleanup_routine(end_first_pass);
}
