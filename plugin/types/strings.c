/* strings.c
 * What has a length before it: strings, bytes, records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "strings.h"

#include "fields.h"
#include "filter_names.h"
#include "item_facts.h"
#include "lengths.h"
#include "number_items.h"
#include "record_lengths.h"
#include "summary.h"
#include "text.h"

kafka_pref_bool kafka_has_string_lengths;

static proto_item *
show_string(kafka_reader *r, proto_tree *tree, int hf, uint32_t start, uint32_t prefix, int32_t length)
{
    int whole = (int)(r->offset - start);

    if (length <= 0) {
        proto_item *item = proto_tree_add_string(tree, kafka_counted_field(hf), r->tvb, (int)start, whole, "");
        kafka_restore_field(item, hf);
        if (is_visible(tree))
            kafka_set_named_label(item, kafka_name_of(hf), "", length < 0 ? "null" : "\"\"");
        return item;
    }
    return kafka_add_string(tree, hf, r->tvb, start, (uint32_t)whole,
                            kafka_string_of(r, &(kafka_value){ .offset = start + prefix, .length = length }));
}

static proto_item *
show_bytes(kafka_reader *r, proto_tree *tree, int hf, uint32_t start, uint32_t prefix, int32_t length)
{
    int whole = (int)(r->offset - start);
    const uint8_t *content = length > 0 ? kafka_bytes_at(r, start + prefix, length) : NULL;
    proto_item *item = proto_tree_add_bytes_with_length(tree, kafka_counted_field(hf), r->tvb, (int)start, whole,
                                                        content, MAX(length, 0));

    kafka_restore_field(item, hf);
    if (length <= 0 && is_visible(tree))
        kafka_set_named_label(item, kafka_name_of(hf), "", length < 0 ? "null" : "(empty)");
    else
        kafka_shorten_bytes(item, r, content, (size_t)MAX(length, 0));
    return item;
}

typedef proto_item *(*show_content)(kafka_reader *r, proto_tree *tree, int hf, uint32_t start, uint32_t prefix,
                                    int32_t length);

/* Passes over a field that nobody is told of. If false, it has to be read. */
static inline __attribute__((always_inline)) bool
pass_over(kafka_reader *r, const proto_tree *tree, kafka_role role, length_kind kind)
{
    int32_t length;
    uint32_t prefix;

    if (!kafka_is_unheard(r, tree, role) || !peek_short_length(r, kind, &length, &prefix) ||
        !kafka_holds(r, prefix + (uint32_t)length))
        return false;
    r->offset += prefix + (uint32_t)length;
    return true;
}

/* `prefix` is 0 if the length is in front of the item, which then covers only the content. */
static G_GNUC_NO_INLINE void
show_encoding(kafka_reader *r, proto_item *item, bool nullable, length_kind kind, uint32_t start, uint32_t prefix,
              int32_t length)
{
    if (prefix > 0 && kafka_shows_string_lengths())
        kafka_show_string_length(r, proto_item_add_subtree(item, ett_kafka_string), kind, start, prefix, length);
    if (kafka_current_wire_view)
        kafka_set_wire_type(item, (kafka_wire_type){ .form = KAFKA_WIRE_STRING, .length = length,
                                                     .has_prefix = prefix > 0, .is_nullable = nullable, .kind = kind });
}

/* Not inlined: most fields are passed over, and need none of its stack frame. */
static G_GNUC_NO_INLINE void
content(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, bool nullable, length_kind kind,
        kafka_expert failure, show_content show)
{
    uint32_t start = r->offset, prefix;
    int32_t length;

    if (!kafka_peek_length(r, tree, hf, kind, failure, &length, &prefix))
        return;
    take(r, prefix + (uint32_t)MAX(length, 0));

    proto_item *item = tree;
    if (tree) {
        r->sized_content = start + prefix;
        if (kafka_is_record_part(role) && length != NULL_LENGTH) {
            kafka_show_part_length(r, tree, role, kind, start, prefix, length);
            start += prefix;
            prefix = 0;
        }

        int shown = kafka_name_here(r, hf, role, length <= 0);
        if (role == KAFKA_RECORD_HEADER_KEY || role == KAFKA_RECORD_HEADER_VALUE
                ? kafka_wants_item(tree, shown, KAFKA_OMITS_HEADER_FIELDS) : kafka_is_referenced(tree, shown))
            item = show(r, tree, shown, start, prefix, length);
        kafka_restore_label(item, shown, hf);
        if (length <= 0 && item != tree)
            kafka_note_form(item, length < 0 ? KAFKA_IS_NULL : KAFKA_IS_EMPTY);
        if (G_UNLIKELY(kafka_has_string_lengths || kafka_current_wire_view))
            show_encoding(r, item, nullable, kind, start, prefix, length);
    }
    if (G_UNLIKELY(length == NULL_LENGTH))
        kafka_check_null(r, item, hf, nullable);
    kafka_field_read(r, tree, role, &(kafka_value){ start + prefix, length, 0, item, hf });
}

