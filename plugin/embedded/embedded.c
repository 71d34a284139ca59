/* embedded.c
 * Structures in byte fields
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "embedded.h"

#include "conversation/newer_versions.h"
#include "types/numbers.h"
#include "types/reader.h"
#include "types/strings.h"
#include "types/summary.h"
#include "types/wire_view.h"
#include "wireshark/builtin.h"
#include "wireshark/registrar.h"

#define VERSION_LENGTH 2 /* length of the version in front of a structure */

int hf_kafka_content_version = -1;
static int hf_rest = -1;
static int hf_length = -1;

static int ett_payload = -1;

static hf_register_info payload_fields[] = {
    { &hf_kafka_content_version,
      { "version", "kafka.content.version", FT_INT16, BASE_DEC, NULL, 0,
        "Schema version of the data that follows", HFILL } },
    { &hf_rest,
      { "rest", "kafka.content.rest", FT_BYTES, BASE_NONE, NULL, 0,
        "Data after the last known field", HFILL } },
    { &hf_length,
      { "length", "kafka.content.length", FT_INT32, BASE_DEC, NULL, 0,
        "Length of the data that follows, in bytes", HFILL } },
};

static int *const payload_trees[] = { &ett_payload };

void
kafka_register_embedded(void)
{
    kafka_adopt_fields(proto_kafka_records, payload_fields, array_length(payload_fields));
    kafka_share_field(proto_kafka_values, hf_length); /* a value that a schema decodes has one */
    proto_register_subtree_array(payload_trees, array_length(payload_trees));
}

void
kafka_embedded_begin(kafka_embedded *p, const kafka_reader *r, proto_tree *tree, const kafka_value *value)
{
    *p = (kafka_embedded){ .reader = *r, .item = value->item, .tree = tree, .value = value };
    p->reader.offset = value->offset;
    p->reader.end = value->offset + (uint32_t)value->length;
    p->reader.summary = NULL;
    p->reader.references = NULL;
    kafka_tell_roles(&p->reader, NULL, NULL);
    p->reader.callback_adds = KAFKA_NO_ROLE;
}

bool
kafka_embedded_open(kafka_embedded *p, const kafka_reader *r, proto_tree *tree, const kafka_value *value)
{
    if (value->length <= 0)
        return false;
    kafka_embedded_begin(p, r, tree, value);
    return true;
}

bool
kafka_embedded_try(const kafka_embedded *p, uint32_t skipped, const kafka_message *message, int16_t version,
                   uint32_t *left_over, kafka_expert *failure)
{
    kafka_reader r = p->reader;

    r.quiet = true;
    kafka_tell_roles(&r, NULL, NULL);
    r.offset += MIN(skipped, left(&r));
    kafka_read_message(&r, NULL, message, version);
    *failure = r.failure;
    *left_over = left(&r);
    return r.failure == KAFKA_FINE;
}

int16_t
kafka_embedded_version(const kafka_embedded *p, uint32_t skipped, const kafka_message *message, int16_t version)
{
    int16_t layout = kafka_version_to_read(message, version);
    uint32_t left_over;
    kafka_expert failure;

    if (layout < 0 || !kafka_embedded_try(p, skipped, message, layout, &left_over, &failure) || left_over > 0)
        return -1;
    return layout;
}

bool
kafka_embedded_fits(const kafka_embedded *p, const kafka_message *message, int16_t version)
{
    return kafka_embedded_version(p, 0, message, version) == version;
}

void
kafka_embedded_add_subtree(kafka_embedded *p)
{
    if (!p->item)
        return;
    p->tree = proto_item_add_subtree(p->item, ett_payload);
    if (p->reader.sized_content != p->value->offset || !proto_field_is_referenced(p->tree, hf_length))
        return;

    /* The item of a record's key or value does not cover the length. In an invisible tree, no position is seen. */
    uint32_t prefix = is_visible(p->tree) ? (uint32_t)(PITEM_FINFO(p->item)->length - p->value->length) : 0;
    proto_item *length = proto_tree_add_int(p->tree, hf_length, p->reader.tvb, (int)(p->value->offset - prefix),
                                            (int)prefix, p->value->length);
    if (prefix == 0 || kafka_shows_string_lengths()) /* another item has it as it is on the wire */
        proto_item_set_hidden(length);
}

/* "Assignment: 1 partition (orders-0), ConsumerProtocolAssignment v3" */
void
kafka_embedded_describe(kafka_embedded *p, const char *facts)
{
    kafka_line label;

    if (!p->message)
        return;
    p->facts = wmem_strdup(p->reader.pinfo->pool, facts);
    kafka_begin_line(&label, facts);
    kafka_append(&label, *facts ? ", " : "");
    kafka_append(&label, p->message->name);
    kafka_append_number(&label, " v", p->reader.version);
    kafka_set_named_label(p->item, kafka_name_of(p->value->hf), "", kafka_line_text(&label));
}

static void
read_and_describe(kafka_embedded *p, const kafka_message *message, int16_t version)
{
    kafka_summary summary;

    kafka_begin_summary(&summary, false);
    summary.is_of_content = true;
    p->reader.summary = &summary;
    kafka_read_message(&p->reader, p->tree, message, version);
    p->reader.summary = NULL;
    p->message = message;
    kafka_embedded_describe(p, kafka_summary_text(&summary));
}

