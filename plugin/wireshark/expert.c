/* expert.c
 * Expert infos
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "expert.h"

#include <epan/exceptions.h>
#include <epan/expert.h>
#include <epan/tap.h>
#include <epan/uat-int.h>

#include "internals.h"
#include "referenced.h"
#include "registrar.h"

static expert_field experts[KAFKA_EXPERTS];

static ei_register_info expert_fields[] = {
    { &experts[KAFKA_TRUNCATED],
      { "kafka.expert.malformed", PI_MALFORMED, PI_ERROR, "Field extends beyond the end of the message", EXPFILL } },
    { &experts[KAFKA_BAD_STRING_LENGTH],
      { "kafka.expert.bad_string_length", PI_MALFORMED, PI_ERROR, "Invalid string length", EXPFILL } },
    { &experts[KAFKA_BAD_BYTES_LENGTH],
      { "kafka.expert.bad_bytes_length", PI_MALFORMED, PI_ERROR, "Invalid bytes length", EXPFILL } },
    { &experts[KAFKA_BAD_ARRAY_LENGTH],
      { "kafka.expert.bad_array_length", PI_MALFORMED, PI_ERROR, "Invalid array length", EXPFILL } },
    { &experts[KAFKA_BAD_VARINT],
      { "kafka.expert.bad_varint", PI_MALFORMED, PI_ERROR, "Invalid varint", EXPFILL } },
    { &experts[KAFKA_BAD_NULL],
      { "kafka.expert.bad_null", PI_PROTOCOL, PI_WARN, "Null value in a non-nullable field", EXPFILL } },
    { &experts[KAFKA_BAD_STRUCT_MARKER],
      { "kafka.expert.bad_struct_marker", PI_MALFORMED, PI_ERROR, "Invalid marker of a nullable struct", EXPFILL } },
    { &experts[KAFKA_BAD_TAGGED_FIELD],
      { "kafka.expert.bad_tagged_field", PI_MALFORMED, PI_ERROR, "Invalid tagged field",
        EXPFILL } },
    { &experts[KAFKA_BAD_SIZE],
      { "kafka.expert.bad_size", PI_MALFORMED, PI_ERROR, "Invalid message size", EXPFILL } },
    { &experts[KAFKA_TRAILING],
      { "kafka.expert.trailing", PI_PROTOCOL, PI_WARN, "Trailing data after the last field", EXPFILL } },
    { &experts[KAFKA_TOLERATED_FLAW],
      { "kafka.expert.tolerated_encoding", PI_PROTOCOL, PI_NOTE, "Invalid encoding that Kafka tolerates", EXPFILL } },
    { &experts[KAFKA_LIKELY_MISTAKE],
      { "kafka.expert.likely_mistake", PI_PROTOCOL, PI_WARN, "Likely mistake in the encoding", EXPFILL } },
    { &experts[KAFKA_TOO_MANY_ITEMS],
      { "kafka.expert.too_many_items", PI_UNDECODED, PI_NOTE, "Too many items to show them all", EXPFILL } },
    { &experts[KAFKA_UNKNOWN_API], { "kafka.expert.unknown_api", PI_UNDECODED, PI_NOTE, "Unknown API key", EXPFILL } },
    { &experts[KAFKA_UNKNOWN_VERSION],
      { "kafka.expert.unknown_version", PI_UNDECODED, PI_NOTE, "Unknown API version", EXPFILL } },
    { &experts[KAFKA_ASSUMED_VERSION],
      { "kafka.expert.assumed_version", PI_ASSUMPTION, PI_NOTE, "Read as the newest known version", EXPFILL } },
    { &experts[KAFKA_NO_REQUEST],
      { "kafka.expert.no_request", PI_SEQUENCE, PI_NOTE, "Response, request not captured", EXPFILL } },
    { &experts[KAFKA_CLOCK_STEP],
      { "kafka.expert.clock_step", PI_SEQUENCE, PI_NOTE, "Response time unknown, the clock steps", EXPFILL } },
    { &experts[KAFKA_NO_BEGIN],
      { "kafka.expert.no_begin", PI_SEQUENCE, PI_NOTE, "Continuation data, start of the message not captured",
        EXPFILL } },
    { &experts[KAFKA_INCOMPLETE_MESSAGE],
      { "kafka.expert.incomplete", PI_SEQUENCE, PI_NOTE, "Incomplete message", EXPFILL } },
    { &experts[KAFKA_UNVERIFIED],
      { "kafka.expert.unverified", PI_SEQUENCE, PI_NOTE, "Decrypted without a check of the tag", EXPFILL } },
    { &experts[KAFKA_NOT_OFFERED],
      { "kafka.expert.not_offered", PI_PROTOCOL, PI_NOTE, "API or API version not supported by the broker", EXPFILL } },
    { &experts[KAFKA_BAD_TOKEN],
      { "kafka.expert.bad_token", PI_PROTOCOL, PI_WARN, "Invalid SASL token", EXPFILL } },
    { &experts[KAFKA_FALLBACK],
      { "kafka.expert.fallback", PI_RESPONSE_CODE, PI_NOTE,
        "Response version differs from the request version", EXPFILL } },
    { &experts[KAFKA_ERROR_IN_RESPONSE],
      { "kafka.expert.error_code", PI_RESPONSE_CODE, PI_NOTE, "Error code in a response", EXPFILL } },
    { &experts[KAFKA_ROUTINE_ERROR],
      { "kafka.expert.routine_error", PI_RESPONSE_CODE, PI_CHAT, "Routine error code in a response", EXPFILL } },
    { &experts[KAFKA_RETRIABLE_ERROR],
      { "kafka.expert.retriable_error", PI_RESPONSE_CODE, PI_NOTE, "Retriable or recoverable error code", EXPFILL } },
    { &experts[KAFKA_ACCESS_DENIED],
      { "kafka.expert.access_denied", PI_SECURITY, PI_WARN, "Authentication or authorization failed", EXPFILL } },
    { &experts[KAFKA_FENCED],
      { "kafka.expert.fenced", PI_SEQUENCE, PI_WARN, "Fenced, or not a member of the group", EXPFILL } },
    { &experts[KAFKA_DATA_LOSS],
      { "kafka.expert.data_loss", PI_SEQUENCE, PI_ERROR, "Records are missing or damaged", EXPFILL } },
    { &experts[KAFKA_UNKNOWN_CONTENT],
      { "kafka.expert.unknown_content", PI_UNDECODED, PI_NOTE, "Unexpected content, not decoded", EXPFILL } },
    { &experts[KAFKA_OLDER_LAYOUT],
      { "kafka.expert.older_layout", PI_PROTOCOL, PI_NOTE, "Content lacks the fields of its version", EXPFILL } },
    { &experts[KAFKA_TORN_BATCH],
      { "kafka.expert.torn_batch", PI_UNDECODED, PI_WARN, "Batch that was not written completely", EXPFILL } },
    { &experts[KAFKA_OFFSETS_GO_BACK],
      { "kafka.expert.offsets_go_back", PI_SEQUENCE, PI_ERROR, "Offsets of a log go back", EXPFILL } },
    { &experts[KAFKA_LOG_HAS_GAP],
      { "kafka.expert.log_gap", PI_SEQUENCE, PI_NOTE, "Offsets are missing in a log", EXPFILL } },
    { &experts[KAFKA_UNCLEAN_EPOCH],
      { "kafka.expert.unclean_epoch", PI_SEQUENCE, PI_WARN, "Leader epochs of a log are not clean", EXPFILL } },
    { &experts[KAFKA_OPEN_TRANSACTION],
      { "kafka.expert.open_transaction", PI_SEQUENCE, PI_NOTE, "Transaction is open at the end of the log", EXPFILL } },
    { &experts[KAFKA_BAD_INDEX_ENTRY],
      { "kafka.expert.bad_index_entry", PI_SEQUENCE, PI_WARN, "Index leads to a wrong place in the log", EXPFILL } },
    { &experts[KAFKA_BAD_VALUE],
      { "kafka.expert.bad_value", PI_UNDECODED, PI_WARN, "Key or value does not fit its schema", EXPFILL } },
    { &experts[KAFKA_AMBIGUOUS_SCHEMA],
      { "kafka.expert.ambiguous_schema", PI_UNDECODED, PI_WARN, "Several schemas match a key or value", EXPFILL } },
    { &experts[KAFKA_ASSUMED_SCHEMA],
      { "kafka.expert.assumed_schema", PI_ASSUMPTION, PI_NOTE, "Schema of a key or value is assumed", EXPFILL } },
    { &experts[KAFKA_IGNORED_SCHEMA],
      { "kafka.expert.ignored_schema", PI_UNDECODED, PI_WARN, "Schema is ignored", EXPFILL } },
    { &experts[KAFKA_PARTIAL_BATCH],
      { "kafka.expert.partial_batch", PI_UNDECODED, PI_CHAT, "Partial batch or message",
        EXPFILL } },
    { &experts[KAFKA_NO_WHOLE_BATCH],
      { "kafka.expert.no_whole_batch", PI_SEQUENCE, PI_NOTE, "Fetched bytes without a whole batch or message",
        EXPFILL } },
    { &experts[KAFKA_BAD_BATCH_LENGTH],
      { "kafka.expert.bad_batch_length", PI_MALFORMED, PI_ERROR, "Invalid batch or message length", EXPFILL } },
    { &experts[KAFKA_UNKNOWN_MAGIC],
      { "kafka.expert.unknown_magic", PI_UNDECODED, PI_WARN, "Unknown message format", EXPFILL } },
    { &experts[KAFKA_BAD_RECORD_LENGTH],
      { "kafka.expert.bad_record_length", PI_MALFORMED, PI_ERROR, "Invalid record length", EXPFILL } },
    { &experts[KAFKA_BAD_RECORDS_COUNT],
      { "kafka.expert.bad_records_count", PI_PROTOCOL, PI_WARN, "Wrong number of records in a batch",
        EXPFILL } },
    { &experts[KAFKA_BAD_OFFSET_DELTA],
      { "kafka.expert.bad_offset_delta", PI_PROTOCOL, PI_WARN, "Record offset outside its batch", EXPFILL } },
    { &experts[KAFKA_BAD_CRC], { "kafka.expert.bad_crc", PI_CHECKSUM, PI_WARN, "Bad CRC", EXPFILL } },
    { &experts[KAFKA_BAD_COMPRESSION],
      { "kafka.expert.bad_compression", PI_UNDECODED, PI_WARN, "Decompression failed", EXPFILL } },
    { &experts[KAFKA_DECOMPRESSION_LIMIT],
      { "kafka.expert.decompression_limit", PI_UNDECODED, PI_NOTE,
        "Decompression limit reached", EXPFILL } },
    { &experts[KAFKA_EMPTY_COMPRESSION],
      { "kafka.expert.empty_compression", PI_PROTOCOL, PI_NOTE, "Compressed data is empty", EXPFILL } },
    { &experts[KAFKA_NESTED_COMPRESSION],
      { "kafka.expert.nested_compression", PI_PROTOCOL, PI_WARN, "Compressed message inside a compressed message",
        EXPFILL } },
};

/* The built-in dissector's filter names for some of them: hidden items, added only if something refers to them. */
static int alias[KAFKA_EXPERTS];

