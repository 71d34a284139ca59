/* numbers.c
 * Numbers, booleans and UUIDs
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "numbers.h"

#include "filter_names.h"
#include "lengths.h"
#include "number_items.h"
#include "summary.h"
#include "value_labels.h"
#include "wire_view.h"

static inline bool
is_shown(proto_tree *tree, int hf)
{
    return kafka_wants_detail(tree, hf);
}

/* Takes a number without a tree. */
static inline void
take_number(kafka_reader *r, int hf, kafka_role role, uint32_t length, int64_t number)
{
    uint32_t start = r->offset;

    r->offset += length;
    kafka_field_read(r, NULL, role, &(kafka_value){ start, (int32_t)length, number, NULL, hf });
}

/* Gives the new item of an integer its label. It was added as `shown`, in place of its own field `hf`. */
static inline void
label_integer(proto_item *item, int shown, int hf, int64_t number)
{
    kafka_restore_field(item, shown);
    if (is_visible(item) && !kafka_explain_integer(item, hf, number))
        kafka_restore_label(kafka_with_label(item, number), shown, hf);
}

/* Shows and takes a signed integer of `length` bytes that were checked. */
static inline void
signed_integer(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, uint32_t length, int32_t number)
{
    if (!tree) {
        take_number(r, hf, role, length, number);
        return;
    }

    uint32_t start = r->offset;
    int shown = kafka_name_here(r, hf, role, false);
    bool shows = is_shown(tree, shown) && (role == KAFKA_NO_ROLE || role != r->callback_adds);
    proto_item *item = tree;
    if (shows) {
        item = proto_tree_add_int(tree, kafka_counted_field(shown), r->tvb, (int)start, (int)length, number);
        label_integer(item, shown, hf, number);
    }

    r->offset += length;
    kafka_field_read(r, tree, role, &(kafka_value){ start, (int32_t)length, number, item, hf });
}

static inline void
unsigned_integer(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, uint32_t length, uint32_t number)
{
    uint32_t start = r->offset;

    bool shows = is_shown(tree, hf) && (role == KAFKA_NO_ROLE || role != r->callback_adds);
    proto_item *item = tree;
    if (shows) {
        item = proto_tree_add_uint(tree, kafka_counted_field(hf), r->tvb, (int)start, (int)length, number);
        label_integer(item, hf, hf, number);
    }

    r->offset += length;
    kafka_field_read(r, tree, role, &(kafka_value){ start, (int32_t)length, number, item, hf });
}

static inline void
long_integer(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, uint32_t length, int64_t number)
{
    if (!tree) {
        take_number(r, hf, role, length, number);
        return;
    }

    uint32_t start = r->offset;
    int shown = kafka_name_here(r, hf, role, false);
    proto_item *item = tree;
    if (is_shown(tree, shown)) {
        item = proto_tree_add_int64(tree, kafka_counted_field(shown), r->tvb, (int)start, (int)length, number);
        label_integer(item, shown, hf, number);
    }

    r->offset += length;
    kafka_field_read(r, tree, role, &(kafka_value){ start, (int32_t)length, number, item, hf });
}

void
kafka_bool(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (kafka_pass_over(r, tree, role, 1) || !has_bytes(r, tree, hf, 1))
        return;

    bool value = *kafka_next_bytes(r, 1) != 0;
    uint32_t start = r->offset++;
    proto_item *item = tree;
    if (is_shown(tree, hf)) {
        item = proto_tree_add_boolean(tree, kafka_counted_field(hf), r->tvb, (int)start, 1, value);
        kafka_restore_field(item, hf);
    }
    kafka_field_read(r, tree, role, &(kafka_value){ start, 1, value, item, hf });
}

void
kafka_int8(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (!kafka_pass_over(r, tree, role, 1) && has_bytes(r, tree, hf, 1))
        signed_integer(r, tree, hf, role, 1, (int8_t)*kafka_next_bytes(r, 1));
}

/* Not inlined, so that a field without a tree does not pay for its stack frame. */
static G_GNUC_NO_INLINE void
checked_integer(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, uint32_t length)
{
    if (!has_bytes(r, tree, hf, length))
        return;

    const uint8_t *bytes = kafka_next_bytes(r, length);
    signed_integer(r, tree, hf, role, length, length == 2 ? (int16_t)pntoh16(bytes) : (int32_t)pntoh32(bytes));
}

void
kafka_read_int16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (!tree && !r->summary && kafka_holds(r, 2))
        take_number(r, hf, role, 2, (int16_t)pntoh16(r->data + r->offset));
    else
        checked_integer(r, tree, hf, role, 2);
}

void
kafka_uint16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (has_bytes(r, tree, hf, 2))
        unsigned_integer(r, tree, hf, role, 2, pntoh16(kafka_next_bytes(r, 2)));
}

void
kafka_read_int32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (!tree && !r->summary && kafka_holds(r, 4))
        take_number(r, hf, role, 4, (int32_t)pntoh32(r->data + r->offset));
    else
        checked_integer(r, tree, hf, role, 4);
}

