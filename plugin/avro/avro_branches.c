/* avro_branches.c
 * Names the branches of unions that the JSON of a value does not reveal
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "avro_branches.h"

#include <inttypes.h>
#include <string.h>

#include "types/json_line.h"

enum {
    AS_NULL = 1 << 0,
    AS_BOOLEAN = 1 << 1,
    AS_NUMBER = 1 << 2,
    AS_STRING = 1 << 3,
    AS_ARRAY = 1 << 4,
    AS_OBJECT = 1 << 5,
};

/* A value that is outside the range of its logical type is written like one without that type. NaN is a string. */
static unsigned
json_types_of(const kafka_avro_type *type)
{
    switch (type->kind) {
    case KAFKA_AVRO_NULL:
        return AS_NULL;
    case KAFKA_AVRO_BOOLEAN:
        return AS_BOOLEAN;
    case KAFKA_AVRO_INT:
    case KAFKA_AVRO_LONG:
        return type->logical == KAFKA_AVRO_PLAIN ? AS_NUMBER : AS_NUMBER | AS_STRING;
    case KAFKA_AVRO_FLOAT:
    case KAFKA_AVRO_DOUBLE:
        return AS_NUMBER | AS_STRING;
    case KAFKA_AVRO_ARRAY:
        return AS_ARRAY;
    case KAFKA_AVRO_MAP:
    case KAFKA_AVRO_RECORD:
        return AS_OBJECT;
    case KAFKA_AVRO_UNION: /* Avro forbids a union as a branch */
        return UINT_MAX;
    default:
        return type->logical == KAFKA_AVRO_DECIMAL ? AS_NUMBER | AS_STRING : AS_STRING;
    }
}

bool
kafka_avro_is_ambiguous(const kafka_avro_type *union_type)
{
    unsigned seen = 0;

    for (unsigned i = 0; i < union_type->count; i++) {
        unsigned types = json_types_of(union_type->types[i]);
        if (seen & types)
            return true;
        seen |= types;
    }
    return false;
}

static bool
needs_quotes(const uint8_t *name, size_t length)
{
    for (size_t i = 0; i < length; i++)
        if (!g_ascii_isalnum(name[i]) && name[i] != '_' && name[i] != '-')
            return true;
    return length == 0;
}

static void
append_name(wmem_strbuf_t *path, const uint8_t *name, size_t length)
{
    if (needs_quotes(name, length)) {
        wmem_strbuf_append_c(path, '[');
        kafka_append_quoted(path, name, length, SIZE_MAX);
        wmem_strbuf_append_c(path, ']');
        return;
    }
    if (wmem_strbuf_get_len(path) > 0)
        wmem_strbuf_append_c(path, '.');
    wmem_strbuf_append_len(path, (const char *)name, length);
}

static void
append_path(wmem_strbuf_t *path, const kafka_avro_place *place)
{
    if (!place)
        return;
    append_path(path, place->outer);
    if (place->field)
        append_name(path, (const uint8_t *)place->field, strlen(place->field));
    else if (place->key)
        append_name(path, place->key, place->key_size);
    else
        wmem_strbuf_append_printf(path, "[%" PRIu64 "]", place->number);
}

void
kafka_avro_add_branch(wmem_strbuf_t *json, const kafka_avro_place *place, const char *branch)
{
    wmem_strbuf_t *path = wmem_strbuf_new(NULL, "");

    append_path(path, place);
    kafka_add_json_text(json, NULL, wmem_strbuf_get_str(path));
    wmem_strbuf_append_c(json, ':');
    kafka_append_json_string(json, branch);
    wmem_strbuf_destroy(path);
}
