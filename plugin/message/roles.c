/* roles.c
 * Handles the fields of a message that have a role
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "cluster/error_codes.h"
#include "observer/observer.h"
#include "context.h"
#include "conversation/apis.h"
#include "envelope.h"
#include "lag.h"
#include "message_json.h"
#include "records/exported.h"
#include "sasl/sasl.h"
#include "selection.h"
#include "telemetry.h"
#include "types/references.h"
#include "types/text.h"
#include "values/registry.h"
#include "wireshark/compat.h"

#define READ_COMMITTED 1                /* an isolation level */

/* A topic, by name or ID. */
static void
handle_topic(kafka_dissection *m, kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    bool is_name = role == KAFKA_TOPIC_NAME || role == KAFKA_FORGOTTEN_TOPIC_NAME;
    bool again = kafka_topic_seen(&m->topics, r, is_name ? KAFKA_TOPIC_NAME : KAFKA_TOPIC_ID, value);

    if (again && kafka_is_new_topic(r, &m->topics) && kafka_is_credible(&m->builder, &m->reader))
        kafka_learn_topic(r, &m->topics);
    if (kafka_wants(m, KAFKA_FOR_SELECTED_TOPICS))
        r->is_unselected = !kafka_may_select_topic(r->pinfo->pool, m->builder.topic);
    if (is_name) {
        bool is_wanted = (tree && (!r->references || r->references->shows_records)) || kafka_names_schemas(r, value) ||
                         r->json || (kafka_wants(m, KAFKA_FOR_TAP) && kafka_collects_records(r));
        bool is_topic = value->length > 0 && value->length <= KAFKA_LONGEST_TOPIC;
        r->topic = is_wanted && is_topic ? kafka_string_of(r, value) : NULL;
        return;
    }

    const uint8_t *id = kafka_bytes_at(r, value->offset, value->length);
    const char *name = again ? r->topic : kafka_topic_name(id);
    if (!again)
        kafka_depend_on_topic_name(r->pinfo, id);
    if (name && !again && tree)
        kafka_show_topic_name(r, tree, value->offset, name);
    if (role == KAFKA_FORGOTTEN_TOPIC_ID)
        kafka_show_id_if_unnamed(tree, r->tvb, id);
    r->topic = name;
    r->topic_id = id;
}

static kafka_partition_key
key_of(const kafka_partition_row *row)
{
    const kafka_topic_row *topic = row->topic;
    uint32_t hash = topic->id ? wmem_strong_hash(topic->id, GUID_LEN)
                    : topic->name.length > 0 ? wmem_strong_hash((const uint8_t *)topic->name.bytes, topic->name.length)
                                             : 0;

    return (kafka_partition_key){ hash, row->partition };
}

void
kafka_keep_assigned_offsets(kafka_dissection *m)
{
    for (const kafka_partition_row *row = m->builder.summary.partitions; row; row = row->next)
        if (row->offset >= 0)
            kafka_assign_offset(m->exchange, key_of(row), row->offset);
}

/* The records that were dissected last belong to the current partition. */
static void
export_values(kafka_dissection *m, const kafka_reader *r)
{
    if (kafka_wants(m, KAFKA_FOR_TAP) && m->builder.partition && kafka_collects_records(r))
        m->builder.partition->values = kafka_exported_values(r->pinfo);
}

/* A follower whose offset is out of range goes on where the leader's log begins or ends: that is routine. */
kafka_expert
kafka_expert_of_error_in(const kafka_exchange *exchange, int64_t code)
{
    return code == KAFKA_CODE_OFFSET_OUT_OF_RANGE && exchange->is_of_follower ? KAFKA_ROUTINE_ERROR
                                                                              : kafka_expert_of_error(code);
}

static void
mark_error_code(const kafka_dissection *m, packet_info *pinfo, const kafka_value *value)
{
    const char *name = try_val_to_str_ext((uint32_t)value->number, &kafka_error_values);
    int severity = kafka_observing.severity_of_error ? kafka_observing.severity_of_error(pinfo, name) : 0;
    int16_t code = kafka_as_held(&kafka_replaced_codes, (int16_t)value->number);

    kafka_mark_error(value->item, pinfo, kafka_expert_of_error_in(m->exchange, code), severity, name,
                     kafka_describe_error(code));
}

/* An error code other than 0. */
static void
handle_error_code(kafka_dissection *m, kafka_reader *r, const kafka_value *value)
{
    if (kafka_is_marked(value->item, r->pinfo) && !kafka_verdict_on(&m->builder, &m->reader)->is_malformed)
        mark_error_code(m, r->pinfo, value);
    if (m->ends_at_error)
        kafka_fail(r, KAFKA_LIKELY_MISTAKE);
}

