/* message.c
 * The protocol of Kafka 0.7
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "message.h"

#include <epan/exceptions.h>

#include "message/lag.h"
#include "observer/observer.h"
#include "conversation/conversation.h"
#include "conversation/server.h"
#include "heuristics.h"
#include "message/error_lines.h"
#include "message/error_subjects.h"
#include "message/info_column.h"
#include "message/message_json.h"
#include "message/request_response.h"
#include "message/selection.h"
#include "message/tap.h"
#include "message/topic_column.h"
#include "message/transport_fields.h"
#include "message_set.h"
#include "messages.h"
#include "records/exported.h"
#include "summary/builder.h"
#include "summary/time_parts.h"
#include "types/compact_tree.h"
#include "types/fields.h"
#include "types/item_facts.h"
#include "types/json_writer.h"
#include "types/number_items.h"
#include "types/reader.h"
#include "types/wire_rows.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/item_limit.h"
#include "wireshark/registrar.h"

#define VERSION 0                       /* all schemas of requests and responses have this version */

static int hf_request_type = -1;        /* generated, in responses */

static hf_register_info legacy_fields[] = {
    { &hf_request_type,
      { "REQUEST_TYPE", "kafka.legacy.request_type", FT_INT16, BASE_DEC | BASE_EXT_STRING,
        &kafka_legacy_request_type_values, 0, "Type of the request", HFILL } },
};

/* State of the message that is being dissected; the context of its role callback. */
typedef struct {
    kafka_reader reader;
    proto_tree *tree;
    kafka_exchange *exchange;           /* NULL: request not captured, or too short */
    bool is_request;
    bool remember;                      /* is it a request, on the first pass? */
    bool show_part;                     /* is the partition of the message set known? */
    kafka_legacy_part part;             /* the current partition of the request */
    kafka_summary_builder builder;
    const char *summary;                /* for the Info column */
} message;

/* -------------------------------------------------------------------------------------------- requested partitions */

/* Each topic in a request begins a new part. */
static void
begin_part(message *m, const kafka_value *value)
{
    packet_info *pinfo = m->reader.pinfo;

    m->part = (kafka_legacy_part){ .offset = KAFKA_NO_OFFSET };
    m->part.topic = (const char *)tvb_get_string_enc(pinfo->pool, m->reader.tvb, (int)value->offset,
                                                     MAX(value->length, 0), ENC_UTF_8);
    if (m->remember) {
        m->part.topic = kafka_keep_text(m->part.topic);
        if (!m->exchange->legacy_parts)
            m->exchange->legacy_parts = wmem_array_new(wmem_file_scope(), sizeof m->part);
        wmem_array_append_one(m->exchange->legacy_parts, m->part);
    }
}

static void
set_part_field(message *m, kafka_role role, int64_t number)
{
    kafka_legacy_part *kept = NULL;

    if (m->remember && m->exchange->legacy_parts)
        kept = (kafka_legacy_part *)wmem_array_index(m->exchange->legacy_parts,
                                                     wmem_array_get_count(m->exchange->legacy_parts) - 1);
    if (role == KAFKA_PARTITION)
        m->part.partition = (int32_t)number;
    else
        m->part.offset = number;
    if (kept)
        *kept = m->part;
}

/* Sets `part` to number `number` of the request; false if it is unknown. */
static bool
take_part(message *m, unsigned number)
{
    wmem_array_t *parts = m->exchange ? m->exchange->legacy_parts : NULL;

    m->part = (kafka_legacy_part){ .offset = KAFKA_NO_OFFSET };
    if (!parts || number >= wmem_array_get_count(parts))
        return false;
    m->part = *(const kafka_legacy_part *)wmem_array_index(parts, number);
    return true;
}

