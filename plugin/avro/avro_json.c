/* avro_json.c
 * Recognizes data in Avro's JSON encoding
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "avro_json.h"

#include <json_object.h>
#include <json_object_iterator.h>
#include <string.h>

/* Avro's encoder writes every field of a record, even if it has its default value. */
static bool
fits_record(kafka_json *object, const kafka_avro_type *record)
{
    kafka_json *member;

    for (unsigned i = 0; i < record->count; i++)
        if (!json_object_object_get_ex(object, record->fields[i].name, &member) ||
            !kafka_avro_json_fits(member, record->fields[i].type))
            return false;
    return (unsigned)json_object_object_length(object) == record->count;
}

/* A value of a union is null, or an object whose only member has the name of the branch. */
static bool
fits_union(kafka_json *value, const kafka_avro_type *type)
{
    bool has_one_member = kafka_json_is_object(value) && json_object_object_length(value) == 1;
    kafka_json *member;

    for (unsigned i = 0; i < type->count; i++) {
        const kafka_avro_type *branch = type->types[i];
        if (!value && branch->kind == KAFKA_AVRO_NULL)
            return true;
        if (has_one_member && json_object_object_get_ex(value, branch->name, &member))
            return kafka_avro_json_fits(member, branch);
    }
    return false;
}

static bool
fits_map(kafka_json *object, const kafka_avro_type *element)
{
    const struct json_object_iterator end = json_object_iter_end(object);

    for (struct json_object_iterator at = json_object_iter_begin(object); !json_object_iter_equal(&at, &end);
         json_object_iter_next(&at))
        if (!kafka_avro_json_fits(json_object_iter_peek_value(&at), element))
            return false;
    return true;
}

static bool
fits_array(kafka_json *array, const kafka_avro_type *element)
{
    for (unsigned i = 0; i < kafka_json_length(array); i++)
        if (!kafka_avro_json_fits(kafka_json_element(array, i), element))
            return false;
    return true;
}

static bool
is_symbol(const char *text, const kafka_avro_type *type)
{
    for (unsigned i = 0; text && i < type->count; i++)
        if (strcmp(text, type->symbols[i]) == 0)
            return true;
    return false;
}

/* JSON has no numbers for these, so Avro's encoder writes strings. */
static bool
is_special_number(const char *text)
{
    static const char *const names[] = { "NaN", "Infinity", "-Infinity", NULL };

    return text && g_strv_contains(names, text);
}

bool
kafka_avro_json_fits(kafka_json *value, const kafka_avro_type *type)
{
    bool is_integer = json_object_is_type(value, json_type_int);

    switch (type->kind) {
    case KAFKA_AVRO_RECORD:
        return kafka_json_is_object(value) && fits_record(value, type);
    case KAFKA_AVRO_UNION:
        return fits_union(value, type);
    case KAFKA_AVRO_MAP:
        return kafka_json_is_object(value) && fits_map(value, type->types[0]);
    case KAFKA_AVRO_ARRAY:
        return kafka_json_is_array(value) && fits_array(value, type->types[0]);
    case KAFKA_AVRO_ENUM:
        return is_symbol(kafka_json_text(value), type);
    case KAFKA_AVRO_STRING:
    case KAFKA_AVRO_BYTES:
    case KAFKA_AVRO_FIXED:
        return kafka_json_text(value) != NULL;
    case KAFKA_AVRO_NULL:
        return !value;
    case KAFKA_AVRO_BOOLEAN:
        return json_object_is_type(value, json_type_boolean);
    case KAFKA_AVRO_INT:
    case KAFKA_AVRO_LONG:
        return is_integer;
    case KAFKA_AVRO_FLOAT:
    case KAFKA_AVRO_DOUBLE:
        return is_integer || json_object_is_type(value, json_type_double) || is_special_number(kafka_json_text(value));
    default:
        return false;
    }
}