static void
handle_mechanism(kafka_dissection *m, kafka_reader *r, const kafka_value *value)
{
    if (!m->is_request || value->length <= 0 || !kafka_is_credible(&m->builder, &m->reader))
        return;
    kafka_sasl_handshake(m->conversation, m->exchange, r, value);
    m->info.remark = kafka_string_of(r, value);
}

/* The forwarded message in an Envelope; an Envelope inside of it is not dissected. */
static void
handle_forwarded(kafka_dissection *m, kafka_reader *r, proto_tree *tree, const kafka_value *value)
{
    if (m->builder.origin == KAFKA_IN_ENVELOPE)
        return;

    uint32_t listening = r->listening;
    m->builder.origin = KAFKA_IN_ENVELOPE;
    r->listening |= KAFKA_FOR_LATER_TOPICS;
    m->forwarded = kafka_show_forwarded(r, tree, value, m->exchange, m->is_request);
    r->listening = listening;
    m->builder.origin = KAFKA_IN_BODY;
}

/* Roles that change the state of the connection; ignored in forwarded messages. */
static void
handle_connection_role(kafka_dissection *m, kafka_reader *r, kafka_role role, const kafka_value *value)
{
    if (m->builder.origin == KAFKA_IN_ENVELOPE)
        return;
    switch (role) {
    case KAFKA_ACKS:
        if (m->is_request && value->number == 0)
            m->exchange->no_response = true;
        break;
    case KAFKA_FETCHING_REPLICA_ID:
        m->exchange->is_of_follower = value->number >= 0;
        m->conversation->has_follower |= m->exchange->is_of_follower;
        break;
    case KAFKA_ISOLATION_LEVEL:
        m->exchange->is_read_committed = value->number == READ_COMMITTED;
        break;
    case KAFKA_SASL_MECHANISM:
        handle_mechanism(m, r, value);
        break;
    case KAFKA_SASL_AUTH_BYTES:
        m->info.remark = kafka_sasl_show_token(m->conversation, m->exchange, r, m->is_request, value);
        break;
    default:                            /* versions that the broker supports */
        if (!PINFO_FD_VISITED(r->pinfo) && value->number > 0)
            m->broker_versions = kafka_read_broker_versions(r, value);
        break;
    }
}

/* The name of a group as it begins the key of one of its share partitions (KIP-932), "group:topic id:partition". */
static void
note_share_partition(kafka_reader *r, proto_tree *tree, const kafka_value *value)
{
    int32_t length = value->length;

    for (unsigned colons = 0; colons < 2 && length > 0;)
        colons += tvb_get_uint8(r->tvb, (int)value->offset + --length) == ':';
    if (length > 0)
        kafka_report_role(r, tree, KAFKA_GROUP_ID, &(kafka_value){ value->offset, length, 0, value->item, value->hf });
}

/* Roles of fields that contain others, which are not in the table of the message. */
static const kafka_role containers[] = {
    KAFKA_PROTOCOL_METADATA, KAFKA_MEMBER_METADATA, KAFKA_MEMBER_ASSIGNMENT, KAFKA_EMBEDDED_PRINCIPAL,
    KAFKA_TELEMETRY_METRICS, KAFKA_EMBEDDED_REQUEST, KAFKA_EMBEDDED_RESPONSE, KAFKA_SASL_MECHANISM,
    KAFKA_SASL_AUTH_BYTES, KAFKA_SNAPSHOT_RECORDS,
};

void
kafka_handoff_message_roles(void)
{
    for (unsigned role = 0; role < KAFKA_ROLE_COUNT; role++)
        kafka_is_container[role] = kafka_decided_roles[role];   /* it may turn out to be any */
    for (unsigned i = 0; i < array_length(containers); i++)
        kafka_is_container[containers[i]] = true;
    kafka_add_companion(KAFKA_TOPIC_ID, KAFKA_TOPIC_NAME);
    kafka_add_companion(KAFKA_FORGOTTEN_TOPIC_ID, KAFKA_TOPIC_ID); /* and thus the name, too */
    kafka_add_companion(KAFKA_SHARE_PARTITION_KEY, KAFKA_GROUP_ID);
}

/* Decodes a subscription or an assignment for the JSON of its message, too. */
static G_GNUC_NO_INLINE void
write_member(kafka_dissection *m, kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    const kafka_value *id = &r->json->member_id;

    m->embedded.json = kafka_begin_member_json();
    kafka_group_protocol_field(&m->embedded, r, tree, role, value);
    kafka_end_member_json(role == KAFKA_MEMBER_ASSIGNMENT, id->length > 0 ? kafka_string_of(r, id) : NULL,
                          kafka_name_text(&m->embedded.name, r));
}

