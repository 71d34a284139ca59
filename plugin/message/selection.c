/* selection.c
 * Applies the selectors of -z kafka,only to messages, exchanges and records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "selection.h"

#include <epan/to_str.h>
#include <wsutil/strtoi.h>

#include "cluster/brokers.h"
#include "cluster/topic_proofs.h"
#include "conversation/topic_ids.h"
#include "session_topics.h"
#include "time_range.h"
#include "types/endpoints.h"
#include "types/labels.h"
#include "wildcards.h"
#include "wireshark/needs.h"

#define MAX_SEEN       10000 /* names of a kind, among which a command looks for the one that was meant */
#define BIT(kind)      (1U << (kind))
#define IS_GIVEN(kind) ((kafka_selection.kinds & BIT(kind)) != 0)
#define IN_BODY        (BIT(KAFKA_BY_GROUP) | BIT(KAFKA_BY_TOPIC))
#define BY_TIME        (BIT(KAFKA_BY_FROM) | BIT(KAFKA_BY_UNTIL))

/* What a comparison notes in kafka_selection. */
#define NOTE_MATCHED 1U
#define NOTE_SEEN    2U

struct kafka_selection kafka_selection;

const char *
kafka_parse_frames(const char *text, kafka_frame_range *range)
{
    bool is_read =
        ws_strtou32(text, &text, &range->first) && *text == '-' && ws_strtou32(text + 1, &text, &range->last);

    return is_read && range->first > 0 && range->first <= range->last ? text : NULL;
}

/* Returns the bit of the kind if a name or its alias is given, and otherwise 0. Both may be NULL. */
static unsigned
match(kafka_selector_kind kind, const char *name, const char *alias, unsigned notes)
{
    GHashTable *seen = kafka_selection.names[kind].seen;
    unsigned found = alias ? match(kind, alias, NULL, notes & NOTE_MATCHED) : 0;
    char *given = name && IS_GIVEN(kind) ? g_hash_table_lookup(kafka_selection.names[kind].given, name) : NULL;

    if (given && notes & NOTE_MATCHED)
        g_hash_table_add(kafka_selection.names[kind].matched, given);

    bool collects_names = seen && notes & NOTE_SEEN && kafka_selection.selected == 0;
    if (name && collects_names && g_hash_table_size(seen) < MAX_SEEN)
        g_hash_table_add(seen, g_strdup(name));
    return given ? BIT(kind) : found;
}

/* Like match(), for patterns. They apply to no address or topic ID, because *1 would match one by chance. */
static unsigned
match_patterns(kafka_selector_kind kind, const char *name, unsigned notes)
{
    unsigned found = 0;

    for (const GSList *at = kafka_selection.names[kind].patterns; at; at = at->next) {
        if (!kafka_matches_pattern(at->data, name))
            continue;
        found = BIT(kind);
        if (notes & NOTE_MATCHED)
            g_hash_table_add(kafka_selection.names[kind].matched, at->data);
    }
    return found;
}

static bool
has_all(unsigned found)
{
    return (kafka_selection.kinds & ~(found | BIT(KAFKA_AS_CONTEXT))) == 0;
}

static unsigned
match_topic(kafka_selector_kind kind, const char *name, const uint8_t *id, unsigned notes)
{
    char uuid[KAFKA_UUID_TEXT];

    if (id)
        kafka_format_uuid(uuid, id);

    const char *alias = id ? uuid : NULL;
    unsigned found = match(kind, name && *name ? name : alias, alias, notes);
    for (const char *const *other = kafka_other_topic_names(name); *other; other++)
        found |= match(kind, *other, NULL, notes) | match_patterns(kind, *other, notes);
    return found | match_patterns(kind, name, notes);
}

/* Compares a topic of a message that has been read to its end, so that the message itself can no longer name it. */
static unsigned
match_final_topic(const char *name, const uint8_t *id, unsigned notes)
{
    unsigned found = match_topic(KAFKA_BY_TOPIC, name, id, notes);
    bool is_unnamed = id && !(name && *name) && kafka_is_topic_id(id);

    if (!found && is_unnamed && kafka_selection.on_unnamed_topic)
        kafka_selection.on_unnamed_topic();
    return found;
}