static void
show_part(message *m, proto_tree *tree, uint32_t offset)
{
    proto_item_set_generated(proto_tree_add_string(tree, **kafka_role_aliases[KAFKA_TOPIC_NAME], m->reader.tvb,
                                                   (int)offset, 0, m->part.topic));
    proto_item_set_generated(proto_tree_add_int(tree, **kafka_role_aliases[KAFKA_PARTITION], m->reader.tvb, (int)offset,
                                                0, m->part.partition));
}

/* ------------------------------------------------------------------------------------------------------------ roles */

static void
show_sets(message *m, proto_tree *tree, const kafka_value *value)
{
    kafka_reader r = m->reader;

    r.offset = value->offset;
    r.end = value->offset + (uint32_t)value->length;
    for (unsigned i = 0; left(&r) > 0; i++) {
        kafka_reader set = r;
        proto_item *item;

        if (kafka_tree_is_crowded(tree)) {
            kafka_mark_item(tree, r.pinfo, KAFKA_TOO_MANY_ITEMS,
                            KAFKA_NOT_SHOWN, "message sets");
            return;
        }
        if (!kafka_legacy_limit(&r, &set)) {
            kafka_add_expert_info(tree, r.pinfo, r.tvb, r.offset, 0, KAFKA_TRUNCATED,
                                  "Message set extends beyond the end of the response");
            kafka_show_undecoded(&r, tree, r.offset, r.end);
            return;
        }
        m->show_part = take_part(m, i);
        if (i == 0 || m->builder.partition)
            kafka_select_partition(&m->builder, i == 0 ? m->builder.summary.partitions : m->builder.partition->next);
        unsigned depth = set.json ? kafka_open_json(set.json, NULL, false) : 0;
        if (set.json)
            kafka_attach_json(&set);
        kafka_legacy_read_part(&set, tree, &kafka_legacy_message_set, VERSION, &item);
        if (set.json)
            kafka_close_json(set.json, depth);
        if (is_visible(tree))
            proto_item_append_text(item, "[%u]", i);
        kafka_note_index(item, (int32_t)i);
        r.offset = set.offset;
    }
}

static void
show_messages(message *m, proto_tree *tree, const kafka_value *value)
{
    kafka_reader r = m->reader;
    const kafka_legacy_origin origin = {
        .topic = m->part.topic,
        .offset = m->is_request ? KAFKA_NO_OFFSET : m->part.offset,
        .may_be_cut = !m->is_request,
    };

    bool has_total = m->tree && kafka_is_named(hf_kafka_records_total);
    if (value->length > 0 && (kafka_is_tapped() || m->reader.json || has_total)) {
        if (!m->builder.partition)
            kafka_add_implied_partition(&m->builder, NULL, KAFKA_ABSENT);
        r.is_unselected |= !kafka_may_select_topic(r.pinfo->pool, m->builder.topic);
        kafka_begin_export(&r);
        if (m->builder.partition) {
            m->builder.partition->records = kafka_legacy_count_messages(&m->reader, value);
            m->builder.partition->values = kafka_exported_values(m->reader.pinfo);
        }
    }
    if (value->length > 0 && m->builder.partition && !m->builder.partition->records &&
        (is_visible(m->tree) || col_get_writable(r.pinfo->cinfo, COL_INFO) || kafka_list_message))
        m->builder.partition->records = kafka_legacy_count_messages(&m->reader, value);
    kafka_legacy_show_messages(&r, tree, value, &origin);
}

static void
handle_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    message *m = (message *)r->context;

    switch (role) {
    case KAFKA_TOPIC_NAME:
        begin_part(m, value);
        break;
    case KAFKA_PARTITION:
    case KAFKA_OFFSET:
        if (m->is_request)
            set_part_field(m, role, value->number);
        break;
    case KAFKA_ERROR_CODE:
        if (value->number != 0 && kafka_is_marked(value->item, r->pinfo))
            kafka_mark_error(value->item, r->pinfo, KAFKA_ERROR_IN_RESPONSE, 0,
                             kafka_error_name(&m->builder.summary, (int16_t)value->number),
                             kafka_describe_legacy_error(value->number));
        if (m->show_part && tree)
            show_part(m, tree, value->offset);
        break;
    case KAFKA_LEGACY_MESSAGES:
        show_messages(m, tree, value);
        break;
    case KAFKA_LEGACY_SETS:
        show_sets(m, value->item ? proto_item_add_subtree(value->item, ett_kafka_array) : tree, value);
        break;
    default:
        break;
    }
    kafka_add_to_summary(&m->builder, r, role, value);
}

