/* encoder_mistakes.c
 * The mistakes that encoders make, each of which changes the rules of a reading
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "encoder_mistakes.h"

#include "conversation/apis.h"

typedef struct {
    kafka_scope scope;
    kafka_mistake_kind kind;
    unsigned rules;   /* each of these must make a difference in the message, unless it only limits others */
    unsigned size;    /* of a resized or extra number */
    int rarity;       /* in bits of evidence, compared to the most common mistake of its scope */
    const char *text; /* null: the words depend on the rule */
} encoder_mistake;

constexpr unsigned FIXED = KAFKA_FIXED_COUNTS | KAFKA_FIXED_LENGTHS;
static const char fixed_counts[] = "arrays have int32 counts instead of compact ones";
static const char fixed_lengths[] = "strings and bytes have int16 and int32 lengths instead of compact ones";
static const char all_fixed[] = "all counts and lengths are int32 or int16 instead of compact";
static const char bare_structs[] = "nested structs have no tag count";
static const char bare_tagged_struct[] = "a struct in a tagged field has no tag count";
static const char one_fixed[] = "one field has an int32 or int16 length instead of a compact one";
static const char one_compact[] = "one field has a compact length instead of an int32 or int16";
static const char one_bare[] = "one struct has no tag count";

static const encoder_mistake mistakes[] = {
    { KAFKA_THROUGHOUT, KAFKA_LENGTH_TYPE, KAFKA_FIXED_COUNTS, 0, 0, fixed_counts },
    { KAFKA_THROUGHOUT, KAFKA_LENGTH_TYPE, KAFKA_FIXED_COUNTS | KAFKA_COMPACT_IN_TAGS, 0, 1, fixed_counts },
    { KAFKA_THROUGHOUT, KAFKA_LENGTH_TYPE, KAFKA_FIXED_LENGTHS, 0, 0, fixed_lengths },
    { KAFKA_THROUGHOUT, KAFKA_LENGTH_TYPE, KAFKA_FIXED_LENGTHS | KAFKA_COMPACT_IN_TAGS, 0, 1, fixed_lengths },
    { KAFKA_THROUGHOUT, KAFKA_LENGTH_TYPE, FIXED, 0, 0, all_fixed },
    { KAFKA_THROUGHOUT, KAFKA_LENGTH_TYPE, FIXED | KAFKA_COMPACT_IN_TAGS, 0, 1, all_fixed },
    { KAFKA_THROUGHOUT, KAFKA_LENGTH_TYPE, KAFKA_COMPACT_COUNTS, 0, 0,
      "arrays have compact counts, although the version is not flexible" },
    { KAFKA_THROUGHOUT, KAFKA_LENGTH_TYPE, KAFKA_COMPACT_LENGTHS, 0, 0,
      "strings and bytes have compact lengths, although the version is not flexible" },
    { KAFKA_THROUGHOUT, KAFKA_LENGTH_TYPE, KAFKA_COMPACT_COUNTS | KAFKA_COMPACT_LENGTHS, 0, 0,
      "all counts and lengths are compact, although the version is not flexible" },
    { KAFKA_THROUGHOUT, KAFKA_NO_TAG_COUNT, KAFKA_BARE_STRUCTS, 0, 0, bare_structs },
    { KAFKA_THROUGHOUT, KAFKA_NO_TAG_COUNT, KAFKA_BARE_STRUCTS | KAFKA_BARE_TAGGED_STRUCTS, 0, 0, bare_structs },
    { KAFKA_THROUGHOUT, KAFKA_NO_TAG_COUNT, KAFKA_BARE_TAGGED_STRUCTS, 0, 0, bare_tagged_struct },
    { KAFKA_THROUGHOUT, KAFKA_NO_TAG_COUNT, KAFKA_BARE_TAGGED_STRUCTS | KAFKA_ONLY_AT_END_OF_TAG, 0, 1,
      bare_tagged_struct },
    { KAFKA_THROUGHOUT, KAFKA_WRONG_MARKER, KAFKA_UNMARKED_STRUCTS, 0, 0, "a nullable struct has no marker" },
    { KAFKA_THROUGHOUT, KAFKA_WRONG_MARKER, KAFKA_ZERO_MARKERS, 0, 0, "a null struct has the marker 0 instead of -1" },
    { KAFKA_THROUGHOUT, KAFKA_WRONG_TAG_SIZE, KAFKA_IGNORED_TAG_SIZES, 0, 0, "a tagged field has a wrong size" },
    { KAFKA_THROUGHOUT, KAFKA_PLAIN_COUNT, KAFKA_PLAIN_COUNTS, 0, 0, nullptr },
    { KAFKA_THROUGHOUT, KAFKA_PLAIN_COUNT, KAFKA_PLAIN_LENGTHS, 0, 0, nullptr },
    { KAFKA_THROUGHOUT, KAFKA_PLAIN_COUNT, KAFKA_PLAIN_COUNTS | KAFKA_PLAIN_LENGTHS, 0, 0, nullptr },

    { KAFKA_IN_ONE_FIELD, KAFKA_NO_TAG_COUNT, KAFKA_BARE_STRUCTS, 0, 0, one_bare },
    { KAFKA_IN_ONE_FIELD, KAFKA_NO_TAG_COUNT, KAFKA_BARE_TAGGED_STRUCTS, 0, 0, one_bare },
    { KAFKA_IN_ONE_FIELD, KAFKA_NO_TAG_COUNT, KAFKA_BARE_MESSAGE, 0, 0, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_EXTRA_TAG_COUNTS, 0, 1, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_FOREIGN_FIELDS, 0, 0, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_FOREIGN_STRUCTS, 0, 1, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_OMITTED_FIELDS, 0, 1, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_RESIZED_NUMBERS, 1, 3, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_RESIZED_NUMBERS, 2, 2, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_RESIZED_NUMBERS, 4, 2, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_RESIZED_NUMBERS, 8, 2, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_EXTRA_NUMBERS, 1, 4, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_EXTRA_NUMBERS, 2, 4, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_EXTRA_NUMBERS, 4, 3, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_EXTRA_NUMBERS, 8, 4, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_WRONG_FIELD, KAFKA_EXTRA_STRINGS, 0, 6, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_LENGTH_TYPE, KAFKA_FIXED_COUNTS, 0, 1, one_fixed },
    { KAFKA_IN_ONE_FIELD, KAFKA_LENGTH_TYPE, KAFKA_FIXED_LENGTHS, 0, 1, one_fixed },
    { KAFKA_IN_ONE_FIELD, KAFKA_LENGTH_TYPE, KAFKA_COMPACT_COUNTS, 0, 2, one_compact },
    { KAFKA_IN_ONE_FIELD, KAFKA_LENGTH_TYPE, KAFKA_COMPACT_LENGTHS, 0, 2, one_compact },
    { KAFKA_IN_ONE_FIELD, KAFKA_LENGTH_TYPE, KAFKA_SHORT_COUNTS, 0, 3, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_LENGTH_TYPE, KAFKA_SWAPPED_LENGTHS, 0, 3, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_PLAIN_COUNT, KAFKA_PLAIN_COUNTS, 0, 1, nullptr },
    { KAFKA_IN_ONE_FIELD, KAFKA_PLAIN_COUNT, KAFKA_PLAIN_LENGTHS, 0, 1, nullptr },

    { KAFKA_IN_ONE_VALUE, KAFKA_PLAIN_COUNT, KAFKA_PLAIN_COUNTS | KAFKA_ONLY_ONCE, 0, 2, nullptr },
    { KAFKA_IN_ONE_VALUE, KAFKA_PLAIN_COUNT, KAFKA_PLAIN_LENGTHS | KAFKA_ONLY_ONCE, 0, 2, nullptr },
};

