/* packed.c
 * All records of a batch as one item, for -z kafka,items
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "packed.h"

#include <epan/prefs.h>
#include <wsutil/to_str.h>

#include "compression/budget.h"
#include "embedded/internal_topics.h"
#include "messages.h"
#include "types/compact_tree.h"
#include "types/item_facts.h"
#include "types/lengths.h"
#include "values/registry.h"

#define MAX_HEADER_KEY 100       /* bytes; the label of a longer one may be cut */
#define MAX_PART       (1 << 20) /* bytes of a key or value */
#define MAX_RECORDS    (4 << 20) /* bytes of all records, which a reader of the item holds at once */

typedef struct {
    GString *text;
    int32_t record_index;
    bool is_plain;
} packing;

static void
append_part(packing *state, kafka_reader *r, const kafka_value *part)
{
    size_t start = state->text->len;

    if (part->length > MAX_PART)
        state->is_plain = false;
    if (part->length < 0) {
        g_string_append_c(state->text, '-');
    } else if (part->length > 0 && state->is_plain) {
        g_string_set_size(state->text, start + 2 * (size_t)part->length);
        bytes_to_hexstr(state->text->str + start, kafka_bytes_at(r, part->offset, part->length), (size_t)part->length);
    }
    g_string_append_c(state->text, ',');
}

/* Does the label of a header's key show it without any change? */
static bool
is_plain_name(kafka_reader *r, const kafka_value *key)
{
    if (key->length <= 0 || key->length > MAX_HEADER_KEY)
        return false;

    const uint8_t *bytes = kafka_bytes_at(r, key->offset, key->length);
    for (int32_t i = 0; i < key->length; i++)
        if (!g_ascii_isalnum(bytes[i]) && bytes[i] != '.' && bytes[i] != '-' && bytes[i] != '_')
            return false;
    return true;
}

static void
handle_role(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    packing *state = r->context;

    switch (role) {
    case KAFKA_RECORD_ATTRIBUTES:
        if (value->number != 0)
            state->is_plain = false;
        break;
    case KAFKA_RECORD_OFFSET_DELTA:
        if (value->number != state->record_index)
            state->is_plain = false;
        break;
    case KAFKA_RECORD_KEY:
    case KAFKA_RECORD_VALUE:
        if (kafka_may_have_content(r, value, role == KAFKA_RECORD_KEY))
            state->is_plain = false;
        append_part(state, r, value);
        break;
    case KAFKA_RECORD_HEADER_KEY:
        if (!is_plain_name(r, value))
            state->is_plain = false;
        append_part(state, r, value);
        break;
    case KAFKA_RECORD_HEADER_VALUE:
        append_part(state, r, value);
        break;
    default:
        break;
    }
}

static bool
pack_record(packing *state, kafka_reader *r)
{
    uint32_t end = r->end, raw, prefix;

    if (!peek_uvarint(r, NULL, *kafka_batch_record.hf, &raw, &prefix) || (uint32_t)zigzag(raw) > left(r) - prefix)
        return false;
    r->end = r->offset + prefix + (uint32_t)zigzag(raw);
    g_string_append_c(state->text, ';');
    kafka_read_fields(r, NULL, &kafka_batch_record);
    if (r->failure != KAFKA_FINE || left(r) != 0 || r->checks.flaw.kind)
        state->is_plain = false;
    r->end = end;
    return state->is_plain;
}

bool
kafka_pack_records(const kafka_reader *r, proto_tree *tree, int32_t count)
{
    kafka_budget *budget = kafka_budget_of(r->pinfo);

    if (count <= 0 || (unsigned)count > budget->records)
        return false;
    if (r->captured < r->end || r->checks.flaw.kind)
        return false;
    if (left(r) > MAX_RECORDS || g_strcmp0(r->topic, KAFKA_SCHEMAS_TOPIC) == 0)
        return false;
    if (kafka_has_compact_tree || kafka_has_wire_tree || kafka_has_string_lengths || prefs.display_hidden_proto_items)
        return false; /* these change the items of a record */

    packing state = { .text = g_string_new(NULL), .is_plain = true };
    kafka_reader trial = kafka_reader_inside(r, r->tvb, r->offset, r->end, handle_role, &state);
    trial.quiet = true;
    while (state.record_index < count && pack_record(&state, &trial))
        state.record_index++;

    bool is_packed = state.record_index == count && left(&trial) == 0;
    if (is_packed) {
        proto_item *item;
        proto_tree_add_subtree(tree, r->tvb, (int)r->offset, (int)left(r), *kafka_batch_record.ett, &item,
                               "Packed records");
        kafka_note_name(item, "packed");
        kafka_note_text(item, state.text->str);
        budget->records -= (unsigned)count;
    }
    g_string_free(state.text, true);
    return is_packed;
}