/* ---------------------------------------------------------------------------------------------- headers and bodies */

static const char *
label_of(const kafka_message *known)
{
    return kafka_name_of(*known->hf);
}

static const kafka_api *
api_of(int16_t type)
{
    return type >= 0 && (unsigned)type < kafka_legacy_api_count ? &kafka_legacy_apis[type] : NULL;
}

/* Dissects a header or body in a subtree of its own. Bytes after it are left to the caller. */
static void
read_fields(message *m, const kafka_message *known)
{
    kafka_reader *r = &m->reader;
    bool is_body = known != &kafka_legacy_request_header && known != &kafka_legacy_response_header;

    if (r->failure != KAFKA_FINE)
        return;
    if (is_body && kafka_selection.kinds && kafka_rule_out(r, &m->builder.summary, known, VERSION) &&
        !kafka_message_is_wanted(m->tree))
        m->tree = NULL;
    r->version = VERSION;
    r->flexible = false;
    if (r->json)
        kafka_begin_json_part(r, is_body);
    open_item open = kafka_open_struct(r, m->tree, *known->hf, *known->ett);
    kafka_read_fields(r, open.tree, known);
    kafka_close_item(r, &open);
}

/* ------------------------------------------------------------------------------------------ requests and responses */

static void
show_request(message *m, kafka_conversation *conversation, unsigned ordinal)
{
    kafka_reader *r = &m->reader;

    if (r->end < KAFKA_LEGACY_HEADER) {
        m->summary = "Request";
        read_fields(m, &kafka_legacy_request_header);
        kafka_show_remaining(&m->reader, m->tree);
        return;
    }

    int16_t type = tvb_get_ntohis(r->tvb, KAFKA_LEGACY_TYPE_OFFSET);
    const kafka_api *api = api_of(type);

    m->summary = api ? label_of(api->request) : wmem_strdup_printf(r->pinfo->pool, "Unknown request type %d", type);
    m->exchange = kafka_request_seen(conversation, r->pinfo, ordinal, type, VERSION, 0);
    kafka_set_exchange(&m->builder.summary, m->exchange, api);
    m->exchange->no_response = api && !api->response;
    m->remember = !PINFO_FD_VISITED(r->pinfo) && !m->exchange->no_response;
    if (m->remember)
        kafka_wait_for_response(conversation, m->exchange);
    read_fields(m, &kafka_legacy_request_header);
    kafka_show_frame_link(m->tree, m->reader.tvb, hf_kafka_response_frame, m->exchange->response_frame);
    if (!api) {
        kafka_add_expert_info(m->tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_UNKNOWN_API,
                              "Unknown request type %d", type);
        kafka_show_undecoded(r, m->tree, r->offset, r->end);
        return;
    }
    read_fields(m, api->request);
    kafka_show_remaining(&m->reader, m->tree);
    if (m->exchange->no_response)
        proto_item_set_generated(proto_tree_add_boolean(m->tree, hf_kafka_no_response, r->tvb, 0, 0, true));
}

/* A response without its request; dissected if it fits exactly one API. */
static void
show_unmatched_response(message *m)
{
    kafka_reader *r = &m->reader;
    const kafka_api *api = kafka_legacy_api_of_response(r->tvb, r->pinfo);

    if (r->failure == KAFKA_FINE)
        kafka_add_expert_info(m->tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_NO_REQUEST,
                              "%s", kafka_missing_request(m->builder.summary.conversation));
    if (api) {
        m->summary = label_of(api->response);
        read_fields(m, api->response);
    } else if (r->failure == KAFKA_FINE)
        kafka_show_undecoded(r, m->tree, r->offset, r->end);
    else
        kafka_show_remaining(&m->reader, m->tree);
}

