/* reader.c
 * The reader itself: where it stands, what it fails with, whom it tells; whole messages
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "reader.h"

#include "aliases.h"
#include "fields.h"
#include "item_facts.h"
#include "item_label.h"
#include "line.h"
#include "references.h"
#include "value_labels.h"
#include "wire_view.h"

static uint32_t all_roles[KAFKA_ROLE_COUNT];    /* the listeners of kafka_tell_roles() */

void
kafka_tell_roles(kafka_reader *r, kafka_role_callback on_role, void *context)
{
    for (unsigned role = KAFKA_NO_ROLE; !all_roles[KAFKA_ROLE_COUNT - 1]; role++)
        all_roles[role] = (role != KAFKA_NO_ROLE) | KAFKA_FOR_JSON;
    r->on_role = on_role;
    r->context = context;
    r->listeners = all_roles;
    r->listening = on_role ? 1 : 0;
}

void
kafka_set_buffer(kafka_reader *r, tvbuff_t *tvb)
{
    r->tvb = tvb;
    r->captured = tvb_captured_length(tvb);
    r->data = r->captured > 0 ? tvb_get_ptr(tvb, 0, (int)r->captured) : NULL;
}

void
kafka_reader_init(kafka_reader *r, tvbuff_t *tvb, packet_info *pinfo)
{
    memset(r, 0, sizeof *r);
    kafka_set_buffer(r, tvb);
    r->pinfo = pinfo;
    r->end = tvb_reported_length(tvb);
    r->listeners = all_roles;
}

kafka_reader
kafka_trial_reader(const kafka_reader *r, kafka_role_callback on_role, void *context)
{
    kafka_reader trial = { .tvb = r->tvb, .pinfo = r->pinfo, .data = r->data, .captured = r->captured,
                           .offset = r->offset, .end = MAX(MIN(r->end, r->captured), r->offset), .version = r->version,
                           .flexible = r->flexible, .quiet = true, .message = r->message, .program = r->program };

    kafka_tell_roles(&trial, on_role, context);
    return trial;
}

const char *
kafka_name_of(int hf)
{
    return proto_registrar_get_nth((unsigned)hf)->name;
}

bool
kafka_fail(kafka_reader *r, kafka_expert failure)
{
    if (r->failure != KAFKA_FINE)
        return false;
    r->failure = failure;
    r->failure_offset = r->offset;
    r->end = r->offset;
    return true;
}

void
kafka_report_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    bool has_no_offset = r->is_produced && (role == KAFKA_BATCH_BASE_OFFSET || role == KAFKA_MESSAGE_OFFSET);

    if (tree && kafka_role_aliases[role] && !r->is_stored && !has_no_offset)
        kafka_role_alias(tree, role, r->tvb, value);
    if (kafka_is_heard(r, role))
        r->on_role(r, tree, role, value);
}

void
kafka_check_null(kafka_reader *r, proto_item *item, int hf, bool nullable)
{
    if (nullable && is_visible(item))
        kafka_explain_null(item, hf);
    if (!nullable) {
        kafka_note_flaw(r, (kafka_flaw){ KAFKA_FORBIDDEN_NULL, hf, r->offset - 1, 0 });
        COMPLAIN(r, item, KAFKA_BAD_NULL, "%s must not be null in this version",
                 kafka_name_of(hf));
    }
}

open_item
kafka_open_struct(kafka_reader *r, proto_tree *tree, int hf, int ett)
{
    open_item open = { .start = r->offset, .tree = tree };

    if (tree) {
        open.item = proto_tree_add_item(tree, hf, r->tvb, (int)r->offset, 0, ENC_NA);
        open.tree = proto_item_add_subtree(open.item, ett);
    }
    return open;
}

void
kafka_close_item(const kafka_reader *r, const open_item *open)
{
    if (open->item)
        proto_item_set_len(open->item, (int)(r->offset - open->start));
}

void
kafka_read_message(kafka_reader *r, proto_tree *tree, const kafka_message *message, int16_t version)
{
    message = kafka_in_version(message, version);
    r->message_offset = r->offset;
    r->version = version;
    r->flexible = kafka_is_flexible(message, version);
    if (r->failure != KAFKA_FINE)
        return;

    tree = kafka_tree_for(r->references, tree, message, 0, message->field_count);
    if (!tree) {
        kafka_read_fields(r, NULL, message);
        return;
    }

    open_item open = { .tree = tree };
    if (kafka_is_referenced(tree, *message->hf))
        open = kafka_open_struct(r, tree, *message->hf, *message->ett);
    if (is_visible(tree)) {
        kafka_line label;
        kafka_begin_line(&label, kafka_name_of(*message->hf));
        kafka_append_number(&label, " v", version);
        kafka_set_label(open.item, kafka_line_text(&label));
        kafka_note_version(open.item, version);
        if (G_UNLIKELY(kafka_current_wire_view))
            kafka_set_wire_type(open.item, (kafka_wire_type){ .form = KAFKA_WIRE_MESSAGE });
    }
    if (G_UNLIKELY(message->file))
        proto_item_set_generated(
            proto_tree_add_string(open.tree, hf_kafka_schema_file, r->tvb, (int)r->offset, 0, message->file));
    kafka_read_fields(r, open.tree, message);
    kafka_close_item(r, &open);
}

bool
kafka_fits(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, const kafka_message *message, int16_t version)
{
    kafka_reader r;

    kafka_reader_init(&r, tvb, pinfo);
    if (r.captured < r.end || offset > r.end)
        return false;
    r.quiet = true;
    r.offset = offset;
    kafka_read_message(&r, NULL, message, version);
    return r.failure == KAFKA_FINE && r.offset == r.end;
}

void
kafka_show_undecoded(const kafka_reader *r, proto_tree *tree, uint32_t offset, uint32_t end)
{
    if (offset < end)
        proto_tree_add_item(tree, hf_kafka_undecoded, r->tvb, (int)offset, (int)(end - offset), ENC_NA);
}

void
kafka_show_remaining(const kafka_reader *r, proto_tree *tree)
{
    uint32_t end = tvb_reported_length(r->tvb);

    if (r->failure != KAFKA_FINE) {
        kafka_show_undecoded(r, tree, r->failure_offset, end);
    } else if (r->offset < end) {
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_TRAILING,
                              "Trailing data after the last field (length %u)", end - r->offset);
        kafka_show_undecoded(r, tree, r->offset, end);
    }
}
