/* message_json.c
 * A message as JSON, for the listeners of the tap "kafka_messages"
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "message_json.h"

#include <epan/expert.h>
#include <epan/proto_data.h>
#include <epan/tap.h>

#include "avro/avro_text.h"
#include "conversation/layout.h"
#include "conversation/topic_ids.h"
#include "transport_fields.h"
#include "summary/mistakes.h"
#include "types/json_writer.h"
#include "types/labels.h"
#include "types/safe_text.h"
#include "wireshark/needs.h"

#define MOST_TAPPED 400                  /* messages of a frame: Wireshark passes on 5000 items of all taps */
#define LAST_KEY    UINT32_C(0xfffffffb) /* key of the packet data: the last message that was tapped */

static int tap = -1, structure_tap = -1;

/* Messages do not nest, so there is one writer. All but its text is in packet scope. */
static struct {
    kafka_json_writer json;
    kafka_json_writer member;  /* of the current subscription or assignment */
    wmem_strbuf_t *members[2]; /* the arrays `subscriptions` and `assignments`, still open; NULL: none */
    bool has_header, has_body;
    wmem_array_t *uuids;    /* const uint8_t *; NULL: none */
    wmem_strbuf_t *experts; /* elements of `expert`; NULL: none */
    wmem_map_t *listed;     /* the set of these elements */
    const char *malformed;  /* the first expert info that says so; NULL: none */
    const char *undecoded;  /* why there is no body; NULL: not known */
} current;

static void
append_double(wmem_strbuf_t *text, const uint8_t *bytes)
{
    static const kafka_avro_type type = { .kind = KAFKA_AVRO_DOUBLE };
    kafka_avro_leaf leaf = { .type = &type };
    wmem_strbuf_t *number = wmem_strbuf_new(current.json.pool, "");
    uint64_t bits = pntoh64(bytes);

    memcpy(&leaf.real, &bits, sizeof bits);
    bool needs_quotes = kafka_avro_append_text(number, &leaf, SIZE_MAX);
    const char *digits = wmem_strbuf_get_str(number);
    if (needs_quotes)
        wmem_strbuf_append_printf(text, "\"%s\"", digits);
    else if (strpbrk(digits, ".e"))
        wmem_strbuf_append_printf(text, "%s", digits);
    else
        wmem_strbuf_append_printf(text, "%s.0", digits);
}

static void
append_uuid(wmem_strbuf_t *text, const uint8_t *bytes)
{
    char uuid[KAFKA_UUID_TEXT];

    kafka_format_uuid(uuid, bytes);
    kafka_append_json_string(text, uuid);
    if (!current.uuids)
        current.uuids = wmem_array_new(current.json.pool, sizeof bytes);
    wmem_array_append(current.uuids, (const void *)&bytes, 1);
}

static void
format_value(kafka_json_writer *json, ftenum_t type, const uint8_t *bytes, const kafka_value *value)
{
    if (type == FT_STRING)
        kafka_append_quoted(json->text, bytes, (size_t)value->length, SIZE_MAX);
    else if (type == FT_BYTES)
        kafka_append_base64(json->text, bytes, (size_t)value->length);
    else if (type == FT_GUID)
        append_uuid(json->text, bytes);
    else if (type == FT_DOUBLE)
        append_double(json->text, bytes);
    else if (type == FT_BOOLEAN)
        wmem_strbuf_append(json->text, value->number ? "true" : "false");
    else
        kafka_append_json_number(json->text, value->number);
}

/* Each is listed once: a value is dissected for the tree and again for its JSON, and partitions repeat an error. */
static void
add_expert(kafka_expert ei, const expert_field_info *info, const char *message)
{
    wmem_allocator_t *pool = current.json.pool;
    wmem_strbuf_t *element = wmem_strbuf_new(pool, "{");

    kafka_add_json_text(element, "name", info->name);
    kafka_add_json_text(element, "severity", kafka_severity_name((uint32_t)info->severity));
    kafka_add_json_text(element, "message", message);
    wmem_strbuf_append_c(element, '}');
    if (!current.experts) {
        current.experts = wmem_strbuf_new(pool, "");
        current.listed = wmem_map_new(pool, wmem_str_hash, g_str_equal);
    } else if (wmem_map_contains(current.listed, wmem_strbuf_get_str(element))) {
        return;
    } else {
        wmem_strbuf_append_c(current.experts, ',');
    }
    wmem_map_insert(current.listed, wmem_strbuf_get_str(element), element);
    wmem_strbuf_append(current.experts, wmem_strbuf_get_str(element));
    if (!current.malformed && info->group == PI_MALFORMED)
        current.malformed = wmem_strdup(pool, message);
    if (!current.undecoded && (ei == KAFKA_UNKNOWN_API || ei == KAFKA_UNKNOWN_VERSION || ei == KAFKA_NO_REQUEST))
        current.undecoded = wmem_strdup(pool, message);
}