/* What the request asked for: the response does not repeat it. */
static void
add_request_parts(message *m)
{
    for (unsigned i = 0; take_part(m, i); i++)
        kafka_add_implied_partition(&m->builder, m->part.topic, m->part.partition);

    kafka_partition_row *first = m->builder.summary.partitions;
    kafka_select_partition(&m->builder, first && !first->next ? first : NULL);  /* the header is about all of them */
}

static void
show_response(message *m, kafka_conversation *conversation, unsigned ordinal)
{
    kafka_reader *r = &m->reader;

    if (r->end >= KAFKA_LEGACY_HEADER)
        m->exchange = kafka_response_seen(conversation, r->pinfo, ordinal, 0, NULL, NULL);
    m->summary = "Response, request not captured";
    if (!m->exchange) {
        read_fields(m, &kafka_legacy_response_header);
        show_unmatched_response(m);
        return;
    }

    const kafka_api *api = api_of(m->exchange->api_key);
    m->summary = api && api->response ? label_of(api->response) : "Response to a request of unknown type";
    kafka_set_exchange(&m->builder.summary, m->exchange, api);
    add_request_parts(m);
    read_fields(m, &kafka_legacy_response_header);
    proto_item_set_generated(kafka_add_int(m->tree, hf_request_type, r->tvb, 0, 0, m->exchange->api_key));
    kafka_show_frame_link(m->tree, m->reader.tvb, hf_kafka_request_frame, m->exchange->request_frame);
    kafka_show_time(m->tree, m->reader.tvb, m->reader.pinfo, m->exchange);
    kafka_show_time_parts(m->tree, r->tvb, &m->builder.summary);
    if (!api || !api->response) {
        kafka_show_undecoded(r, m->tree, r->offset, r->end);
        return;
    }
    if (take_part(m, 0) && m->tree && api->response != &kafka_legacy_multifetch_response)
        show_part(m, m->tree, 0);
    /* With an error code, the body may be missing. */
    if (left(r) > 0 || !m->builder.summary.errors)
        read_fields(m, api->response);
    kafka_show_remaining(&m->reader, m->tree);
}

static void
show_message(message *m, kafka_conversation *conversation, unsigned ordinal)
{
    kafka_reader *r = &m->reader;
    int32_t size = tvb_get_ntohil(r->tvb, 0);

    if ((uint32_t)size != r->end - KAFKA_LEGACY_LENGTH) {       /* an invalid size */
        m->summary = "Message with invalid size";
        kafka_int32(r, m->tree, hf_kafka_size, KAFKA_NO_ROLE);
        kafka_add_expert_info(m->tree, r->pinfo, r->tvb, 0, 0, KAFKA_BAD_SIZE,
                              "Invalid message size %d: negative or above the maximum in the preferences", size);
        kafka_show_undecoded(r, m->tree, KAFKA_LEGACY_LENGTH, r->end);
        kafka_fail(r, KAFKA_BAD_SIZE);
        return;
    }
    if (m->tree)
        proto_item_set_hidden(proto_tree_add_item(m->tree, hf_kafka_size, r->tvb, 0, KAFKA_LEGACY_LENGTH,
                                                  ENC_BIG_ENDIAN));
    if (m->is_request)
        show_request(m, conversation, ordinal);
    else
        show_response(m, conversation, ordinal);
}

static void
show_summary(message *m)
{
    proto_item_append_text(m->tree, " 0.7, %s", m->summary);
    kafka_note_message(m->tree, m->summary);
    kafka_note_form(m->tree, KAFKA_IS_LEGACY);
    if (col_get_writable(m->reader.pinfo->cinfo, COL_INFO)) {
        kafka_line line;
        kafka_info info;
        kafka_begin_info(&info);
        kafka_begin_line(&line, m->summary);
        kafka_info_show(m->reader.pinfo, kafka_info_text(&info, &m->builder.summary, &m->reader, &line));
    }
}