/* Reports a field that gets neither an item nor a place in a summary. If false, content() has to read it. */
static inline __attribute__((always_inline)) bool
take_unseen(kafka_reader *r, const proto_tree *tree, int hf, kafka_role role, length_kind kind)
{
    int32_t length;
    uint32_t prefix;

    if (tree || r->summary || r->json || !peek_short_length(r, kind, &length, &prefix) ||
        !kafka_holds(r, prefix + (uint32_t)length))
        return false;

    uint32_t start = r->offset + prefix;
    r->offset = start + (uint32_t)length;
    kafka_field_read(r, NULL, role, &(kafka_value){ start, length, 0, NULL, hf });
    return true;
}

/* With a constant `kind`, most of this disappears, which the compiler's estimate of its size does not see. */
static inline __attribute__((always_inline)) void
string(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, bool nullable, length_kind kind)
{
    if (!pass_over(r, tree, role, kind) && !take_unseen(r, tree, hf, role, kind))
        content(r, tree, hf, role, nullable, kind, KAFKA_BAD_STRING_LENGTH, show_string);
}

static inline __attribute__((always_inline)) void
bytes(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, bool nullable, length_kind kind)
{
    if (!pass_over(r, tree, role, kind) && !take_unseen(r, tree, hf, role, kind))
        content(r, tree, hf, role, nullable, kind, KAFKA_BAD_BYTES_LENGTH, show_bytes);
}

void
kafka_string(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (r->flexible)
        string(r, tree, hf, role, false, LENGTH_COMPACT);
    else
        string(r, tree, hf, role, false, LENGTH_INT16);
}

void
kafka_nullable_string(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (r->flexible)
        string(r, tree, hf, role, true, LENGTH_COMPACT);
    else
        string(r, tree, hf, role, true, LENGTH_INT16);
}

void
kafka_bytes(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    bytes(r, tree, hf, role, false, usual_length(r));
}

void
kafka_nullable_bytes(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    bytes(r, tree, hf, role, true, usual_length(r));
}

void
kafka_string_int16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    string(r, tree, hf, role, false, LENGTH_INT16);
}

void
kafka_nullable_string_int16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    string(r, tree, hf, role, true, LENGTH_INT16);
}

void
kafka_string_int32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    string(r, tree, hf, role, false, LENGTH_INT32);
}

void
kafka_nullable_string_int32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    string(r, tree, hf, role, true, LENGTH_INT32);
}

void
kafka_string_varint(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    string(r, tree, hf, role, false, LENGTH_VARINT);
}

void
kafka_nullable_string_varint(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    string(r, tree, hf, role, true, LENGTH_VARINT);
}

void
kafka_bytes_int16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    bytes(r, tree, hf, role, false, LENGTH_INT16);
}

void
kafka_nullable_bytes_int16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    bytes(r, tree, hf, role, true, LENGTH_INT16);
}

void
kafka_bytes_int32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    bytes(r, tree, hf, role, false, LENGTH_INT32);
}

void
kafka_nullable_bytes_int32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    bytes(r, tree, hf, role, true, LENGTH_INT32);
}

void
kafka_bytes_varint(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    bytes(r, tree, hf, role, false, LENGTH_VARINT);
}

void
kafka_nullable_bytes_varint(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    bytes(r, tree, hf, role, true, LENGTH_VARINT);
}

void
kafka_bytes_rest(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    uint32_t start = r->offset, length = left(r);

    if (r->failure != KAFKA_FINE)
        return;
    take(r, length);

    proto_item *item = proto_field_is_referenced(tree, hf) ? show_bytes(r, tree, hf, start, 0, (int32_t)length) : tree;
    kafka_field_read(r, tree, role, &(kafka_value){ start, (int32_t)length, 0, item, hf });
}