const char *
kafka_schema_file_of(const kafka_message_summary *message)
{
    if (message->is_legacy)
        return NULL;

    kafka_layout layout = kafka_layout_of(message->api, message->is_request, message->exchange->api_version);
    if (layout.version >= 0 && !message->is_unknown && kafka_in_version(layout.body, layout.version)->file)
        return kafka_in_version(layout.body, layout.version)->file;
    return kafka_in_version(layout.header, layout.header_version)->file;
}

void
kafka_begin_message_json(kafka_reader *r, bool is_legacy)
{
    if (!have_tap_listener(tap))
        return;

    wmem_strbuf_t *text = current.json.text ? current.json.text : wmem_strbuf_new(wmem_epan_scope(), "");
    memset(&current, 0, sizeof current);
    wmem_strbuf_truncate(text, 0);
    wmem_strbuf_append_c(text, '{');
    current.json.text = text;
    current.json.pool = r->pinfo->pool;
    current.json.format = format_value;
    current.json.is_legacy = is_legacy;
    r->json = kafka_current_json = &current.json;
    kafka_expert_listener = add_expert;
}

void
kafka_stop_message_json(kafka_reader *r)
{
    r->json = kafka_current_json = NULL;
    kafka_expert_listener = NULL;
}

void
kafka_begin_json_part(kafka_reader *r, bool is_body)
{
    if (r->failure != KAFKA_FINE)
        return;
    if (kafka_statistic_needs(KAFKA_NEEDS_OUTLINES) && !is_body && !r->json->is_legacy)
        return;
    kafka_close_json(r->json, 0);
    kafka_open_json(r->json, is_body ? "body" : "header", false);
    kafka_attach_json(r);
    if (is_body)
        current.has_body = true;
    else
        current.has_header = true;
}

kafka_json_writer *
kafka_begin_member_json(void)
{
    wmem_allocator_t *pool = current.json.pool;

    current.member = (kafka_json_writer){ .text = wmem_strbuf_new(pool, "{"), .pool = pool, .format = format_value };
    return &current.member;
}

void
kafka_end_member_json(bool is_assignment, const char *member_id, const char *protocol)
{
    wmem_strbuf_t **array = &current.members[is_assignment], *element = current.member.text;

    if (wmem_strbuf_get_len(element) == strlen("{"))
        return;
    kafka_close_json(&current.member, 0);
    kafka_add_json_text_if_any(element, "member_id", member_id);
    kafka_add_json_text_if_any(element, "protocol", protocol);
    wmem_strbuf_append_c(element, '}');
    if (!*array)
        *array = wmem_strbuf_new(current.json.pool, "[");
    kafka_add_json(*array, NULL, wmem_strbuf_get_str(element));
}

static void
add_topics(kafka_json_writer *json)
{
    wmem_map_t *listed = NULL;

    for (unsigned i = 0; current.uuids && i < wmem_array_get_count(current.uuids); i++) {
        const uint8_t *id = *(const uint8_t **)wmem_array_index(current.uuids, i);
        const char *name = kafka_topic_name(id);
        if (!name)
            continue;
        if (!listed) {
            listed = wmem_map_new(json->pool, wmem_str_hash, g_str_equal);
            kafka_open_json(json, "topics", false);
        }
        char *uuid = wmem_alloc(json->pool, KAFKA_UUID_TEXT);
        kafka_format_uuid(uuid, id);
        if (!wmem_map_insert(listed, uuid, uuid))
            kafka_append_json_string(kafka_begin_json_member(json, uuid), name);
    }
    kafka_close_json(json, 0);
}