static void
list_message(const message *m)
{
    kafka_info info;

    kafka_begin_info(&info);
    kafka_list_message(&m->builder.summary, &info, &m->reader, m->builder.summary.api ? NULL : m->summary);
}

/* Like kafka_goes_to_server(), but for requests of Kafka 0.7. */
static bool
goes_to_server(kafka_conversation *conversation, tvbuff_t *tvb, packet_info *pinfo)
{
    if (!conversation->sure_of_server && !PINFO_FD_VISITED(pinfo) && kafka_legacy_request_fits(tvb, pinfo)) {
        kafka_set_server(conversation, pinfo, true);
        conversation->sure_of_server = true;
    }
    return kafka_goes_to_server(conversation, tvb, pinfo, 0);
}

int
kafka_legacy_dissect_message(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, kafka_conversation *conversation,
                             const kafka_transport *transport)
{
    unsigned ordinal = kafka_next_ordinal();
    message m = { .part = { .offset = KAFKA_NO_OFFSET }, .summary = "Message" };

    kafka_reader_init(&m.reader, tvb, pinfo);
    kafka_tell_roles(&m.reader, handle_role, &m);
    m.is_request = goes_to_server(conversation, tvb, pinfo);
    kafka_begin_message_summary(&m.builder, &m.reader, conversation, transport, ordinal, m.is_request);
    m.builder.summary.is_legacy = true;
    kafka_begin_message_json(&m.reader, true);
    kafka_begin_wire_view(tvb, tree, transport->last.frame);

    proto_item *item = kafka_tree_is_full(tree) ? NULL : proto_tree_add_item(tree, proto_kafka, tvb, 0, -1, ENC_NA);
    if (item && kafka_message_is_wanted(tree))
        m.tree = proto_item_add_subtree(item, ett_kafka);
    TRY {
        show_message(&m, conversation, ordinal);
    }
    CATCH(DissectorError) {
        kafka_show_exception(tvb, pinfo, tree, EXCEPT_CODE, GET_MESSAGE);
    }
    FINALLY {
        kafka_end_message_summary(&m.builder, &m.reader, m.tree);
        show_summary(&m);
        kafka_show_totals(m.tree, tvb, &m.builder.summary);
        kafka_show_topic_column(m.tree, tvb, &m.builder.summary);
        if (kafka_list_message || kafka_wants_error_subjects(m.tree))
            kafka_end_error_subjects(&m.builder.summary, NULL, &m.reader, m.tree);
        kafka_show_transport(tvb, pinfo, m.tree, &m.builder.summary, transport);
        if (!PINFO_FD_VISITED(pinfo) && kafka_analysis_is_active())
            kafka_observe_message(pinfo, &m.builder.summary, false);
        if (kafka_is_tapped())
            kafka_tap(pinfo, &m.builder.summary);
        if (kafka_list_message && !PINFO_FD_VISITED(pinfo))
            list_message(&m);
        if (m.reader.json || kafka_selection.kinds)
            kafka_end_message_json(&m.reader, &m.builder.summary, m.exchange);
        if (G_UNLIKELY(kafka_current_wire_view))
            kafka_finish_wire_view(m.tree);
        else if (kafka_is_compact(m.tree) && m.reader.failure == KAFKA_FINE)
            kafka_compact_tree(m.tree);
        if (m.builder.summary.errors)
            kafka_show_error_lines(m.tree, &m.builder.summary);
    }
    ENDTRY;
    return (int)tvb_captured_length(tvb);
}

void
kafka_register_legacy(void)
{
    kafka_adopt_fields(proto_kafka, legacy_fields, array_length(legacy_fields));
    kafka_register_legacy_messages();
}