void
kafka_uint32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (has_bytes(r, tree, hf, 4))
        unsigned_integer(r, tree, hf, role, 4, pntoh32(kafka_next_bytes(r, 4)));
}

void
kafka_read_int64(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (!tree && !r->summary && kafka_holds(r, 8))
        take_number(r, hf, role, 8, (int64_t)pntoh64(r->data + r->offset));
    else if (has_bytes(r, tree, hf, 8))
        long_integer(r, tree, hf, role, 8, (int64_t)pntoh64(kafka_next_bytes(r, 8)));
}

void
kafka_float64(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (!has_bytes(r, tree, hf, 8))
        return;

    uint32_t start = r->offset;
    r->offset += 8;
    proto_item *item = kafka_add_item(tree, hf, r->tvb, start, 8);
    if (is_visible(tree))
        kafka_explain_double(item, hf, tvb_get_ntohieee_double(r->tvb, (int)start));
    kafka_field_read(r, tree, role, &(kafka_value){ start, 8, 0, item, hf });
}

void
kafka_uuid(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    if (kafka_pass_over(r, tree, role, 16) || !has_bytes(r, tree, hf, 16))
        return;
    if (!tree) {
        kafka_next_bytes(r, 16);        /* throws if the capture lacks them */
        take_number(r, hf, role, 16, 0);
        return;
    }

    uint32_t start = r->offset;
    r->offset += 16;
    int shown = kafka_name_here(r, hf, role, false);
    proto_item *item = is_shown(tree, shown) ? kafka_add_item(tree, shown, r->tvb, start, 16) : tree;
    kafka_restore_label(item, shown, hf);
    if (is_visible(tree))
        kafka_explain_uuid(item, hf, kafka_bytes_at(r, start, 16));
    kafka_field_read(r, tree, role, &(kafka_value){ start, 16, 0, item, hf });
}

/* `before` was the last item of the tree before the number was added. */
static inline void
name_varint(const proto_tree *tree, const proto_item *before, const char *type)
{
    if (G_UNLIKELY(kafka_current_wire_view) && tree)
        kafka_name_wire_type(before ? before->next : tree->first_child, type);
}

void
kafka_varint(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    uint32_t number, length;
    const proto_item *before = tree ? tree->last_child : NULL;

    if (!peek_uvarint(r, tree, hf, &number, &length))
        return;
    signed_integer(r, tree, hf, role, length, zigzag(number));
    name_varint(tree, before, "varint");
}

void
kafka_varlong(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    uint64_t number;
    uint32_t length;
    const proto_item *before = tree ? tree->last_child : NULL;

    if (!kafka_peek_varint(r, tree, hf, 64, &number, &length))
        return;
    long_integer(r, tree, hf, role, length, zigzag_long(number));
    name_varint(tree, before, "varlong");
}

/* ------------------------------------------------------------------------------------------------------- bits */

static void
bit(kafka_reader *r, proto_tree *tree, const kafka_bit *b, uint32_t start, uint32_t length, uint32_t number)
{
    proto_item *item = tree;

    if (r->version < b->versions.first || r->version > b->versions.last)
        return;
    if (is_shown(tree, *b->hf))
        item = kafka_add_item(tree, *b->hf, r->tvb, start, length);
    if (b->role != KAFKA_NO_ROLE)
        kafka_report_role(
            r, tree, b->role,
            &(kafka_value){ start, (int32_t)length, (number & b->mask) / (b->mask & -b->mask), item, *b->hf });
}

static void
bits_of(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, const kafka_bits *bits, uint32_t length,
        int32_t number)
{
    uint32_t start = r->offset;
    proto_item *item =
        is_shown(tree, hf) ? kafka_add_int(tree, hf, r->tvb, start, length, number) : tree;
    proto_tree *subtree = is_visible(tree) && item != tree ? proto_item_add_subtree(item, *bits->ett) : tree;

    r->offset += length;
    kafka_field_read(r, tree, role, &(kafka_value){ start, (int32_t)length, number, item, hf });
    for (unsigned i = 0; i < bits->count; i++)
        bit(r, subtree, &bits->bits[i], start, length, (uint32_t)number);
}

void
kafka_bits8(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, const kafka_bits *bits)
{
    if (has_bytes(r, tree, hf, 1))
        bits_of(r, tree, hf, role, bits, 1, (int8_t)*kafka_next_bytes(r, 1));
}

void
kafka_bits16(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, const kafka_bits *bits)
{
    if (has_bytes(r, tree, hf, 2))
        bits_of(r, tree, hf, role, bits, 2, (int16_t)pntoh16(kafka_next_bytes(r, 2)));
}

void
kafka_bits32(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, const kafka_bits *bits)
{
    if (has_bytes(r, tree, hf, 4))
        bits_of(r, tree, hf, role, bits, 4, (int32_t)pntoh32(kafka_next_bytes(r, 4)));
}
