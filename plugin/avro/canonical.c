/* canonical.c
 * The canonical form of Avro's schemas, and its fingerprint
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "canonical.h"

#include <string.h>

#define POLYNOMIAL UINT64_C(0xc15d213aa4d7a795) /* also the fingerprint of nothing */

/* Types of many schemas can be in each other, though each schema is flat. */
#define DEEPEST 1000

/* The fingerprint of what was written so far; nothing is kept but that. */
typedef struct {
    uint64_t fingerprint;
    GHashTable *defined;                /* names of types: the next time they are only named */
    unsigned depth;
    size_t left;                        /* bytes that may still be written */
    bool with_logical_types;
} output;

static uint64_t of_byte[256];           /* what each byte does to a fingerprint */

static void
fill_table(void)
{
    for (unsigned byte = 0; byte < 256; byte++) {
        of_byte[byte] = byte;
        for (unsigned bit = 0; bit < 8; bit++)
            of_byte[byte] = of_byte[byte] >> 1 ^ (POLYNOMIAL & -(of_byte[byte] & 1));
    }
}

static void
write_text(output *out, const char *text)
{
    for (; *text && out->left > 0; text++, out->left--)
        out->fingerprint = out->fingerprint >> 8 ^ of_byte[(uint8_t)(out->fingerprint ^ (uint8_t)*text)];
}

static void
write_quoted(output *out, const char *before, const char *text)
{
    write_text(out, before);
    write_text(out, "\"");
    write_text(out, text);
    write_text(out, "\"");
}

static void write_type(output *out, const kafka_avro_type *type);

static void
write_named(output *out, const kafka_avro_type *type)
{
    char size[16];

    write_quoted(out, "{\"name\":", type->name);
    switch (type->kind) {
    case KAFKA_AVRO_RECORD:
        write_text(out, ",\"type\":\"record\",\"fields\":[");
        for (unsigned i = 0; i < type->count; i++) {
            write_quoted(out, i > 0 ? ",{\"name\":" : "{\"name\":", type->fields[i].name);
            write_text(out, ",\"type\":");
            write_type(out, type->fields[i].type);
            write_text(out, "}");
        }
        write_text(out, "]}");
        break;
    case KAFKA_AVRO_ENUM:
        write_text(out, ",\"type\":\"enum\",\"symbols\":[");
        for (unsigned i = 0; i < type->count; i++)
            write_quoted(out, i > 0 ? "," : "", type->symbols[i]);
        write_text(out, "]}");
        break;
    default:
        snprintf(size, sizeof size, "%u", type->size);
        write_text(out, ",\"type\":\"fixed\",\"size\":");
        write_text(out, size);
        write_text(out, "}");
    }
}

static void
write_inner(output *out, const kafka_avro_type *type)
{
    switch (type->kind) {
    case KAFKA_AVRO_RECORD:
    case KAFKA_AVRO_ENUM:
    case KAFKA_AVRO_FIXED:
        if (g_hash_table_add(out->defined, (void *)(uintptr_t)type->name))
            write_named(out, type);
        else
            write_quoted(out, "", type->name);
        break;
    case KAFKA_AVRO_ARRAY:
    case KAFKA_AVRO_MAP:
        write_text(out,
                   type->kind == KAFKA_AVRO_ARRAY ? "{\"type\":\"array\",\"items\":" : "{\"type\":\"map\",\"values\":");
        write_type(out, type->types[0]);
        write_text(out, "}");
        break;
    case KAFKA_AVRO_UNION:
        write_text(out, "[");
        for (unsigned i = 0; i < type->count; i++) {
            write_text(out, i > 0 ? "," : "");
            write_type(out, type->types[i]);
        }
        write_text(out, "]");
        break;
    default:
        write_quoted(out, "", type->name);
    }
}

static void
write_type(output *out, const kafka_avro_type *type)
{
    if (out->depth == DEEPEST)
        out->left = 0;
    if (out->left == 0)
        return;
    if (out->with_logical_types && type->logical != KAFKA_AVRO_PLAIN) {
        char logical[32];
        snprintf(logical, sizeof logical, "%d.%u", (int)type->logical, type->digits);
        write_text(out, logical);
    }
    out->depth++;
    write_inner(out, type);
    out->depth--;
}

bool
kafka_avro_fingerprint(const kafka_avro_type *schema, size_t longest, bool with_logical_types, uint64_t *fingerprint)
{
    output out = { POLYNOMIAL, g_hash_table_new(wmem_str_hash, g_str_equal), 0, longest, with_logical_types };

    if (of_byte[1] == 0)
        fill_table();
    write_type(&out, schema);
    g_hash_table_destroy(out.defined);
    *fingerprint = out.fingerprint;
    return out.left > 0;
}
