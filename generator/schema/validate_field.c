/* validate_field.c
 * The rules about one field; those of Kafka's generator (FieldSpec) where it has them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "validate_field.h"

static void
versions_not_empty(const scope *s, const field *f)
{
    if (versions_empty(f->present))
        diag_error(s->diag, f->at, s->where, "field \"%s\" has no versions", f->name);
}

/* Versions before the first valid one are allowed: Kafka's files keep fields that were removed. */
static void
versions_reached(const scope *s, const field *f)
{
    if (!versions_empty(s->present) && !versions_empty(f->present) && f->present.first > s->present.last) {
        g_autofree char *reach = versions_text(s->present);
        diag_error(s->diag, f->at, s->where,
                   "field \"%s\" starts in version %d, but its message or struct has versions %s", f->name,
                   f->present.first, reach);
    }
}

static void
nullable_type(const scope *s, const field *f)
{
    bool can_be_null = f->array || f->kind == TYPE_STRING || f->kind == TYPE_BYTES || f->kind == TYPE_RECORDS ||
                       f->kind == TYPE_STRUCT;
    if (!versions_empty(f->nullable) && !can_be_null)
        diag_error(s->diag, f->at, s->where, "field \"%s\" is nullable, but type %s can't be null", f->name, f->type);
}

/* In Kafka's files "nullableVersions" can exceed the field's versions, so an overlap is enough. */
static void
nullable_versions(const scope *s, const field *f)
{
    if (!versions_empty(f->nullable) && versions_empty(versions_intersect(f->nullable, f->present)))
        diag_error(s->diag, f->at, s->where, "field \"%s\" is nullable only in versions without the field", f->name);
}

static void
tag_and_range(const scope *s, const field *f)
{
    if (f->tag >= 0 && versions_empty(f->tagged))
        diag_error(s->diag, f->at, s->where, "field \"%s\" has a \"tag\" but no \"taggedVersions\"", f->name);
    if (f->tag < 0 && !versions_empty(f->tagged))
        diag_error(s->diag, f->at, s->where, "field \"%s\" has \"taggedVersions\" but no \"tag\"", f->name);
}

static void
tagged_versions(const scope *s, const field *f)
{
    if (versions_empty(f->tagged))
        return;
    if (!versions_within(f->tagged, f->present))
        diag_error(s->diag, f->at, s->where, "field \"%s\" is tagged in versions without the field", f->name);
    else if (f->tagged.last != f->present.last)
        diag_error(s->diag, f->at, s->where, "field \"%s\" must stay tagged in all later versions", f->name);
    if (!versions_within(f->tagged, s->message->flexible)) {
        g_autofree char *flexible = versions_text(s->message->flexible);
        diag_error(s->diag, f->at, s->where, "field \"%s\" is tagged in versions that are not flexible (%s)", f->name,
                   flexible);
    }
}

static void
flexible_of_field(const scope *s, const field *f)
{
    if (!f->has_flexible)
        return;
    if (f->array || (f->kind != TYPE_STRING && f->kind != TYPE_BYTES))
        diag_error(s->diag, f->at, s->where, "field \"%s\": only a string or bytes can have \"flexibleVersions\"",
                   f->name);
    else if (!versions_within(f->flexible, s->message->flexible))
        diag_error(s->diag, f->at, s->where, "field \"%s\" is flexible in versions in which its message is not",
                   f->name);
}

static void
length_type(const scope *s, const field *f)
{
    bool sized = f->array ? f->kind == TYPE_STRUCT : f->kind == TYPE_STRING || f->kind == TYPE_BYTES;

    if (f->length == LENGTH_BY_VERSION)
        return;
    if (!sized || (f->length == LENGTH_REST && f->kind == TYPE_STRING))
        diag_error(s->diag, f->at, s->where, "field \"%s\" has type %s, which can't have this \"length\"", f->name,
                   f->type);
    if (f->has_flexible)
        diag_error(s->diag, f->at, s->where, "field \"%s\" has both \"length\" and \"flexibleVersions\"", f->name);
}

/** A field that extends to the end of the message must be its last one and never null. */
static void
rest_is_last(const scope *s, const field *f)
{
    bool behind = false;

    if (f->length != LENGTH_REST)
        return;
    for (unsigned i = 0; i < s->fields->len; i++) {
        const field *other = s->fields->pdata[i];
        if (behind && !versions_empty(versions_intersect(other->present, f->present)))
            diag_error(s->diag, other->at, s->where,
                       "field \"%s\" follows \"%s\", which extends to the end of the message", other->name, f->name);
        behind = behind || other == f;
    }
    if (s->fields != s->message->fields || !versions_empty(versions_intersect(s->message->flexible, f->present)))
        diag_error(s->diag, f->at, s->where,
                   "field \"%s\" extends to the end of the message: it can't be in a struct or in flexible versions",
                   f->name);
    if (!versions_empty(f->nullable))
        diag_error(s->diag, f->at, s->where, "field \"%s\" extends to the end of the message and can't be null",
                   f->name);
}

static void
map_key_type(const scope *s, const field *f)
{
    if (f->map_key && (f->array || f->kind == TYPE_STRUCT || f->kind == TYPE_RECORDS))
        diag_error(s->diag, f->at, s->where, "field \"%s\" can't be a \"mapKey\": its type is %s", f->name, f->type);
}

