/* mistake_texts.c
 * The words for a likely mistake
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "mistake_texts.h"

#include <wsutil/str_util.h>
#include <wsutil/to_str.h>

#include "conversation/apis.h"
#include "types/omissions.h"

static wmem_allocator_t *
pool_of(const kafka_mistake_search *s)
{
    return s->reader->pinfo->pool;
}

kafka_mistake *
kafka_new_mistake(const kafka_mistake_search *s, kafka_mistake_kind kind, uint32_t at, const char *format, ...)
{
    kafka_mistake *mistake = wmem_new(pool_of(s), kafka_mistake);
    va_list arguments;

    va_start(arguments, format);
    *mistake = (kafka_mistake){ .kind = kind, .at = at, .text = wmem_strdup_vprintf(pool_of(s), format, arguments) };
    va_end(arguments);
    return mistake;
}

/* The offset in the message as it was sent, which differs if its records are omitted. */
static uint32_t
byte_of(const kafka_mistake_search *s, const kafka_deviation *first)
{
    return kafka_wire_offset(s->reader->tvb, first->at);
}

/* "Topics.Partitions.PartitionIndex" */
static const char *
path_of(const kafka_mistake_search *s, const kafka_place *place)
{
    wmem_strbuf_t *path = wmem_strbuf_new(pool_of(s), "");

    for (const kafka_place *outer = kafka_in_version(s->body, s->version)->places + 1; outer < place; outer++) {
        if (kafka_place_after(outer) > place) {
            wmem_strbuf_append(path, outer->name);
            wmem_strbuf_append_c(path, '.');
        }
    }
    wmem_strbuf_append(path, place->name);
    return wmem_strbuf_get_str(path);
}

/* The bytes that the protocol requires, in hex. */
static const char *
due_bytes(const kafka_mistake_search *s, const kafka_deviation *first)
{
    uint8_t bytes[sizeof(uint64_t)];
    uint32_t number = (uint32_t)first->number, length = 0;

    if (first->due_size > 0) {
        phton64(bytes, (uint64_t)first->number);
        return bytes_to_str_punct(pool_of(s), bytes + sizeof bytes - first->due_size, first->due_size, ' ');
    }
    for (; number >= 0x80; number >>= 7)
        bytes[length++] = (uint8_t)(number | 0x80);
    bytes[length++] = (uint8_t)number;
    return bytes_to_str_punct(pool_of(s), bytes, length, ' ');
}

/* The text of a row of the table, with its first wrong bytes. */
static const char *
with_bytes(const kafka_mistake_search *s, const kafka_mistake_fit *fit)
{
    const kafka_deviation *first = &fit->first;
    const char *name = first->place->name, *due = due_bytes(s, first);

    if (first->length > 0)
        return wmem_strdup_printf(pool_of(s), "%s: %s begins with hex %s where %s is due", fit->text, name,
                                  bytes_to_str_punct(pool_of(s), s->reader->data + first->at, first->length, ' '), due);
    return wmem_strdup_printf(pool_of(s), "%s: %s%s lacks %s at byte %u", fit->text,
                              first->place->is_array ? "an element of " : "", name, due, byte_of(s, first));
}

static const char *
foreign_field(const kafka_mistake_search *s, const kafka_deviation *first)
{
    const kafka_place *place = first->place;
    kafka_place_versions range = kafka_own_versions(place);
    const char *reason = "it is a tagged field";

    if (!kafka_is_among(s->version, place->tagged) && s->version < range.first)
        reason = wmem_strdup_printf(pool_of(s), "it exists only from v%d on", range.first);
    else if (!kafka_is_among(s->version, place->tagged))
        reason = wmem_strdup_printf(pool_of(s), "it exists only up to v%d", range.end - 1);
    return wmem_strdup_printf(pool_of(s), "%s is sent at byte %u, although %s", path_of(s, place), byte_of(s, first),
                              reason);
}

static const char *
extra_field(const kafka_mistake_search *s, const kafka_deviation *first)
{
    const char *what =
        first->rule == KAFKA_EXTRA_STRINGS
            ? "string"
            : wmem_strdup_printf(pool_of(s), "field of %u byte%s", first->length, plurality(first->length, "", "s"));

    return wmem_strdup_printf(pool_of(s), "an extra %s at byte %u %s %s", what, byte_of(s, first),
                              first->is_at_end ? "follows the fields of" : "precedes", path_of(s, first->place));
}

