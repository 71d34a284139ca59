/* avro_fields.c
 * The fields that show Avro's values
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "avro_fields.h"

#include "wireshark/builtin.h"
#include "wireshark/registrar.h"

int hf_kafka_avro_record = -1;
int hf_kafka_avro_array = -1;
int hf_kafka_avro_map = -1;
int hf_kafka_avro_rest = -1;
int hf_kafka_avro_branch = -1;
int ett_kafka_avro = -1;

static int hf_place = -1;
static int hf_decimal = -1;
static int hf_time = -1;
static int hf_of_kind[KAFKA_AVRO_ENUM + 1];     /* of values without such a logical type */

static hf_register_info fields[] = {
    { &hf_kafka_avro_record,
      { "record", "kafka.avro.record", FT_NONE, BASE_NONE, NULL, 0,
        "Record within an Avro value", HFILL } },
    { &hf_kafka_avro_array,
      { "array", "kafka.avro.array", FT_NONE, BASE_NONE, NULL, 0,
        "Array within an Avro value", HFILL } },
    { &hf_kafka_avro_map,
      { "map", "kafka.avro.map", FT_NONE, BASE_NONE, NULL, 0,
        "Map within an Avro value", HFILL } },
    { &hf_kafka_avro_rest,
      { "rest", "kafka.avro.rest", FT_BYTES, BASE_NONE, NULL, 0,
        "Data that does not fit the Avro schema", HFILL } },
    { &hf_kafka_avro_branch,
      { "branch", "kafka.avro.branch", FT_STRING, BASE_NONE, NULL, 0,
        "Type of the value of an Avro union whose branches can look alike", HFILL } },
    { &hf_place,
      { "field", "kafka.avro.field", FT_STRING, BASE_NONE, NULL, 0,
        "Place of an Avro value in its schema, such as items.price", HFILL } },
    { &hf_decimal,
      { "decimal", "kafka.avro.decimal", FT_DOUBLE, BASE_NONE, NULL, 0,
        "Avro decimal", HFILL } },
    { &hf_time,
      { "timestamp", "kafka.avro.timestamp", FT_ABSOLUTE_TIME, ABSOLUTE_TIME_UTC, NULL, 0,
        "Avro date or timestamp; a local one as if it were UTC", HFILL } },
    { &hf_of_kind[KAFKA_AVRO_NULL],
      { "null", "kafka.avro.null", FT_NONE, BASE_NONE, NULL, 0,
        "Avro null", HFILL } },
    { &hf_of_kind[KAFKA_AVRO_BOOLEAN],
      { "boolean", "kafka.avro.boolean", FT_BOOLEAN, BASE_NONE, NULL, 0,
        "Avro boolean", HFILL } },
    { &hf_of_kind[KAFKA_AVRO_INT],
      { "int", "kafka.avro.int", FT_INT32, BASE_DEC, NULL, 0,
        "Avro int", HFILL } },
    { &hf_of_kind[KAFKA_AVRO_LONG],
      { "long", "kafka.avro.long", FT_INT64, BASE_DEC, NULL, 0,
        "Avro long", HFILL } },
    { &hf_of_kind[KAFKA_AVRO_FLOAT],
      { "float", "kafka.avro.float", FT_DOUBLE, BASE_NONE, NULL, 0,
        "Avro float", HFILL } },
    { &hf_of_kind[KAFKA_AVRO_DOUBLE],
      { "double", "kafka.avro.double", FT_DOUBLE, BASE_NONE, NULL, 0,
        "Avro double", HFILL } },
    { &hf_of_kind[KAFKA_AVRO_BYTES],
      { "bytes", "kafka.avro.bytes", FT_BYTES, BASE_NONE, NULL, 0,
        "Avro bytes", HFILL } },
    { &hf_of_kind[KAFKA_AVRO_STRING],
      { "string", "kafka.avro.string", FT_STRING, BASE_NONE, NULL, 0,
        "Avro string, or key of an Avro map", HFILL } },
    { &hf_of_kind[KAFKA_AVRO_FIXED],
      { "fixed", "kafka.avro.fixed", FT_BYTES, BASE_NONE, NULL, 0,
        "Avro fixed", HFILL } },
    { &hf_of_kind[KAFKA_AVRO_ENUM],
      { "enum", "kafka.avro.enum", FT_STRING, BASE_NONE, NULL, 0,
        "Symbol of an Avro enum", HFILL } },
};

static int *const trees[] = { &ett_kafka_avro };

int
kafka_avro_field_of(const kafka_avro_type *type)
{
    switch (type->logical) {
    case KAFKA_AVRO_DECIMAL:
        return hf_decimal;
    case KAFKA_AVRO_DATE:
    case KAFKA_AVRO_TIMESTAMP:
    case KAFKA_AVRO_LOCAL_TIMESTAMP:
        return hf_time;
    default:
        return hf_of_kind[type->kind];
    }
}