/* Not inlined: most fields only go to the summary, for which nothing of this has to be prepared. */
static G_GNUC_NO_INLINE void
handle_role(kafka_dissection *m, kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    switch (role) {
    case KAFKA_ERROR_CODE:
        handle_error_code(m, r, value);
        break;
    case KAFKA_TOPIC_NAME:
        handle_topic(m, r, tree, role, value);
        kafka_snapshot_field(&m->fragment, r, tree, role, value);
        break;
    case KAFKA_SNAPSHOT_PARTITION:
    case KAFKA_SNAPSHOT_END_OFFSET:
    case KAFKA_SNAPSHOT_EPOCH:
    case KAFKA_SNAPSHOT_SIZE:
    case KAFKA_SNAPSHOT_POSITION:
        kafka_snapshot_field(&m->fragment, r, tree, role, value);
        break;
    case KAFKA_SNAPSHOT_RECORDS:
        if (kafka_is_credible(&m->builder, &m->reader) && kafka_snapshot_field(&m->fragment, r, tree, role, value))
            export_values(m, r);
        break;
    case KAFKA_PARTITION:
        r->assigned_offset =
            m->builder.partition ? kafka_assigned_offset(m->exchange, key_of(m->builder.partition)) : KAFKA_NO_OFFSET;
        break;
    case KAFKA_RECORDS:
        if (tree && m->builder.partition)
            kafka_show_lag(r, tree, &m->builder, value->offset);
        if (value->length > 0)
            export_values(m, r);
        break;
    case KAFKA_TOPIC_ID:
    case KAFKA_FORGOTTEN_TOPIC_NAME:
    case KAFKA_FORGOTTEN_TOPIC_ID:
        handle_topic(m, r, tree, role, value);
        break;
    case KAFKA_SHARE_PARTITION_KEY:
        note_share_partition(r, tree, value);
        break;
    case KAFKA_PROTOCOL_METADATA:
    case KAFKA_MEMBER_METADATA:
    case KAFKA_MEMBER_ASSIGNMENT:
        if (G_UNLIKELY(r->json)) {
            write_member(m, r, tree, role, value);
            break;
        }
        /* fall through */
    case KAFKA_GROUP_ID:
    case KAFKA_PROTOCOL_TYPE:
    case KAFKA_PROTOCOL_NAME:
    case KAFKA_EMBEDDED_PRINCIPAL:
        kafka_group_protocol_field(&m->embedded, r, tree, role, value);
        break;
    case KAFKA_VALIDATE_ONLY:
        m->exchange->only_validates = value->number != 0;
        break;
    case KAFKA_TELEMETRY_COMPRESSION:
        m->compression = value->number;
        break;
    case KAFKA_TELEMETRY_METRICS:
        if (tree)
            kafka_show_metrics(r, tree, value, m->compression);
        break;
    case KAFKA_EMBEDDED_REQUEST:
    case KAFKA_EMBEDDED_RESPONSE:
        handle_forwarded(m, r, tree, value);
        break;
    case KAFKA_ACKS:
    case KAFKA_FETCHING_REPLICA_ID:
    case KAFKA_ISOLATION_LEVEL:
    case KAFKA_SASL_MECHANISM:
    case KAFKA_SASL_AUTH_BYTES:
    case KAFKA_API_VERSIONS:
        handle_connection_role(m, r, role, value);
        break;
    default:
        kafka_decide_role(&m->undecided, r, tree, role, value);
        break;
    }
}

static G_GNUC_NO_INLINE void
summarize_and_handle(kafka_dissection *m, kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    if (!kafka_decided_roles[role])
        kafka_add_to_summary(&m->builder, r, role, value);
    handle_role(m, r, tree, role, value);
    if (kafka_decided_roles[role])      /* after its second role */
        kafka_add_to_summary(&m->builder, r, role, value);
}

void
kafka_message_on_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    kafka_dissection *m = (kafka_dissection *)r->context;
    unsigned listeners = r->listeners[role] & r->listening;

    if (role == KAFKA_ERROR_CODE && value->number == 0) {
        kafka_add_success(&m->builder, r);
        return;
    }
    if (role == KAFKA_THROTTLE_TIME && value->number == 0)      /* as in most responses, and not for the column */
        listeners &= ~(unsigned)KAFKA_FOR_INFO;
    if (listeners & KAFKA_SUMMARY_READERS && listeners & KAFKA_ROLE_HANDLERS)
        summarize_and_handle(m, r, tree, role, value);
    else if (listeners & KAFKA_SUMMARY_READERS)
        kafka_add_to_summary(&m->builder, r, role, value);
    else if (listeners & KAFKA_ROLE_HANDLERS)
        handle_role(m, r, tree, role, value);
}