void
kafka_embedded_show(kafka_embedded *p, const kafka_message *message, int16_t version)
{
    kafka_reader *r = &p->reader;
    bool has_label = p->item && is_visible(p->tree);

    r->is_embedded = true;
    if (has_label && kafka_current_wire_view) { /* The row has the bytes instead of a description. */
        proto_item_append_text(p->item, ", %s v%d", message->name, version);
        kafka_keep_wire_row(p->item);
    }
    if (has_label && !kafka_builds_wire_tree())
        read_and_describe(p, message, version);
    else
        kafka_read_message(r, p->tree, message, version);

    uint32_t start = r->failure == KAFKA_FINE ? r->offset : r->failure_offset;
    uint32_t end = p->value->offset + (uint32_t)p->value->length;
    if (p->tree && start < end)
        proto_tree_add_item(p->tree, hf_rest, r->tvb, (int)start, (int)(end - start), ENC_NA);
}

void
kafka_embedded_unknown(const kafka_embedded *p, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    kafka_mark_item(p->item, p->reader.pinfo, KAFKA_UNKNOWN_CONTENT, "%s",
                    wmem_strdup_vprintf(p->reader.pinfo->pool, format, arguments));
    va_end(arguments);
}

/* Can all fields be read but for nulls, and for a byte field that is missing at the end, as pykafka's user data? */
static bool
is_readable(const kafka_embedded *p, const kafka_message *message, int16_t version)
{
    kafka_reader r = p->reader;

    r.quiet = r.checks.is_tolerant = true;
    kafka_tell_roles(&r, NULL, NULL);
    r.offset += VERSION_LENGTH;
    kafka_read_message(&r, NULL, message, version);
    return r.failure == KAFKA_FINE || (r.failure_offset == p->reader.end && r.checks.failure_hf > 0 &&
                                       proto_registrar_get_nth((unsigned)r.checks.failure_hf)->type == FT_BYTES);
}

/*
 * The version in which to read data that claims to have `version`; negative if none fits. Some clients
 * (confluent-kafka-dotnet, sarama) sent a newer version number than the fields they wrote, so an older version that
 * fits exactly is preferred to a newer one that does not.
 */
static int16_t
layout_of(const kafka_embedded *p, const kafka_message *message, int16_t version, kafka_certainty certainty)
{
    uint32_t left_over;
    kafka_expert failure;

    if (certainty == KAFKA_GUESSED && !kafka_has_version(message, version))
        return -1;
    if (certainty != KAFKA_LENIENT)
        return kafka_embedded_version(p, VERSION_LENGTH, message, version);
    if (version < message->versions.first)
        return -1;

    int16_t newest = MIN(version, message->versions.last);
    for (int16_t layout = newest; layout >= message->versions.first; layout--)
        if (kafka_embedded_try(p, VERSION_LENGTH, message, layout, &left_over, &failure) && left_over == 0)
            return layout;
    return is_readable(p, message, newest) ? newest : -1; /* the reader adds the expert infos */
}

/* Returns NULL unless `layout` is older than the version, as far as that is known. */
static const char *
describe_older_layout(const kafka_embedded *p, const kafka_message *message, int16_t version, int16_t layout)
{
    if (layout < 0 || layout >= MIN(version, message->versions.last))
        return NULL;
    return wmem_strdup_printf(p->reader.pinfo->pool, "%s v%d has only the fields of v%d", message->name,
                              version, layout);
}

const char *
kafka_embedded_missing_fields(const kafka_embedded *p, const kafka_message *message)
{
    if (!kafka_holds(&p->reader, left(&p->reader)) || left(&p->reader) < VERSION_LENGTH)
        return NULL;
    message = kafka_current_message(message);

    int16_t version = tvb_get_ntohis(p->reader.tvb, (int)p->reader.offset);
    return describe_older_layout(p, message, version, layout_of(p, message, version, KAFKA_LENIENT));
}

bool
kafka_embedded_show_versioned(kafka_embedded *p, const kafka_message *message, kafka_certainty certainty)
{
    kafka_reader *r = &p->reader;

    message = kafka_current_message(message);
    if (left(r) < VERSION_LENGTH) {
        if (certainty != KAFKA_GUESSED)
            kafka_embedded_unknown(p, "Too short for %s", message->name);
        return false;
    }

    int16_t version = tvb_get_ntohis(r->tvb, (int)r->offset);
    int16_t layout = layout_of(p, message, version, certainty);
    if (layout < 0) {
        if (certainty != KAFKA_GUESSED)
            kafka_embedded_unknown(p, "Does not decode as %s v%d", message->name, version);
        return false;
    }

    const char *older_layout = describe_older_layout(p, message, version, layout);
    if (older_layout)
        kafka_mark_item(p->item, r->pinfo, KAFKA_OLDER_LAYOUT, "%s, so Kafka's Java classes cannot read it",
                        older_layout);
    kafka_embedded_add_subtree(p);
    kafka_int16(r, p->tree, hf_kafka_content_version, KAFKA_NO_ROLE);
    if (certainty == KAFKA_CERTAIN && layout != version)
        kafka_show_assumed_version(r, p->tree, message->name, version, layout);
    kafka_embedded_show(p, message, layout);
    return true;
}
