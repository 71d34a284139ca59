/* encoder_mistakes.c
 * The mistakes that an encoder makes throughout a message, each of which changes a rule of the reader
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "encoder_mistakes.h"

#include <wsutil/to_str.h>

#include "conversation/apis.h"
#include "message_summary.h"

/* Where an encoder can make a mistake. */
typedef enum {
    IN_FLEXIBLE_BODY,
    IN_OTHER_BODY,
    IN_REQUEST_HEADER
} place;

typedef struct {
    kafka_mistake_kind kind;
    place place;
    unsigned rules;   /* each of these must make a difference in the message */
    unsigned variant; /* if it does not fit, these are changed too; 0: none */
    const char *text; /* NULL: it has a sentence of its own */
} encoder_mistake;

static const encoder_mistake mistakes[] = {
    { KAFKA_LENGTH_TYPE, IN_FLEXIBLE_BODY, KAFKA_FIXED_COUNTS, KAFKA_COMPACT_IN_TAGS,
      "arrays have int32 counts instead of compact ones" },
    { KAFKA_LENGTH_TYPE, IN_FLEXIBLE_BODY, KAFKA_FIXED_LENGTHS, KAFKA_COMPACT_IN_TAGS,
      "strings and bytes have int16 and int32 lengths instead of compact ones" },
    { KAFKA_LENGTH_TYPE, IN_FLEXIBLE_BODY, KAFKA_FIXED_COUNTS | KAFKA_FIXED_LENGTHS, KAFKA_COMPACT_IN_TAGS,
      "all counts and lengths are int32 or int16 instead of compact" },
    { KAFKA_LENGTH_TYPE, IN_OTHER_BODY, KAFKA_COMPACT_COUNTS, 0,
      "arrays have compact counts, although the version is not flexible" },
    { KAFKA_LENGTH_TYPE, IN_OTHER_BODY, KAFKA_COMPACT_LENGTHS, 0,
      "strings and bytes have compact lengths, although the version is not flexible" },
    { KAFKA_LENGTH_TYPE, IN_OTHER_BODY, KAFKA_COMPACT_COUNTS | KAFKA_COMPACT_LENGTHS, 0,
      "all counts and lengths are compact, although the version is not flexible" },
    { KAFKA_COMPACT_CLIENT_ID, IN_REQUEST_HEADER, KAFKA_COMPACT_LENGTHS, 0,
      "the client ID in the header has a compact length instead of an int16" },
    { KAFKA_NO_TAG_COUNT, IN_FLEXIBLE_BODY, KAFKA_BARE_STRUCTS, KAFKA_BARE_TAGGED_STRUCTS,
      "nested structs have no tag count" },
    { KAFKA_NO_TAG_COUNT, IN_FLEXIBLE_BODY, KAFKA_BARE_TAGGED_STRUCTS, KAFKA_ONLY_AT_END_OF_TAG,
      "a struct in a tagged field has no tag count" },
    { KAFKA_WRONG_MARKER, IN_FLEXIBLE_BODY, KAFKA_UNMARKED_STRUCTS, 0, "a nullable struct has no marker" },
    { KAFKA_WRONG_MARKER, IN_FLEXIBLE_BODY, KAFKA_ZERO_MARKERS, 0, "a null struct has the marker 0 instead of -1" },
    { KAFKA_WRONG_TAG_SIZE, IN_FLEXIBLE_BODY, KAFKA_IGNORED_TAG_SIZES, 0, "a tagged field has a wrong size" },
    { KAFKA_PLAIN_COUNT, IN_FLEXIBLE_BODY, KAFKA_PLAIN_COUNTS, KAFKA_PLAIN_LENGTHS, NULL },
    { KAFKA_PLAIN_COUNT, IN_FLEXIBLE_BODY, KAFKA_PLAIN_LENGTHS, KAFKA_PLAIN_COUNTS, NULL },
};

static const encoder_mistake in_one_field = { KAFKA_LENGTH_TYPE, IN_FLEXIBLE_BODY,
                                              KAFKA_FIXED_COUNTS | KAFKA_FIXED_LENGTHS, 0,
                                              "one field has an int32 or int16 length instead of a compact one" };

static place
place_of_body(const kafka_mistake_search *s)
{
    return kafka_is_flexible(kafka_in_version(s->body, s->version), s->version) ? IN_FLEXIBLE_BODY : IN_OTHER_BODY;
}

/*
 * librdkafka asks for the metadata of all topics with four zeros in the place of a null array (its issue 5049). Kafka
 * reads the null that was meant, and ignores the three bytes that are left. Those are reported, and the values stand.
 */
static bool
is_padded_null(const kafka_mistake_search *s, const kafka_changed_rules *changes)
{
    const kafka_reader *r = s->reader;

    if (s->body != kafka_api_of(KAFKA_API_METADATA)->request || r->failure != KAFKA_FINE || r->checks.flaw.kind ||
        changes->count != 1)
        return false;
    return changes->first.rule == KAFKA_FIXED_COUNTS && pntoh32(r->data + changes->first.at) == 0;
}