static const char *
what_is_wrong(const kafka_mistake_search *s, const kafka_mistake_fit *fit)
{
    const kafka_deviation *first = &fit->first;
    wmem_allocator_t *pool = pool_of(s);

    if (fit->text)
        return with_bytes(s, fit);
    switch (first->rule) {
    case KAFKA_PLAIN_COUNTS:
    case KAFKA_PLAIN_LENGTHS:
        return wmem_strdup_printf(pool, "the %s of %s is %" PRId64 " where %" PRId64 " (N + 1) is due%s",
                                  first->rule == KAFKA_PLAIN_COUNTS ? "count" : "length", first->place->name,
                                  first->number - 1, first->number,
                                  fit->count > 1 ? ", and later ones are too small as well" : "");
    case KAFKA_SHORT_COUNTS:
    case KAFKA_SWAPPED_LENGTHS:
        return wmem_strdup_printf(pool, "the %s of %s at byte %u has %u bytes instead of %u",
                                  first->rule == KAFKA_SHORT_COUNTS ? "count" : "length", path_of(s, first->place),
                                  byte_of(s, first), first->length, first->due_size);
    case KAFKA_BARE_MESSAGE:
        return wmem_strdup_printf(pool, "the last tag count is missing at byte %u", byte_of(s, first));
    case KAFKA_OMITTED_FIELDS:
        return wmem_strdup_printf(pool, "%s is missing at byte %u", path_of(s, first->place), byte_of(s, first));
    case KAFKA_FOREIGN_FIELDS:
    case KAFKA_FOREIGN_STRUCTS:
        return foreign_field(s, first);
    case KAFKA_RESIZED_NUMBERS:
        return wmem_strdup_printf(pool, "%s at byte %u has %u byte%s instead of %u", path_of(s, first->place),
                                  byte_of(s, first), first->length, plurality(first->length, "", "s"),
                                  first->place->size);
    case KAFKA_EXTRA_TAG_COUNTS:
        return wmem_strdup_printf(pool, "%s%s has a tag count at byte %u, where none is due",
                                  first->place->is_array ? "an element of " : "", path_of(s, first->place),
                                  byte_of(s, first));
    default:
        return extra_field(s, first);
    }
}

static const char *
reason_for_version(const kafka_mistake_search *s, int16_t other)
{
    if (s->header == kafka_current_headers[true])
        return "the header names another version than the body has";
    return other < s->version ? "the broker may be older than the client assumes"
                              : "the broker ignores the version of the request";
}

bool
kafka_is_early_end(const kafka_mistake_search *s, const kafka_mistake_fit *fit)
{
    return fit->is_local && fit->first.at == s->reader->captured;
}

kafka_mistake *
kafka_mistake_of_fit(const kafka_mistake_search *s, const kafka_mistake_fit *fit)
{
    const char *name = s->body->name;

    if (fit->kind == KAFKA_OTHER_HEADER)
        return kafka_new_mistake(s, fit->kind, fit->first.at, "%s v%d has header v%d instead of v%d", name, s->version,
                                 fit->version, kafka_header_of(s->body, s->version));
    if (fit->kind == KAFKA_OTHER_VERSION)
        return kafka_new_mistake(s, fit->kind, fit->first.at,
                                 "%s v%d does not fit its schema, but is a valid v%d: %s%s%s", name, s->version,
                                 fit->version, reason_for_version(s, fit->version), fit->first.place ? ", or " : "",
                                 fit->first.place ? what_is_wrong(s, fit) : "");
    if (kafka_is_early_end(s, fit))
        return kafka_new_mistake(s, fit->kind, fit->first.at, "%s v%d ends early: %s", name, s->version,
                                 what_is_wrong(s, fit));
    return kafka_new_mistake(s, fit->kind, fit->first.at, "in %s v%d, %s", name, s->version, what_is_wrong(s, fit));
}

const char *
kafka_doubt_about(const kafka_mistake *first)
{
    if (first->has_more)
        return " (a likely one of many that fit)";
    return first->next ? " (one of several that fit)" : "";
}

char *
kafka_describe_mistakes(wmem_allocator_t *pool, const kafka_mistake *first)
{
    if (!first->next)
        return wmem_strdup(pool, first->text);

    wmem_strbuf_t *text = wmem_strbuf_new(pool, "several mistakes fit");
    unsigned number = 1;

    wmem_strbuf_append(text, first->has_more ? ", and these are the likeliest: " : ": ");
    for (const kafka_mistake *mistake = first; mistake; mistake = mistake->next)
        wmem_strbuf_append_printf(text, "(%u) %s%s", number++, mistake->text, mistake->next ? "; " : "");
    return wmem_strbuf_finalize(text);
}