static unsigned
match_fields(wmem_allocator_t *pool, const kafka_message_summary *message, kafka_role role, kafka_selector_kind kind,
             unsigned notes)
{
    unsigned found = 0;

    for (const kafka_field *field = IS_GIVEN(kind) ? message->fields : NULL; field; field = field->next) {
        if (field->role != role || field->value.length <= 0)
            continue;
        const char *name = kafka_span_text(pool, kafka_span_of(message, field));
        found |= match(kind, name, NULL, notes);
        found |= match_patterns(kind, name, notes);
    }
    return found;
}

static unsigned
match_time(int64_t timestamp)
{
    return kafka_selection.kinds & BY_TIME && kafka_is_in_time_range(timestamp) ? BY_TIME : 0;
}

/* A request with acks=0 does not wait, so a response to it must match the request's frame by itself. */
static bool
is_in_frames(const kafka_message_summary *message, const kafka_frame_range *range)
{
    const kafka_exchange *exchange = message->exchange;

    if (message->last_segment.frame >= range->first && message->last_segment.frame <= range->last)
        return true;
    if (message->is_request || !exchange || !exchange->no_response)
        return false;
    return exchange->request_frame >= range->first && exchange->request_frame <= range->last;
}

/* Compares all kinds but the time and the topic. A log segment has no connection, and so it has none of them. */
static unsigned
match_origin(wmem_allocator_t *pool, const kafka_message_summary *message, unsigned notes)
{
    const kafka_exchange *exchange = message->exchange;
    unsigned found = 0;

    for (const GSList *at = kafka_selection.frames; at; at = at->next)
        if (is_in_frames(message, at->data))
            found = BIT(KAFKA_BY_FRAMES);
    if (!message->conversation || (IS_GIVEN(KAFKA_BY_FRAMES) && !found))
        return found;

    const kafka_connection *connection = kafka_connection_of(message->conversation);
    if (IS_GIVEN(KAFKA_BY_API) && message->api)
        found |= match(KAFKA_BY_API, message->api->name, wmem_ascii_strdown(pool, message->api->name, -1), notes);
    if (IS_GIVEN(KAFKA_BY_API) && exchange && !kafka_has_raw_tokens(exchange))
        found |= match(KAFKA_BY_API, NULL, wmem_strdup_printf(pool, "%d", kafka_sent_key(exchange)), notes);
    if (IS_GIVEN(KAFKA_BY_CLIENT)) {
        const char *host = address_to_str(pool, &connection->from_client->source);
        const char *client_id = exchange ? kafka_parties_of(exchange)->client_id : NULL;
        bool has_id = client_id && *client_id;
        found |= match(KAFKA_BY_CLIENT, has_id ? client_id : host, has_id ? host : "", notes);
        found |= match_patterns(KAFKA_BY_CLIENT, client_id, notes);
    }
    if (IS_GIVEN(KAFKA_BY_BROKER)) {
        const char *host = address_to_str(pool, &connection->from_broker->source);
        found |=
            match(KAFKA_BY_BROKER, kafka_endpoint_label(pool, host, connection->from_broker->source_port), host, notes);
    }
    if (IS_GIVEN(KAFKA_BY_BROKER) && connection->opening->target_host)
        found |=
            match(KAFKA_BY_BROKER, kafka_label_broker_of(pool, connection), connection->opening->target_host, notes);
    found |= match_fields(pool, message, KAFKA_GROUP_ID, KAFKA_BY_GROUP, notes);
    return found | match(KAFKA_BY_GROUP, exchange ? kafka_parties_of(exchange)->group_id : NULL, NULL, notes);
}

/* -------------------------------------------------------------------------------------------------- before the body */