static const encoder_mistake compact_client_id = {
    KAFKA_THROUGHOUT,
    KAFKA_COMPACT_CLIENT_ID,
    KAFKA_COMPACT_LENGTHS,
    0,
    0,
    "the client ID in the header has a compact length instead of an int16"
};

static kafka_mistake_fit
fit_of(const encoder_mistake *mistake, const kafka_reading *r)
{
    bool is_local = mistake->scope != KAFKA_THROUGHOUT;
    int rarity = mistake->rarity + (is_local ? KAFKA_RARITY_OF_PLACE : 0);

    /* An encoder is likelier to forget a field that a later version has added. */
    if (mistake->rules == KAFKA_OMITTED_FIELDS && r->change.place->plain.first > 0)
        rarity--;
    return (kafka_mistake_fit){ .kind = mistake->kind,
                                .evidence = r->evidence - rarity,
                                .is_local = is_local,
                                .print = r->print,
                                .first = r->first,
                                .count = r->count,
                                .text = mistake->text };
}

/* ----------------------------------------------------------------------------------------------- header and version */

static void
try_compact_client_id(kafka_mistake_search *s)
{
    kafka_reading header, r;

    kafka_read_header(s, &header, kafka_header_of(s->body, s->version),
                      (kafka_change){ .rules = compact_client_id.rules });
    kafka_begin_body(s, &r, &header, s->version);
    if (header.count > 0 && !header.has_binary_text && !header.has_unknown_tag && kafka_finish_reading(s, &r, false)) {
        kafka_mistake_fit fit = fit_of(&compact_client_id, &r);
        kafka_add_fit(s, &fit);
    }
}

