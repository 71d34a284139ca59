/* qualified_names.c
 * Per-message filter names for fields that have a shared name
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "qualified_names.h"

#include "aliases.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/lazy_fields.h"

bool kafka_have_qualified_names;

static const kafka_message *const *all_messages;
static unsigned message_count;
static GSList *overlay_messages;

/* Maps a message to an array of hf_register_info, in the order of its qualified_names. */
static wmem_map_t *fields_by_message;

/*
 * Whether a visible tree also gets the items that are not marked as referenced. Any unknown name triggers the
 * registration, and the user of an Avro field should not find these items in JSON output. But where tshark does not
 * mark the fields of -e, leaving them out would produce empty columns.
 */
static bool adds_unreferenced = !KAFKA_MARKS_OUTPUT_FIELDS;

static const header_field_info *
shared_field(const kafka_message *message, const int *hf)
{
    const hf_register_info *field = message->fields;

    while (field->p_id != hf)
        field++;
    return &field->hfinfo;
}

static void
register_message(const kafka_message *message, const char *requested)
{
    hf_register_info *fields = wmem_alloc_array(wmem_epan_scope(), hf_register_info, message->qualified_count);
    int *ids = wmem_alloc_array(wmem_epan_scope(), int, message->qualified_count);

    for (unsigned i = 0; i < message->qualified_count; i++) {
        const kafka_qualified_name *name = &message->qualified_names[i];
        const header_field_info *shared = shared_field(message, name->hf);
        ids[i] = -1;
        fields[i] = (hf_register_info){
            &ids[i],
            { shared->name, name->filter, shared->type, shared->display, shared->strings, 0, shared->blurb, HFILL },
        };
        if (g_str_equal(name->filter, requested))
            adds_unreferenced = true;
    }
    proto_register_field_array(proto_kafka, fields, (int)message->qualified_count);
    wmem_map_insert(fields_by_message, message, fields);
}

static void
register_all(const char *requested)
{
    fields_by_message = wmem_map_new(wmem_epan_scope(), g_direct_hash, g_direct_equal);
    for (unsigned i = 0; i < message_count; i++)
        if (all_messages[i]->qualified_count > 0)
            register_message(all_messages[i], requested);
    for (const GSList *at = overlay_messages; at; at = at->next)
        register_message(at->data, requested);
    kafka_have_qualified_names = true;
}

void
kafka_add_qualified_names(const kafka_message *message)
{
    if (message->qualified_count > 0 && kafka_have_qualified_names)
        register_message(message, "");
    else if (message->qualified_count > 0)
        overlay_messages = g_slist_prepend(overlay_messages, (void *)message);
}

void
kafka_register_qualified_names(const kafka_message *const *messages, unsigned count)
{
    all_messages = messages;
    message_count = count;
    kafka_register_lazy_fields(register_all);
}

const header_field_info *
kafka_field_qualified_as(const kafka_message *message, const char *filter)
{
    for (unsigned i = 0; i < message->qualified_count; i++)
        if (strcmp(message->qualified_names[i].filter, filter) == 0)
            return shared_field(message, message->qualified_names[i].hf);
    return NULL;
}

static const hf_register_info *
fields_of(const kafka_message *message)
{
    return kafka_have_qualified_names ? (const hf_register_info *)wmem_map_lookup(fields_by_message, message) : NULL;
}

const header_field_info *
kafka_qualified_field(const kafka_message *message, const int *hf)
{
    const hf_register_info *fields = fields_of(message);

    for (unsigned i = 0; fields && i < message->qualified_count; i++)
        if (message->qualified_names[i].hf == hf)
            return &fields[i].hfinfo;
    return NULL;
}

/* Identical fields of different structs have the same ID (see kafka_adopt_fields), so the struct must match too. */
void
kafka_add_qualified_item(proto_tree *tree, const kafka_message *message, const kafka_struct *structure, tvbuff_t *tvb,
                         const kafka_value *value)
{
    const hf_register_info *fields = fields_of(message);

    for (unsigned i = 0; fields && i < message->qualified_count; i++) {
        const kafka_qualified_name *name = &message->qualified_names[i];
        if (*name->hf != value->hf || name->structure != structure)
            continue;
        if (adds_unreferenced || fields[i].hfinfo.ref_type != HF_REF_TYPE_NONE)
            kafka_alias(tree, *fields[i].p_id, tvb, value);
        return;
    }
}
