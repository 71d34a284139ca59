/* avro_json.c
 * Recognizes data in Avro's JSON encoding
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "avro_json.h"

#include <json_object.h>

/* Avro's encoder writes every field of a record, even if it has its default value. */
static bool
has_fields_of(kafka_json *object, const kafka_avro_type *record)
{
    for (unsigned i = 0; i < record->count; i++)
        if (!json_object_object_get_ex(object, record->fields[i].name, NULL))
            return false;
    return (unsigned)json_object_object_length(object) == record->count;
}

/* A value of a union is an object whose only member has the name of the branch. */
static bool
has_branch_of(kafka_json *object, const kafka_avro_type *branches)
{
    for (unsigned i = 0; i < branches->count; i++)
        if (json_object_object_get_ex(object, branches->types[i]->name, NULL))
            return json_object_object_length(object) == 1;
    return false;
}

bool
kafka_avro_json_fits(kafka_json *value, const kafka_avro_type *type)
{
    switch (type->kind) {
    case KAFKA_AVRO_RECORD:
        return kafka_json_is_object(value) && has_fields_of(value, type);
    case KAFKA_AVRO_UNION:
        return kafka_json_is_object(value) && has_branch_of(value, type);
    case KAFKA_AVRO_MAP:
        return kafka_json_is_object(value);
    case KAFKA_AVRO_ARRAY:
        return kafka_json_is_array(value);
    case KAFKA_AVRO_STRING:
    case KAFKA_AVRO_ENUM:
    case KAFKA_AVRO_BYTES:
    case KAFKA_AVRO_FIXED:
        return kafka_json_text(value) != NULL;
    case KAFKA_AVRO_BOOLEAN:
        return json_object_is_type(value, json_type_boolean);
    case KAFKA_AVRO_INT:
    case KAFKA_AVRO_LONG:
        return json_object_is_type(value, json_type_int);
    case KAFKA_AVRO_FLOAT:
    case KAFKA_AVRO_DOUBLE:
        return json_object_is_type(value, json_type_double) || json_object_is_type(value, json_type_int);
    default:
        return false;
    }
}