static void
try_other_header(kafka_mistake_search *s)
{
    constexpr int rarity = -2; /* It is the most common mistake of all. */
    int16_t flexible = s->header->flexible.first;
    int16_t other = kafka_header_of(s->body, s->version) >= flexible ? flexible - 1 : flexible;
    kafka_reading header, r;

    kafka_read_header(s, &header, other, (kafka_change){});
    kafka_begin_body(s, &r, &header, s->version);

    kafka_mistake_fit fit = { .kind = KAFKA_OTHER_HEADER, .first.at = r.offset - 1, .version = other };
    if (kafka_finish_reading(s, &r, true)) {
        fit.evidence = r.evidence - rarity;
        fit.print = r.print;
        kafka_add_fit(s, &fit);
    }
}

/* The nearest version that fits, the older one first. */
static void
try_other_versions(kafka_mistake_search *s)
{
    for (int step = 1; step <= 2 * (s->body->versions.last - s->body->versions.first); step++) {
        int16_t other = (int16_t)(step % 2 ? s->version - (step + 1) / 2 : s->version + step / 2);
        if (!kafka_has_version(s->body, other))
            continue;

        kafka_reading header, r;
        bool has_other_header = kafka_header_of(s->body, other) != kafka_header_of(s->body, s->version);
        if (has_other_header)
            kafka_read_header(s, &header, kafka_header_of(s->body, other), (kafka_change){});
        kafka_begin_body(s, &r, has_other_header ? &header : s->due_header, other);

        kafka_mistake_fit fit = { .kind = KAFKA_OTHER_VERSION, .first.at = r.offset, .version = other };
        if (kafka_finish_reading(s, &r, false) && kafka_is_distinctive(s->reader, fit.first.at)) {
            fit.evidence = r.evidence;
            fit.print = r.print;
            kafka_add_fit(s, &fit);
            return;
        }
    }
}

/* --------------------------------------------------------------------------------------------------------- the body */

/*
 * librdkafka asks for the metadata of all topics with four zeros in the place of a null array (its issue 5049). Kafka
 * reads the null that was meant, and ignores the three bytes that are left. Those are reported, and the values stand.
 */
static bool
is_padded_null(const kafka_mistake_search *s, const kafka_mistake_fit *fit)
{
    const kafka_reader *r = s->reader;

    if (s->body != kafka_api_of(KAFKA_API_METADATA)->request || r->failure != KAFKA_FINE || r->checks.flaw.kind ||
        fit->count != 1)
        return false;
    return fit->first.rule == KAFKA_FIXED_COUNTS && pntoh32(r->data + fit->first.at) == 0;
}

/* Does the mistake only explain the spare bytes of a message whose values Kafka reads as they were meant? */
static bool
follows_all_values(const kafka_mistake_search *s, const kafka_deviation *first, const kafka_reading *trunk)
{
    if (s->reader->failure != KAFKA_FINE || s->reader->checks.flaw.kind)
        return false;
    return first->at >= s->reader->offset || (first->is_at_end && first->length > 0 && trunk->depth == 1);
}

/* Reads on from where `trunk` stands, with the mistake. Returns whether the message then decodes. */
static bool
try_mistake(kafka_mistake_search *s, const encoder_mistake *mistake, const kafka_reading *trunk)
{
    const kafka_place *place = mistake->scope == KAFKA_THROUGHOUT ? nullptr : trunk->next;
    unsigned needed = mistake->rules & ~(unsigned)KAFKA_LIMITING_RULES;
    kafka_reading r;

    kafka_branch_reading(&r, trunk, (kafka_change){ mistake->rules, mistake->size, place });
    if (!kafka_finish_reading(s, &r, false))
        return false;

    kafka_mistake_fit fit = fit_of(mistake, &r);
    bool is_convincing = mistake->kind != KAFKA_PLAIN_COUNT || kafka_is_distinctive(s->reader, s->start->offset);
    if (fit.is_local && follows_all_values(s, &r.first, trunk))
        s->evidence_of_last_extra = MAX(s->evidence_of_last_extra, fit.evidence);
    else if ((r.applied & needed) == needed && is_convincing)
        kafka_add_fit(s, &fit);
    return true;
}

