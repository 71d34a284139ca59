/* analysis.c
 * Updates the cluster model and passes events to the analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis.h"

#include <epan/dissectors/packet-tcp.h>

#include "conversation/apis.h"
#include "lookup.h"

#define STATE_ALIGNMENT 8

/* What the model reads in all messages, and what it reads in a Fetch. Metadata always has its partitions and leaders.
 */
static const kafka_role *const model_roles =
    KAFKA_ROLES(KAFKA_ERROR_CODE, KAFKA_CLUSTER_ID, KAFKA_BROKER_ID, KAFKA_HOST, KAFKA_PORT, KAFKA_MAX_WAIT_TIME,
                KAFKA_SESSION_TIMEOUT, KAFKA_REBALANCE_TIMEOUT, KAFKA_GENERATION_ID, KAFKA_MEMBER_EPOCH,
                KAFKA_MEMBER_ID, KAFKA_GROUP_INSTANCE_ID, KAFKA_MEMBER_METADATA);
static const kafka_role *const fetch_roles =
    KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_FORGOTTEN_TOPIC_NAME, KAFKA_FORGOTTEN_TOPIC_ID, KAFKA_FORGOTTEN_PARTITION,
                KAFKA_FETCH_SESSION_EPOCH, KAFKA_OFFSET, KAFKA_HIGH_WATERMARK, KAFKA_LAST_STABLE_OFFSET,
                KAFKA_PREFERRED_REPLICA_ID, KAFKA_RECORDS);

/* A handler, and where its analyzer's state is in that of a connection. */
typedef struct subscription {
    struct subscription *next;
    kafka_handler handler;
    size_t state_offset;
} subscription;

static const kafka_analyzer *const *analyzers;
static unsigned analyzer_count;
static size_t state_size;
static subscription **on_request, **on_response; /* by API key; the last one is for unknown APIs */
static subscription *on_unreadable, *on_open, *on_segment, *on_end, *on_capture_end;

unsigned kafka_slow_ms = 500;

static kafka_moment latest;
static bool has_ended;

/* An analyzer without expert infos runs only for a statistic that lists findings. */
static bool
is_needed(const kafka_analyzer *analyzer)
{
    for (kafka_cause *const *cause = analyzer->causes; cause && *cause; cause++)
        if ((*cause)->placement != KAFKA_ELSEWHERE)
            return true;
    return kafka_findings_are_required();
}

static bool
wants_api(const kafka_analyzer *analyzer, int api_key)
{
    for (const int16_t *api = analyzer->apis; api && *api != KAFKA_ABSENT; api++)
        if (*api == api_key)
            return true;
    return !analyzer->apis;
}

static void
mark_roles(const kafka_role *roles, uint16_t *listeners, uint16_t listener)
{
    for (; roles && *roles != KAFKA_NO_ROLE; roles++)
        listeners[*roles] |= listener;
}

void
kafka_mark_analyzed_roles(int16_t api_key, uint16_t *listeners, uint16_t listener)
{
    mark_roles(model_roles, listeners, listener);
    if (api_key == KAFKA_API_FETCH)
        mark_roles(fetch_roles, listeners, listener);
    if (api_key == KAFKA_API_METADATA)
        mark_roles(KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_LEADER_ID), listeners, listener);
    for (unsigned i = 0; i < analyzer_count; i++)
        if (is_needed(analyzers[i]) && wants_api(analyzers[i], api_key))
            mark_roles(analyzers[i]->roles, listeners, listener);
}

static void
subscribe(subscription **list, kafka_handler handler)
{
    if (!handler)
        return;
    while (*list)
        list = &(*list)->next;
    *list = wmem_new(wmem_epan_scope(), subscription);
    **list = (subscription){ NULL, handler, state_size };
}

static void
subscribe_analyzer(const kafka_analyzer *analyzer)
{
    for (unsigned api = 0; api <= kafka_api_count; api++) {
        if (wants_api(analyzer, (int)api)) {
            subscribe(&on_request[api], analyzer->on_request);
            subscribe(&on_response[api], analyzer->on_response);
        }
    }
    subscribe(&on_unreadable, analyzer->on_unreadable);
    subscribe(&on_open, analyzer->on_open);
    subscribe(&on_segment, analyzer->on_segment);
    subscribe(&on_end, analyzer->on_end);
    subscribe(&on_capture_end, analyzer->on_capture_end);
    state_size += (analyzer->state_size + STATE_ALIGNMENT - 1) / STATE_ALIGNMENT * STATE_ALIGNMENT;
}

