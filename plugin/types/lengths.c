/* lengths.c
 * Reads length prefixes and varints
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "lengths.h"

#include "fields.h"
#include "number_items.h"
#include "tolerance.h"
#include "wire_view.h"

bool
kafka_peek_varint(kafka_reader *r, proto_tree *tree, int hf, unsigned bits, uint64_t *value, uint32_t *length)
{
    uint32_t longest = (bits + 6) / 7;

    if (!has_bytes(r, tree, hf, 1))
        return false;

    const uint8_t *bytes = r->data + r->offset;
    if (G_LIKELY(kafka_holds(r, 2) && (bytes[0] < 0x80 || bytes[1] < 0x80))) { /* most have one or two bytes */
        *length = bytes[0] < 0x80 ? 1 : 2;
        *value = bytes[0] < 0x80 ? bytes[0] : (bytes[0] & 0x7fU) | (uint32_t)bytes[1] << 7;
        return true;
    }
    *length = tvb_get_varint(r->tvb, (int)r->offset, MIN(longest, left(r)), value, ENC_VARINT_PROTOBUF);
    if (*length == 0 && left(r) < longest)
        return has_bytes(r, tree, hf, left(r) + 1);

    bool fits =
        *length > 0 &&
        (*length < longest || tvb_get_uint8(r->tvb, (int)(r->offset + longest - 1)) >> (bits - 7 * (longest - 1)) == 0);
    if (!fits)
        FAIL(r, tree, hf, KAFKA_BAD_VARINT, "varint longer than %u bits", bits);
    return fits;
}

/* A length that is below -1, or exceeds what is left. Returns whether it stands for null. */
static G_GNUC_NO_INLINE bool
check_odd_length(kafka_reader *r, proto_tree *tree, int hf, kafka_expert failure, int64_t number, uint32_t prefix)
{
    if (number >= 0) {
        FAIL(r, tree, hf, failure, "length %" PRId64 " exceeds remaining %s length %u", number, kafka_whole_name(r),
             left(r) - prefix);
        return false;
    }
    if (!kafka_tolerates(r, (kafka_flaw){ KAFKA_ODD_NULL, hf, r->offset, (int32_t)number })) {
        FAIL(r, tree, hf, failure, "invalid length %" PRId64, number);
        return false;
    }
    kafka_show_tolerated(r, tree, failure, "%s: length %" PRId64 " should be -1; Kafka reads it as null",
                         kafka_name_of(hf), number);
    return true;
}

bool
kafka_peek_other_length(kafka_reader *r, proto_tree *tree, int hf, length_kind kind, kafka_expert failure,
                        int32_t *length, uint32_t *prefix)
{
    int64_t number;

    if (kind == LENGTH_COMPACT || kind == LENGTH_VARINT) {
        uint32_t varint;
        if (!peek_uvarint(r, tree, hf, &varint, prefix))
            return false;
        number = kind == LENGTH_COMPACT ? (int64_t)varint - 1 : zigzag(varint);
    } else {
        *prefix = kind == LENGTH_INT16 ? 2 : 4;
        if (!has_bytes(r, tree, hf, *prefix))
            return false;
        number =
            kind == LENGTH_INT16 ? (int16_t)pntoh16(kafka_next_bytes(r, 2)) : (int32_t)pntoh32(kafka_next_bytes(r, 4));
    }
    if (G_UNLIKELY(number < NULL_LENGTH || number > (int64_t)(left(r) - *prefix))) {
        if (!check_odd_length(r, tree, hf, failure, number, *prefix))
            return false;
        number = NULL_LENGTH;
    }
    if (number > INT16_MAX && kind == LENGTH_COMPACT && failure == KAFKA_BAD_STRING_LENGTH)
        kafka_note_flaw(r, (kafka_flaw){ KAFKA_LONG_STRING, hf, r->offset, 0 });
    *length = (int32_t)number;
    return true;
}

static void
show_length(kafka_reader *r, proto_tree *tree, int hf, length_kind kind, uint32_t start, uint32_t prefix,
            int32_t length)
{
    if (!kafka_wants_detail(tree, hf))
        return;

    proto_item *item = kind == LENGTH_COMPACT ? kafka_add_uint(tree, hf, r->tvb, start, prefix, (uint32_t)(length + 1))
                                              : kafka_add_int(tree, hf, r->tvb, start, prefix, length);
    if (length == NULL_LENGTH && kind != LENGTH_COMPACT && is_visible(tree))
        proto_item_set_text(item, "%s: null (-1)", kafka_name_of(hf));
    if (G_UNLIKELY(kafka_current_wire_view) && kind != LENGTH_COMPACT) /* a compact length has its own field */
        kafka_name_wire_type(item, kafka_wire_type_of_length(kind));
}

void
kafka_show_length(kafka_reader *r, proto_tree *tree, length_kind kind, uint32_t start, uint32_t prefix, int32_t length)
{
    show_length(r, tree, kind == LENGTH_COMPACT ? hf_kafka_compact_length : hf_kafka_length, kind, start, prefix,
                length);
}

void
kafka_show_string_length(kafka_reader *r, proto_tree *tree, length_kind kind, uint32_t start, uint32_t prefix,
                         int32_t length)
{
    show_length(r, tree, kind == LENGTH_COMPACT ? hf_kafka_compact_string_length : hf_kafka_string_length, kind, start,
                prefix, length);
}