static bool
has_fixed_size(const kafka_place *place)
{
    return place->size > 0 && !place->is_array;
}

/*
 * Within a run of fields of a fixed size, the mistakes that add or remove the same number of bytes all fit or all fail.
 * Returns a bit for that number, or 0 if the mistake is of another kind.
 */
static uint64_t
bit_of_shift(const encoder_mistake *mistake, const kafka_place *place)
{
    constexpr unsigned no_shift = 32;

    if (mistake->rules == KAFKA_EXTRA_NUMBERS)
        return UINT64_C(1) << (no_shift + mistake->size);
    if (!has_fixed_size(place))
        return 0;
    if (mistake->rules == KAFKA_FOREIGN_FIELDS)
        return UINT64_C(1) << (no_shift + place->size);
    if (mistake->rules == KAFKA_OMITTED_FIELDS || mistake->rules == KAFKA_RESIZED_NUMBERS)
        return UINT64_C(1) << (no_shift + mistake->size - place->size);
    return 0;
}

/*
 * A misreading seldom lasts long, so a single wrong value is sought only shortly before the step at which the usual
 * reading stops. But the count of an array of structs takes effect only after all of its elements.
 */
static bool
may_be_wrong_value(const kafka_mistake_search *s, const kafka_reading *trunk)
{
    constexpr uint32_t longest_misreading = 256; /* steps */

    if (trunk->offset == trunk->end || s->reader->data[trunk->offset] == 0) /* That may be a right null. */
        return false;
    return trunk->next->type == KAFKA_STRUCT_PLACE || s->usual->steps - trunk->steps <= longest_misreading;
}

/* What the trials have covered. */
typedef struct {
    unsigned *at_place;     /* the rules that were tried at each place, by its index */
    unsigned anywhere;      /* those that were tried at any place */
    uint64_t failed_shifts; /* in the current run of fields: see bit_of_shift() */
} coverage;

static void
try_next_place(kafka_mistake_search *s, const kafka_reading *trunk, kafka_scope widest, coverage *tried)
{
    const kafka_place *place = trunk->next;
    unsigned *tried_here = &tried->at_place[place - trunk->open[0].place];
    unsigned rules = kafka_rules_of_next_step(trunk), new_rules = rules & ~*tried_here;
    unsigned of_value = may_be_wrong_value(s, trunk) ? rules & (KAFKA_PLAIN_COUNTS | KAFKA_PLAIN_LENGTHS) : 0;

    for (const encoder_mistake *m = mistakes; (new_rules || of_value) && m < mistakes + array_length(mistakes); m++) {
        if (!(m->rules & (new_rules | of_value)) || m->scope > widest)
            continue;
        if (!(m->rules & (m->scope == KAFKA_IN_ONE_VALUE ? of_value : new_rules)))
            continue;
        if (m->scope == KAFKA_THROUGHOUT && (m->rules & tried->anywhere))
            continue;
        if (m->rules == KAFKA_RESIZED_NUMBERS && m->size == place->size)
            continue;

        uint64_t shift = bit_of_shift(m, place);
        if (!(tried->failed_shifts & shift) && !try_mistake(s, m, trunk))
            tried->failed_shifts |= shift;
    }
    *tried_here |= rules;
    tried->anywhere |= rules;
    if (!has_fixed_size(place) && !(rules & KAFKA_FOREIGN_FIELDS))
        tried->failed_shifts = 0;
}

/* Each mistake branches off from the usual reading at the first step in which it could make a difference. */
static void
try_table(kafka_mistake_search *s, kafka_scope widest)
{
    size_t place_count = (size_t)s->start->open[0].place->below + 1;
    coverage tried = { .at_place = wmem_alloc0_array(s->reader->pinfo->pool, unsigned, place_count) };
    kafka_reading trunk;

    kafka_branch_reading(&trunk, s->start, (kafka_change){});
    while (trunk.steps < s->usual->steps && !trunk.has_unknown_tag && !trunk.has_binary_text) {
        try_next_place(s, &trunk, widest, &tried);
        kafka_read_place(&trunk);
    }
}

void
kafka_find_encoder_mistakes(kafka_mistake_search *s, kafka_scope widest)
{
    try_other_header(s);
    if (widest >= KAFKA_THROUGHOUT)
        try_compact_client_id(s);
    try_other_versions(s);
    if (s->start->state == KAFKA_IS_READING)
        try_table(s, widest);
    for (unsigned i = 0; i < s->fit_count; i++)
        if (is_padded_null(s, &s->fits[i]))
            s->fit_count = 0;
}