static void
zero_copy_type(const scope *s, const field *f)
{
    if (f->zero_copy && (f->array || f->kind != TYPE_BYTES))
        diag_error(s->diag, f->at, s->where, "field \"%s\" can't be \"zeroCopy\": its type is not bytes", f->name);
}

static bool
integer_fits(const char *text, gint64 least, gint64 most)
{
    bool minus = *text == '-';
    const char *digits = text + minus;
    bool hex = g_str_has_prefix(digits, "0x");
    guint64 value;
    return g_ascii_string_to_unsigned(digits + (hex ? 2 : 0), hex ? 16 : 10, 0,
                                      minus ? (guint64) - (least + 1) + 1 : (guint64)most, &value, NULL);
}

static bool
default_fits(const field *f)
{
    const char *text = f->default_value;
    char *end;

    if (g_str_equal(text, "null") && (f->array || f->kind >= TYPE_STRING))
        return !versions_empty(f->nullable);
    if (f->array || f->kind == TYPE_STRUCT || f->kind == TYPE_BYTES || f->kind == TYPE_RECORDS)
        return *text == '\0';
    if (*text == '\0')
        return true;                    /* Kafka's notation for 0 */

    switch (f->kind) {
    case TYPE_BOOL:
        return g_str_equal(text, "true") || g_str_equal(text, "false");
    case TYPE_INT8:
        return integer_fits(text, G_MININT8, G_MAXINT8);
    case TYPE_INT16:
        return integer_fits(text, G_MININT16, G_MAXINT16);
    case TYPE_UINT16:
        return integer_fits(text, 0, G_MAXUINT16);
    case TYPE_INT32:
    case TYPE_VARINT:
        return integer_fits(text, G_MININT32, G_MAXINT32);
    case TYPE_UINT32:
        return integer_fits(text, 0, G_MAXUINT32);
    case TYPE_INT64:
    case TYPE_VARLONG:
        return integer_fits(text, G_MININT64, G_MAXINT64);
    case TYPE_FLOAT64:
        g_ascii_strtod(text, &end);
        return *end == '\0';
    default:
        return true;                    /* strings, and UUIDs in Kafka's base64 */
    }
}

static void
default_of_type(const scope *s, const field *f)
{
    if (f->default_value && !default_fits(f))
        diag_error(s->diag, f->at, s->where, "field \"%s\": \"%s\" is not a valid default for type %s", f->name,
                   f->default_value, f->type);
}

/** The number of bits of a type that can have "bits"; 0 for other types. */
static unsigned
width_of(const field *f)
{
    if (f->array)
        return 0;
    return f->kind == TYPE_INT8 ? 8 : f->kind == TYPE_INT16 ? 16 : f->kind == TYPE_INT32 ? 32 : 0;
}

static void
mask_fits(const scope *s, const field *f, const bit_field *b)
{
    guint32 shifted = b->mask;
    unsigned width = width_of(f);

    while (shifted != 0 && (shifted & 1) == 0)
        shifted >>= 1;
    if (b->mask == 0 || (shifted & (shifted + 1)) != 0)
        diag_error(s->diag, b->at, s->where, "\"mask\" of \"%s\" must be adjacent bits", b->name);
    if (width > 0 && width < 32 && b->mask >> width != 0)
        diag_error(s->diag, b->at, s->where, "\"mask\" of \"%s\" has more bits than %s", b->name, f->type);
}

static void
masks_differ(const scope *s, const field *f, const bit_field *b)
{
    for (unsigned i = 0; f->bits->pdata[i] != b; i++) {
        const bit_field *other = f->bits->pdata[i];
        if ((b->mask & other->mask) != 0 && !versions_empty(versions_intersect(b->present, other->present)))
            diag_error(s->diag, b->at, s->where, "\"mask\" of \"%s\" overlaps that of \"%s\"", b->name, other->name);
    }
}

static void
bit_versions(const scope *s, const field *f, const bit_field *b)
{
    if (versions_empty(versions_intersect(b->present, f->present)))
        diag_error(s->diag, b->at, s->where, "\"%s\" has no version in common with \"%s\"", b->name, f->name);
}

static void
validate_bits(const scope *s, const field *f)
{
    if (width_of(f) == 0)
        diag_error(s->diag, f->at, s->where, "field \"%s\" has type %s, which can't have \"bits\"", f->name, f->type);
    for (unsigned i = 0; i < f->bits->len; i++) {
        mask_fits(s, f, f->bits->pdata[i]);
        masks_differ(s, f, f->bits->pdata[i]);
        bit_versions(s, f, f->bits->pdata[i]);
    }
}

typedef void (*field_rule)(const scope *s, const field *f);

/* A rule that is only `tidy` cannot change the bytes of a message. */
static const struct {
    field_rule check;
    bool tidy;
} field_rules[] = {
    { versions_not_empty, true }, { versions_reached, true }, { nullable_type, false },     { nullable_versions, true },
    { tag_and_range, false },     { tagged_versions, false }, { flexible_of_field, false }, { length_type, false },
    { rest_is_last, false },      { map_key_type, true },     { zero_copy_type, true },     { default_of_type, true },
};

void
validate_field(const scope *s, const field *f)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(field_rules); i++) {
        if (!field_rules[i].tidy || !s->message->overlay_file)
            field_rules[i].check(s, f);
    }
    if (f->bits)
        validate_bits(s, f);
}