static bool
fits(kafka_mistake_search *s, place where, kafka_changed_rules *changes)
{
    uint32_t start = s->start;

    if (where == IN_REQUEST_HEADER) {
        if (s->header != kafka_current_headers[true])
            return false;
        start = kafka_end_of_header(s, kafka_header_of(s->body, s->version), changes);
        return kafka_body_fits(s, start, s->version, NULL) && changes->count > 0;
    }
    if (where != place_of_body(s) || !kafka_body_fits(s, start, s->version, changes))
        return false;
    return changes->count > 0 && !is_padded_null(s, changes);
}

static void
add_plain_count(kafka_mistake_search *s, const kafka_changed_rules *changes)
{
    const kafka_deviation *first = &changes->first;

    if (!kafka_has_evidence(s->reader, s->start, KAFKA_MIN_EVIDENCE))
        return;
    kafka_add_mistake(s, KAFKA_PLAIN_COUNT, first->at, "in %s v%d, the %s of %s is %u where %u (N + 1) is due%s",
                      s->body->name, s->version, first->rule == KAFKA_PLAIN_COUNTS ? "count" : "length",
                      kafka_field_in_schema(s->reader->pinfo->pool, first->hf), first->number, first->number + 1,
                      changes->count > 1 ? ", and later ones are too small as well" : "");
}

static void
add_deviation(kafka_mistake_search *s, const encoder_mistake *mistake, const kafka_deviation *first)
{
    wmem_allocator_t *pool = s->reader->pinfo->pool;
    const char *due = bytes_to_str_punct(pool, first->due, first->due_length, ' ');
    const char *field = first->hf > 0 ? kafka_field_in_schema(pool, first->hf) : NULL, *detail;

    if (first->length > 0)
        detail = wmem_strdup_printf(pool, "%s begins with hex %s where %s is due", field,
                                    bytes_to_str_punct(pool, s->reader->data + first->at, first->length, ' '), due);
    else if (field)
        detail = wmem_strdup_printf(pool, "%s lacks %s at byte %u", field, due, first->at);
    else
        detail = wmem_strdup_printf(pool, "the first one lacks %s at byte %u", due, first->at);
    kafka_add_mistake(s, mistake->kind, first->at, "in %s v%d, %s: %s", s->body->name, s->version, mistake->text,
                      detail);
}

/* Adds the mistake if the message fits with these rules. */
static bool
try_mistake(kafka_mistake_search *s, const encoder_mistake *mistake, unsigned rules)
{
    kafka_changed_rules changes = { .rules = rules };

    if (!fits(s, mistake->place, &changes) || (changes.applied & mistake->rules) != mistake->rules)
        return false;
    if (mistake->text)
        add_deviation(s, mistake, &changes.first);
    else
        add_plain_count(s, &changes);
    return true;
}

void
kafka_find_encoder_mistakes(kafka_mistake_search *s)
{
    for (const encoder_mistake *mistake = mistakes; mistake < mistakes + array_length(mistakes); mistake++)
        if (!try_mistake(s, mistake, mistake->rules) && mistake->variant)
            try_mistake(s, mistake, mistake->rules | mistake->variant);
}

void
kafka_find_shortened_strings(kafka_mistake_search *s)
{
    kafka_changed_rules changes = { .rules = KAFKA_PLAIN_LENGTHS };
    const kafka_deviation *first = &changes.first;

    if (!fits(s, IN_FLEXIBLE_BODY, &changes) || proto_registrar_get_nth((unsigned)first->hf)->type != FT_STRING)
        return;
    if (g_ascii_isgraph(s->reader->data[first->at + first->length + first->number - 1]))
        add_plain_count(s, &changes);
}

/* The first byte of an int32 or int16 length is mostly 0, so the faulty field is among those that seem to be null. */
void
kafka_find_one_fixed_length(kafka_mistake_search *s)
{
    kafka_changed_rules unchanged = { 0 };

    fits(s, IN_FLEXIBLE_BODY, &unchanged);
    for (unsigned i = 0; i < KAFKA_MAX_NULL_FIELDS && unchanged.null_fields[i]; i++) {
        kafka_changed_rules changes = { .rules = in_one_field.rules, .only_hf = unchanged.null_fields[i] };
        if (fits(s, in_one_field.place, &changes))
            add_deviation(s, &in_one_field, &changes.first);
    }
}

/* A misreading seldom lasts long, so the place is sought from the fault backwards. */
void
kafka_find_one_plain_count(kafka_mistake_search *s)
{
    uint32_t at = UINT32_MAX;

    while (at > 0) {
        kafka_changed_rules changes = { .plain_at = at };
        if (fits(s, IN_FLEXIBLE_BODY, &changes)) {
            add_plain_count(s, &changes);
            return;
        }
        at = changes.previous_plain;
    }
}