kafka_avro_class
kafka_avro_class_of(const kafka_avro_type *type)
{
    switch (proto_registrar_get_nth((unsigned)kafka_avro_field_of(type))->type) {
    case FT_NONE:
        return KAFKA_AVRO_CLASSES;
    case FT_BOOLEAN:
        return KAFKA_AVRO_BOOLEANS;
    case FT_STRING:
        return KAFKA_AVRO_STRINGS;
    case FT_BYTES:
        return KAFKA_AVRO_BINARY;
    case FT_ABSOLUTE_TIME:
        return KAFKA_AVRO_TIMES;
    default:
        return KAFKA_AVRO_NUMBERS;
    }
}

static double
real_of(const kafka_reader *r, const kafka_avro_leaf *leaf)
{
    if (leaf->type->logical == KAFKA_AVRO_DECIMAL)
        return kafka_avro_decimal(r->pinfo->pool, leaf);
    if (leaf->type->kind == KAFKA_AVRO_INT || leaf->type->kind == KAFKA_AVRO_LONG)
        return (double)leaf->number;
    return leaf->type->kind == KAFKA_AVRO_FLOAT ? kafka_avro_float(leaf) : leaf->real;
}

/* The text of a string or of an enum's symbol. */
static const char *
text_of(const kafka_reader *r, const kafka_avro_leaf *leaf)
{
    if (leaf->type->kind == KAFKA_AVRO_ENUM)
        return leaf->type->symbols[leaf->number];
    return (const char *)tvb_get_string_enc(r->pinfo->pool, r->tvb, (int)(r->offset - leaf->size), (int)leaf->size,
                                            ENC_UTF_8);
}

static proto_item *
add_leaf(const kafka_reader *r, proto_tree *tree, int hf, uint32_t start, const kafka_avro_leaf *leaf)
{
    int at = (int)start, length = (int)(r->offset - start);
    proto_item *item = NULL;
    nstime_t when;

    switch (proto_registrar_get_nth((unsigned)hf)->type) {
    case FT_BOOLEAN:
        item = proto_tree_add_boolean(tree, hf, r->tvb, at, length, leaf->number != 0);
        break;
    case FT_INT32:
        item = proto_tree_add_int(tree, hf, r->tvb, at, length, (int32_t)leaf->number);
        break;
    case FT_INT64:
        item = proto_tree_add_int64(tree, hf, r->tvb, at, length, leaf->number);
        break;
    case FT_DOUBLE:
        item = proto_tree_add_double(tree, hf, r->tvb, at, length, real_of(r, leaf));
        break;
    case FT_ABSOLUTE_TIME:
        when = kafka_avro_time(leaf);
        item = proto_tree_add_time(tree, hf, r->tvb, at, length, &when);
        break;
    case FT_BYTES:
        item = proto_tree_add_bytes_with_length(tree, hf, r->tvb, at, length, leaf->bytes, (int)leaf->size);
        break;
    case FT_STRING:
        item = proto_tree_add_string(tree, hf, r->tvb, at, length, text_of(r, leaf));
        break;
    default:
        item = proto_tree_add_none_format(tree, hf, r->tvb, at, length, "null");
        break;
    }
    return item;
}

proto_item *
kafka_avro_show_leaf(const kafka_reader *r, proto_tree *tree, const int *hf, uint32_t start,
                     const kafka_avro_leaf *leaf)
{
    int general = kafka_avro_field_of(leaf->type);
    kafka_avro_class which = hf ? kafka_avro_class_of(leaf->type) : KAFKA_AVRO_CLASSES;
    int own = which < KAFKA_AVRO_CLASSES ? hf[which] : 0;

    if (own <= 0)
        return proto_field_is_referenced(tree, general) ? add_leaf(r, tree, general, start, leaf) : NULL;
    if (kafka_wants_hidden(tree, general))
        proto_item_set_hidden(add_leaf(r, tree, general, start, leaf));
    return proto_field_is_referenced(tree, own) ? add_leaf(r, tree, own, start, leaf) : NULL;
}

bool
kafka_avro_places_are_wanted(const proto_tree *tree)
{
    return kafka_wants_hidden(tree, hf_place);
}

void
kafka_avro_add_place(const kafka_reader *r, proto_tree *tree, uint32_t start, const char *place)
{
    proto_item_set_hidden(proto_tree_add_string(tree, hf_place, r->tvb, (int)start, (int)(r->offset - start), place));
}

void
kafka_register_avro_fields(void)
{
    kafka_adopt_fields(proto_kafka_values, fields, array_length(fields));
    proto_register_subtree_array(trees, array_length(trees));
}