/* Before the first event, when the statistics of the command line are known. */
static void
subscribe_all(void)
{
    on_request = wmem_alloc0_array(wmem_epan_scope(), subscription *, kafka_api_count + 1);
    on_response = wmem_alloc0_array(wmem_epan_scope(), subscription *, kafka_api_count + 1);
    for (unsigned i = 0; i < analyzer_count; i++)
        if (is_needed(analyzers[i]))
            subscribe_analyzer(analyzers[i]);
}

/* ----------------------------------------------------------------------------------------------------------- events */

static void
raise_event(const subscription *first, kafka_event *event, kafka_connection *connection)
{
    if (connection->is_second_leg)
        return;
    if (!connection->analyzer_state)
        connection->analyzer_state = wmem_alloc0(wmem_file_scope(), state_size);
    event->connection = connection;
    for (const subscription *at = first; at; at = at->next) {
        event->state = (char *)connection->analyzer_state + at->state_offset;
        at->handler(event);
    }
}

void
kafka_analyze_message(packet_info *pinfo, const kafka_message_summary *message)
{
    kafka_connection *connection = kafka_connection_of_message(pinfo, message);
    kafka_request request;
    kafka_event event = { .now = { pinfo->num, message->last_segment.time }, .message = message, .request = &request };

    if (!connection || message->is_legacy || connection->is_second_leg)
        return;
    if (!on_request)
        subscribe_all();
    if (!message->exchange) {
        if (message->is_malformed && kafka_analysis_is_active())
            raise_event(on_unreadable, &(kafka_event){ .now = event.now, .message = message }, connection);
        return;
    }
    if (message->is_request) {
        kafka_add_request(connection, message, &request);
    } else {
        if (!kafka_take_request(connection, message, &request))
            event.request = NULL;
        kafka_update_brokers(connection->broker, message);
    }
    event.group = kafka_update_group(connection, message, event.request);
    if (!kafka_analysis_is_active())
        return;

    unsigned api = message->api ? (unsigned)message->exchange->api_key : kafka_api_count;
    if (api == KAFKA_API_FETCH)
        kafka_update_fetch_session(&connection->session, message);
    raise_event(message->is_request ? on_request[api] : on_response[api], &event, connection);
}

static void
end_connection(kafka_connection *connection)
{
    raise_event(on_end, &(kafka_event){ .now = latest }, connection);
    wmem_free(wmem_file_scope(), connection->analyzer_state);
    connection->analyzer_state = NULL;
    if (connection->closed_by != KAFKA_NOBODY) { /* else more frames may follow: see kafka_end_analysis() */
        connection->has_ended = true;
        kafka_drop_requests(connection);
    }
}

void
kafka_analyze_segment(packet_info *pinfo, const kafka_tcp_segment *segment)
{
    kafka_connection *connection = kafka_connection_of_segment(pinfo, segment);

    has_ended = false;
    latest = (kafka_moment){ pinfo->num, kafka_nanoseconds(&pinfo->abs_ts) };
    if (!connection || connection->has_ended)
        return;

    kafka_event event = { .now = latest,
                          .segment = segment,
                          .is_from_client = kafka_is_from_client(connection, pinfo) };
    if (!on_request)
        subscribe_all();
    event.new_bytes = kafka_update_connection(connection, segment, event.is_from_client, latest);
    if (connection->opened.frame == pinfo->num)
        raise_event(on_open, &event, connection);
    raise_event(on_segment, &event, connection);
    if (connection->has_ended)
        end_connection(connection);
}

void
kafka_end_analysis(void)
{
    if (has_ended || !kafka_analysis_is_active())
        return;
    has_ended = true;
    if (!on_request)
        subscribe_all();
    for (kafka_connection *at = kafka_first_connection(); at; at = kafka_table_next(at))
        if (!at->has_ended && at->analyzer_state)
            end_connection(at);
    for (const subscription *at = on_capture_end; at; at = at->next)
        at->handler(&(kafka_event){ .now = latest });
}

static void
begin_capture(void)
{
    has_ended = false;
    latest = (kafka_moment){ 0 };
    kafka_reset_lookup();
    kafka_forget_names();
}

void
kafka_register_analysis(const kafka_analyzer *const *all, unsigned count)
{
    analyzers = all;
    analyzer_count = count;
    kafka_register_annotations();
    kafka_register_demand();
    for (unsigned i = 0, rank = 0; i < count; i++) {
        for (kafka_cause *const *cause = all[i]->causes; cause && *cause; cause++) {
            (*cause)->rank = rank++;
            kafka_register_cause(*cause);
        }
    }
    register_init_routine(begin_capture);
    register_postseq_cleanup_routine(kafka_end_analysis);
}
