/* avro_leaf.c
 * Reads Avro's values that have no others in them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "avro_leaf.h"

#include "types/lengths.h"

bool
kafka_avro_read_long(kafka_reader *r, int64_t *number)
{
    uint64_t raw;
    uint32_t length;

    if (!kafka_peek_varint(r, NULL, 0, 64, &raw, &length))
        return false;
    r->offset += length;
    *number = zigzag_long(raw);
    return true;
}

static bool
read_bytes(kafka_reader *r, kafka_avro_leaf *leaf, int64_t size)
{
    if (size < 0 || size > left(r))
        return false;
    leaf->size = (uint32_t)size;
    leaf->bytes = size > 0 ? tvb_get_ptr(r->tvb, (int)r->offset, (int)size) : (const uint8_t *)"";
    r->offset += leaf->size;
    return true;
}

const char *
kafka_avro_read_leaf(kafka_reader *r, kafka_avro_leaf *leaf)
{
    const kafka_avro_type *type = leaf->type;
    int64_t size;

    switch (type->kind) {
    case KAFKA_AVRO_NULL:
        return NULL;
    case KAFKA_AVRO_BOOLEAN:
        leaf->number = left(r) > 0 ? tvb_get_uint8(r->tvb, (int)r->offset++) : 2;
        return leaf->number > 1 ? "No valid boolean" : NULL;
    case KAFKA_AVRO_INT:
        return kafka_avro_read_long(r, &leaf->number) && leaf->number == (int32_t)leaf->number ? NULL : "No valid int";
    case KAFKA_AVRO_LONG:
        return kafka_avro_read_long(r, &leaf->number) ? NULL : "No valid long";
    case KAFKA_AVRO_ENUM:
        return kafka_avro_read_long(r, &leaf->number) && leaf->number >= 0 && leaf->number < type->count
                   ? NULL
                   : "No valid symbol";
    case KAFKA_AVRO_FLOAT:
        if (left(r) < 4)
            return "No complete float";
        leaf->real = tvb_get_letohieee_float(r->tvb, (int)r->offset);
        r->offset += 4;
        return NULL;
    case KAFKA_AVRO_DOUBLE:
        if (left(r) < 8)
            return "No complete double";
        leaf->real = tvb_get_letohieee_double(r->tvb, (int)r->offset);
        r->offset += 8;
        return NULL;
    case KAFKA_AVRO_FIXED:
        return read_bytes(r, leaf, type->size) ? NULL : "No complete fixed";
    default:
        return kafka_avro_read_long(r, &size) && read_bytes(r, leaf, size) ? NULL
                                                                           : "Length beyond the end of the value";
    }
}