/* A field whose meaning or content shows only in the real reading may have any topic or group. */
static void
preview_field(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    unsigned *found = r->context;
    bool is_id = role == KAFKA_TOPIC_ID || role == KAFKA_FORGOTTEN_TOPIC_ID;
    bool is_name = role == KAFKA_TOPIC_NAME || role == KAFKA_FORGOTTEN_TOPIC_NAME || role == KAFKA_GROUP_ID;

    if (kafka_is_container[role] && role != KAFKA_SNAPSHOT_RECORDS) {
        *found |= IN_BODY;
    } else if (value->length > 0 && (is_id || is_name)) {
        kafka_span text = { (const char *)r->data + value->offset, (uint32_t)value->length, 0 };
        const uint8_t *id = is_id ? r->data + value->offset : NULL;
        const char *name = id ? kafka_topic_name(id) : kafka_span_text(r->pinfo->pool, text);
        *found |= match_topic(role == KAFKA_GROUP_ID ? KAFKA_BY_GROUP : KAFKA_BY_TOPIC, name, id, 0);
        *found |= match(KAFKA_AS_CONTEXT, name, NULL, 0);
        if (!name && kafka_may_prove_name())
            *found |= BIT(KAFKA_BY_TOPIC);
    }
}

/* Reads the body in a trial, which passes over records. It would throw an exception in a truncated message. */
static unsigned
preview(const kafka_reader *r, const kafka_message_summary *message, const kafka_message *body, int16_t version)
{
    kafka_reader trial = *r;
    unsigned found = 0;

    if (r->captured < r->end)
        return IN_BODY | BIT(KAFKA_AS_CONTEXT);
    for (const kafka_topic_row *topic = message->topics; topic; topic = topic->next) /* of a request of Kafka 0.7 */
        found |= kafka_may_select_topic(r->pinfo->pool, topic) ? BIT(KAFKA_BY_TOPIC) : 0;
    trial.json = NULL;
    trial.quiet = trial.checks.is_tolerant = true;
    trial.checks.main_reader = r->checks.main_reader == r ? &trial : NULL;
    kafka_tell_roles(&trial, preview_field, &found);
    kafka_read_message(&trial, NULL, body, version);
    return found;
}

bool
kafka_rule_out(kafka_reader *r, const kafka_message_summary *message, const kafka_message *body, int16_t version)
{
    if (kafka_statistic_needs(KAFKA_NEEDS_ALL_WRITES) && kafka_is_write(message)) {
        kafka_stop_message_json(r);
        return true;
    }
    if (!message->api || match(KAFKA_AS_CONTEXT, message->api->name, NULL, 0))
        return false;
    if (IS_GIVEN(KAFKA_AS_CONTEXT) && kafka_schema_file_of(message))
        return false;

    unsigned found = match_time(kafka_timestamp_of(message->last_segment)) | match_origin(r->pinfo->pool, message, 0);
    if (!has_all(found) && (has_all(found | IN_BODY) || IS_GIVEN(KAFKA_AS_CONTEXT)))
        found |= preview(r, message, body, version);
    if (has_all(found) || found & kafka_selection.kinds & BIT(KAFKA_AS_CONTEXT))
        return false;
    kafka_stop_message_json(r);
    if (kafka_current_wire_view && kafka_current_wire_view->is_requested)
        kafka_end_wire_view(NULL);
    r->is_unselected = true;
    return true;
}

bool
kafka_may_select_topic(wmem_allocator_t *pool, const kafka_topic_row *topic)
{
    return !IS_GIVEN(KAFKA_BY_TOPIC) ||
           (topic && match_topic(KAFKA_BY_TOPIC, kafka_span_text(pool, topic->name), topic->id, 0));
}

/* ------------------------------------------------------------------------------------------ with the whole summary */