/* Why the header or body lacks something, and the bytes that were not read. */
static void
add_faults(kafka_json_writer *json, const kafka_reader *r, const kafka_message_summary *summary)
{
    const kafka_exchange *exchange = summary->exchange;
    bool is_token = kafka_has_raw_tokens(exchange);
    uint32_t read = r->failure != KAFKA_FINE ? r->failure_offset : r->offset;
    bool is_cut = summary->incomplete || r->captured < tvb_reported_length(r->tvb);

    if (is_token) { /* it has no fields in the JSON, so `data` has all of it */
        kafka_add_json_flag(json->text, "sasl_token", true);
        read = KAFKA_SIZE_LENGTH;
    }
    if (!current.has_body)
        kafka_add_json_text_if_any(json->text, "undecoded",
                                   is_token ? "SASL token without a Kafka header" : current.undecoded);
    if (summary->is_malformed && !current.malformed) /* it was misread, and so no expert info has said that */
        current.malformed = summary->mistake ? kafka_describe_mistakes(json->pool, summary->mistake)
                                             : "The fields of the message do not add up to its size";
    kafka_add_json_text_if_any(json->text, "malformed", current.malformed);
    if (is_cut)
        kafka_add_json_text_if_any(
            json->text, "incomplete",
            kafka_incomplete_name(summary->incomplete ? summary->incomplete : KAFKA_INCOMPLETE_SNAPLEN));
    else if (json->lacks_records && !current.malformed)
        kafka_add_json_text_if_any(json->text, "incomplete", "records_not_read");
    if (!is_cut && !kafka_statistic_needs(KAFKA_NEEDS_OUTLINES) && (read < r->captured || is_token))
        kafka_append_base64(kafka_begin_json_member(json, "data"), r->data + read, r->captured - read);
}

static void
pass_on(packet_info *pinfo, kafka_message_json *message)
{
    kafka_message_json *last = NULL;

    if (message->summary.ordinal >= MOST_TAPPED) {
        last = p_get_proto_data(pinfo->pool, pinfo, proto_kafkashark, LAST_KEY);
        p_remove_proto_data(pinfo->pool, pinfo, proto_kafkashark, LAST_KEY);
        p_add_proto_data(pinfo->pool, pinfo, proto_kafkashark, LAST_KEY, message);
    }
    if (last)
        last->next = message;
    else
        tap_queue_packet(tap, pinfo, message);
}

/* An outline is read as facts, like a summary, so it has none of the values of a message that does not fit. */
static void
withhold_outline(kafka_json_writer *json)
{
    wmem_strbuf_truncate(json->text, strlen("{"));
    json->record_bounds = NULL;
    current.has_header = current.has_body = false;
    current.members[0] = current.members[1] = NULL;
    current.uuids = NULL;
}

static kafka_message_json *
finish(kafka_reader *r, const kafka_message_summary *summary, const kafka_exchange *exchange)
{
    kafka_json_writer *json = r->json;
    kafka_message_json *message = wmem_new(r->pinfo->pool, kafka_message_json);

    *message = (kafka_message_json){ .summary = *summary, .wire_view = kafka_current_wire_view };
    message->summary.exchange = exchange;
    if (!json)
        return message;
    kafka_stop_message_json(r);
    kafka_close_json(json, 0);
    if (summary->is_malformed && summary->as_read && kafka_statistic_needs(KAFKA_NEEDS_OUTLINES))
        withhold_outline(json);
    if (!current.has_header)
        wmem_strbuf_append(kafka_begin_json_member(json, "header"), "null");
    if (!current.has_body)
        wmem_strbuf_append(kafka_begin_json_member(json, "body"), "null");
    for (unsigned i = 0; i < array_length(current.members); i++)
        if (current.members[i])
            wmem_strbuf_append_printf(kafka_begin_json_member(json, i ? "assignments" : "subscriptions"), "%s]",
                                      wmem_strbuf_get_str(current.members[i]));
    add_topics(json);
    add_faults(json, r, &message->summary);
    if (current.experts)
        wmem_strbuf_append_printf(kafka_begin_json_member(json, "expert"), "[%s]",
                                  wmem_strbuf_get_str(current.experts));
    wmem_strbuf_append_c(json->text, '}');

    const char *text = wmem_strbuf_get_str(json->text), *escaped = kafka_escape_separators(json->pool, text);
    message->text = escaped ? escaped : wmem_memdup(json->pool, text, wmem_strbuf_get_len(json->text) + 1);
    message->record_bounds = escaped ? NULL : json->record_bounds;
    return message;
}

void
kafka_end_message_json(kafka_reader *r, const kafka_message_summary *summary, const kafka_exchange *exchange)
{
    if (have_tap_listener(tap))
        pass_on(r->pinfo, finish(r, summary, exchange));
}

void
kafka_end_structure_json(kafka_reader *r, const kafka_message *structure, int16_t version)
{
    kafka_message_json *message = finish(r, &(kafka_message_summary){ 0 }, NULL);

    message->structure = structure;
    message->structure_version = version;
    tap_queue_packet(structure_tap, r->pinfo, message);
}

void
kafka_register_message_json(void)
{
    tap = register_tap(KAFKA_JSON_TAP);
    structure_tap = register_tap(KAFKA_STRUCTURE_TAP);
}