static hf_register_info alias_fields[] = {
    { &alias[KAFKA_TRUNCATED],
      { "Zero length field", "kafka.zero_field_length", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.malformed", HFILL } },
    { &alias[KAFKA_BAD_STRING_LENGTH],
      { "Bad string length", "kafka.bad_string_length", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.bad_string_length", HFILL } },
    { &alias[KAFKA_BAD_BYTES_LENGTH],
      { "Bad bytes length", "kafka.bad_bytes_length", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.bad_bytes_length", HFILL } },
    { &alias[KAFKA_BAD_ARRAY_LENGTH],
      { "Bad array length", "kafka.bad_array_length", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.bad_array_length", HFILL } },
    { &alias[KAFKA_BAD_VARINT],
      { "Bad varint", "kafka.bad_varint", FT_NONE, BASE_NONE, NULL, 0, "Alias of kafka.expert.bad_varint", HFILL } },
    { &alias[KAFKA_TRAILING],
      { "Message does not end with its last field", "kafka.pdu_length_mismatch", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.trailing", HFILL } },
    { &alias[KAFKA_UNKNOWN_API],
      { "Unknown API key", "kafka.unknown_api_key", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.unknown_api", HFILL } },
    { &alias[KAFKA_UNKNOWN_VERSION],
      { "Unknown API version", "kafka.unsupported_api_version", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.unknown_version", HFILL } },
    { &alias[KAFKA_NO_REQUEST],
      { "Request missing", "kafka.request_missing", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.no_request", HFILL } },
    { &alias[KAFKA_FALLBACK],
      { "Assumed API version", "kafka.assumed_api_version", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.fallback", HFILL } },
    { &alias[KAFKA_BAD_BATCH_LENGTH],
      { "Bad message set length", "kafka.ei_kafka_bad_message_set_length", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.bad_batch_length", HFILL } },
    { &alias[KAFKA_UNKNOWN_MAGIC],
      { "Unknown message magic", "kafka.unknown_message_magic", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.unknown_magic", HFILL } },
    { &alias[KAFKA_BAD_RECORD_LENGTH],
      { "Bad record length", "kafka.bad_record_length", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.bad_record_length", HFILL } },
    { &alias[KAFKA_EMPTY_COMPRESSION],
      { "Zero decompression length", "kafka.ei_kafka_zero_decompression_length", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.empty_compression", HFILL } },
    { &alias[KAFKA_BAD_COMPRESSION],
      { "Bad decompression length", "kafka.ei_kafka_bad_decompression_length", FT_NONE, BASE_NONE, NULL, 0,
        "Alias of kafka.expert.bad_compression", HFILL } },
};

kafka_pref_bool kafka_has_judged_severities = true;

static int hf_message = -1;
static int hf_severity = -1;

static const value_string severities[] = {
    { PI_COMMENT, "Comment" }, { PI_CHAT, "Chat" }, { PI_NOTE, "Note" }, { PI_WARN, "Warning" }, { PI_ERROR, "Error" },
    { 0, NULL },
};

static hf_register_info message_field[] = {
    { &hf_message,
      { "Message", "kafka.expert_message", FT_STRING, BASE_NONE, NULL, 0,
        "Text of an expert info about Kafka, without those of TCP and others", HFILL } },
    { &hf_severity,
      { "Severity", "kafka.expert_severity", FT_UINT32, BASE_NONE, VALS(severities), 0,
        "Severity of an expert info about Kafka, without those of TCP and others", HFILL } },
};

void
kafka_register_expert(void)
{
    for (unsigned i = 0; i < KAFKA_EXPERTS; i++) {
        experts[i] = (expert_field)EI_INIT;
        alias[i] = -1;
    }
    expert_register_field_array(expert_register_protocol(proto_kafka_expert), expert_fields,
                                array_length(expert_fields));
    kafka_adopt_fields(proto_kafka_expert, alias_fields, array_length(alias_fields));
    kafka_adopt_fields(proto_kafka_expert, message_field, array_length(message_field));
}

static expert_field_info *
info_of(kafka_expert ei)
{
    static expert_field_info *infos[KAFKA_EXPERTS];

    for (unsigned i = 0; !infos[ei] && i < array_length(expert_fields); i++)
        if (expert_fields[i].ids == &experts[ei])
            infos[ei] = &expert_fields[i].eiinfo;
    return infos[ei];
}

void
kafka_add_expert_fields(proto_tree *tree, const expert_field_info *info, const char *text)
{
    if (kafka_wants_hidden(tree, hf_message))
        proto_item_set_hidden(proto_tree_add_string(tree, hf_message, NULL, 0, 0, text));
    if (tree && kafka_is_named(hf_severity))
        proto_item_set_hidden(proto_tree_add_uint(tree, hf_severity, NULL, 0, 0, (uint32_t)info->severity));
}

void
kafka_add_expert_message(proto_tree *tree, kafka_expert ei, const char *text)
{
    kafka_add_expert_fields(tree, info_of(ei), text);
}

/* Only Wireshark's table shows that the user has chosen a severity that equals the registered one. */
static bool
is_configured(const expert_field_info *info)
{
    static const uat_t *table;
    bool is_listed = info->severity != info->orig_severity;

    if (!table && KAFKA_USES_INTERNALS)
        table = uat_get_table_by_name("Expert Info Severity Level Configuration");
    for (unsigned i = 0; table && !is_listed && i < *table->nrows_p; i++) {
        char *name = uat_fld_tostr((char *)*table->user_ptr + i * table->record_size, &table->fields[0]);
        is_listed = g_strcmp0(name, info->name) == 0;
        g_free(name);
    }
    return is_listed;
}

int
kafka_override_severity(expert_field_info *info, int severity)
{
    int configured = info->severity;

    if (severity != 0 && severity != configured && !is_configured(info))
        info->severity = severity;
    return configured;
}

static void
add_alias(proto_tree *tree, tvbuff_t *tvb, uint32_t offset, kafka_expert ei)
{
    if (alias[ei] > 0 && kafka_wants_hidden(tree, alias[ei]))
        proto_item_set_hidden(proto_tree_add_item(tree, alias[ei], tvb, (int)offset, 0, ENC_NA));
}

void
kafka_add_filters_of(proto_tree *tree, tvbuff_t *tvb, uint32_t offset, kafka_expert ei)
{
    if (kafka_wants_hidden(tree, experts[ei].hf))
        proto_item_set_hidden(proto_tree_add_item(tree, experts[ei].hf, tvb, (int)offset, 0, ENC_NA));
    add_alias(tree, tvb, offset, ei);
}

void (*kafka_expert_listener)(kafka_expert ei, const struct expert_field_info *info, const char *text);

void
kafka_tell_expert_listener(kafka_expert ei, const char *text)
{
    if (kafka_expert_listener && info_of(ei))
        kafka_expert_listener(ei, info_of(ei), text);
}

struct expert_field *
kafka_expert_field(kafka_expert ei)
{
    return &experts[ei];
}

bool
kafka_expert_infos_are_tapped(void)
{
    static int tap;

    if (tap == 0)
        tap = find_tap_id("expert");
    return tap > 0 && have_tap_listener(tap);
}

bool
kafka_expert_infos_are_listed(void)
{
    return kafka_expert_listener || kafka_expert_infos_are_tapped();
}

bool
kafka_all_expert_infos_are_referenced(void)
{
    static int wireshark_expert, malformed;     /* Wireshark adds the latter for those of PI_MALFORMED */

    if (wireshark_expert == 0) {
        wireshark_expert = proto_get_id_by_filter_name("_ws.expert");
        malformed = proto_get_id_by_filter_name("_ws.malformed");
    }
    return proto_registrar_get_nth((unsigned)wireshark_expert)->ref_type != HF_REF_TYPE_NONE ||
           proto_registrar_get_nth((unsigned)malformed)->ref_type != HF_REF_TYPE_NONE;
}

bool
kafka_expert_infos_are_referenced(const proto_tree *tree)
{
    return kafka_fields_are_referenced(tree, proto_kafka_expert) || (tree && kafka_all_expert_infos_are_referenced());
}

bool
kafka_expert_infos_are_wanted(const proto_tree *tree)
{
    return kafka_expert_infos_are_listed() || (tree && kafka_expert_infos_are_referenced(tree));
}

bool
kafka_message_is_wanted(proto_tree *tree)
{
    const int protocols[] = { proto_kafka, proto_kafka_batches, proto_kafka_records, proto_kafka_values };

    for (unsigned i = 0; tree && i < array_length(protocols); i++)
        if (proto_field_is_referenced(tree, protocols[i]))
            return true;
    return tree && kafka_expert_infos_are_wanted(tree);
}

void
kafka_add_expert_info(proto_tree *tree, packet_info *pinfo, tvbuff_t *tvb, uint32_t offset, uint32_t length,
                      kafka_expert ei, const char *format, ...)
{
    char text[ITEM_LABEL_LENGTH];
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    proto_tree_add_expert_format(tree, pinfo, &experts[ei], tvb, (int)offset, (int)length, "%s", text);
    kafka_tell_expert_listener(ei, text);
    add_alias(tree, tvb, offset, ei);
    kafka_add_expert_message(tree, ei, text);
}

bool
kafka_is_marked(const proto_item *item, packet_info *pinfo)
{
    return (item && PTREE_DATA(item)->visible) || kafka_expert_infos_are_wanted(item) ||
           (pinfo->cinfo && col_get_writable(pinfo->cinfo, COL_EXPERT));
}

static void
mark(proto_item *item, packet_info *pinfo, kafka_expert ei, const char *text, const char *long_text)
{
    expert_add_info_format(pinfo, item, &experts[ei], "%s", long_text);
    if (ei != KAFKA_PARTIAL_BATCH)      /* normal at the end of a fetch: not worth a column */
        kafka_add_expert_message(item, ei, text);
    if (item && alias[ei] > 0 && kafka_wants_hidden(item, alias[ei]))
        proto_item_set_hidden(proto_tree_add_none_format(item, alias[ei], NULL, 0, 0, "%s", text));
}

void
kafka_mark_item(proto_item *item, packet_info *pinfo, kafka_expert ei, const char *format, ...)
{
    char text[ITEM_LABEL_LENGTH];
    va_list arguments;

    if (!kafka_is_marked(item, pinfo))
        return;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    kafka_tell_expert_listener(ei, text);
    mark(item, pinfo, ei, text, text);
}

void
kafka_mark_error(proto_item *item, packet_info *pinfo, kafka_expert ei, int severity, const char *name,
                 const char *description)
{
    const char *volatile text = name ? name : "Unknown error code";

    kafka_tell_expert_listener(ei, text); /* JSON is the same in one pass and in two */

    int configured = kafka_override_severity(info_of(ei), severity);
    TRY {
        mark(item, pinfo, ei, text, description ? description : text);
    }
    FINALLY {
        info_of(ei)->severity = configured;
    }
    ENDTRY;
}

void
kafka_add_loss(proto_tree *tree, packet_info *pinfo, tvbuff_t *tvb, uint32_t offset, const char *text)
{
    int configured = kafka_override_severity(info_of(KAFKA_TOO_MANY_ITEMS), PI_WARN);

    TRY {
        kafka_add_expert_info(tree, pinfo, tvb, offset, 0, KAFKA_TOO_MANY_ITEMS, "%s", text);
    }
    FINALLY {
        info_of(KAFKA_TOO_MANY_ITEMS)->severity = configured;
    }
    ENDTRY;
}