/* Compares the records of `row`, or the message if that is NULL. `known` has the kinds that have matched already. */
static kafka_match
compare(wmem_allocator_t *pool, const kafka_message_summary *message, const kafka_partition_row *row, unsigned known,
        bool is_read)
{
    unsigned found = known | match_origin(pool, message, NOTE_MATCHED | NOTE_SEEN);
    const kafka_message_summary *as_read = message->as_read ? message->as_read : message;
    const kafka_topic_row *topic = row ? row->topic : as_read->topics;
    bool is_candidate = has_all(found | BIT(KAFKA_BY_TOPIC));
    unsigned notes = NOTE_SEEN | (is_candidate ? NOTE_MATCHED : 0);
    bool has_unnamed = message->is_legacy && !message->is_request && !message->exchange;

    for (; topic && IS_GIVEN(KAFKA_BY_TOPIC); topic = row ? NULL : topic->next) {
        /* The line of a message also has the names that the message itself has proven. */
        bool is_looked_up = topic->id && topic->name.at == 0 && !row && is_read;
        const char *name = is_looked_up ? kafka_topic_name(topic->id) : kafka_span_text(pool, topic->name);
        if (topic->id && !(name && *name))
            has_unnamed = true;
        found |= match_final_topic(name, topic->id, notes);
    }
    found |= match_fields(pool, as_read, KAFKA_SUBSCRIBED_TOPIC, KAFKA_BY_TOPIC, notes);
    return (kafka_match){ found, is_candidate && has_unnamed };
}

/* Decides on the records of `row`, or on the message if that is NULL. */
static bool
decide(wmem_allocator_t *pool, const kafka_message_summary *message, const kafka_partition_row *row, int64_t timestamp,
       bool is_read)
{
    kafka_match result = compare(pool, message, row, match_time(timestamp), is_read);
    bool is_selected = is_read && has_all(result.kinds);
    int64_t count = 1;

    if (row)
        count = row->records ? row->records->count : 0;
    if (is_selected)
        kafka_selection.selected += count;
    else
        kafka_selection.left_out += count;
    if (result.has_unnamed && !is_selected && count > 0) {
        kafka_selection.unnamed += count;
        if (kafka_selection.on_unnamed_left_out)
            kafka_selection.on_unnamed_left_out();
    }
    return is_selected;
}

bool
kafka_select_message(wmem_allocator_t *pool, const kafka_message_json *message)
{
    return !kafka_selection.kinds || decide(pool, &message->summary, NULL,
                                            kafka_timestamp_of(message->summary.last_segment), message->text != NULL);
}

bool
kafka_select_records(const packet_info *pinfo, const kafka_message_summary *message, const kafka_partition_row *row)
{
    kafka_moment moment = message->last_segment; /* a log segment has none */
    int64_t timestamp = moment.frame ? kafka_timestamp_of(moment) : kafka_nanoseconds(&pinfo->abs_ts);

    if (!kafka_selection.kinds || decide(pinfo->pool, message, row, timestamp, true))
        return true;
    if (!row->records || row->records->is_count_partial || message->incomplete)
        kafka_selection.is_count_partial = true;
    return false;
}

void
kafka_match_exchange(kafka_match *so_far, wmem_allocator_t *pool, const kafka_message_summary *message,
                     kafka_moment began)
{
    if (!kafka_selection.kinds)
        return;

    kafka_match result = compare(pool, message, NULL, so_far->kinds | match_time(kafka_timestamp_of(began)), true);
    *so_far = (kafka_match){ result.kinds, so_far->has_unnamed || result.has_unnamed };
    if (has_all(result.kinds))
        kafka_selection.selected++;
}

void
kafka_match_session(kafka_match *so_far, const kafka_connection *connection, const kafka_exchange *exchange)
{
    kafka_error_subject topic;

    if (has_all(so_far->kinds) || !has_all(so_far->kinds | BIT(KAFKA_BY_TOPIC)))
        return;
    for (unsigned next = 0; kafka_next_session_topic(connection, exchange, &next, &topic);) {
        so_far->kinds |= match_final_topic(topic.topic, topic.topic_id, NOTE_MATCHED);
        if (!topic.topic)
            so_far->has_unnamed = true;
    }
}

bool
kafka_is_selected(kafka_match so_far)
{
    return has_all(so_far.kinds);
}

bool
kafka_select_subject(const kafka_error_subject *subject)
{
    return (!IS_GIVEN(KAFKA_BY_TOPIC) || match_final_topic(subject->topic, subject->topic_id, 0)) &&
           (!IS_GIVEN(KAFKA_BY_GROUP) || !subject->group || match(KAFKA_BY_GROUP, subject->group, NULL, 0));
}
