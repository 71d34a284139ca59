/* reading.c
 * Reads a message by its table of places, with rules that may differ from the protocol's, as a faulty encoder's do
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "reading.h"

#include "plausibility.h"
#include "records/headers.h"
#include "types/omissions.h"

constexpr unsigned VARINT = 0; /* in place of a size */
constexpr int PRESENT = 1;     /* the marker of a nullable struct */

static const kafka_place extra_string = { .type = KAFKA_STRING_PLACE,
                                          .plain = { 0, KAFKA_NO_END },
                                          .nullable = { 0, KAFKA_NO_END } };

static kafka_open_place *
innermost(kafka_reading *r)
{
    return &r->open[r->depth - 1];
}

static void
stop(kafka_reading *r, kafka_reading_state state)
{
    if (r->state == KAFKA_IS_READING)
        r->state = state;
}

static void
run_out(kafka_reading *r)
{
    stop(r, r->open_tags > 0 ? KAFKA_HAS_FAILED : KAFKA_RAN_OUT);
}

static bool
has(kafka_reading *r, uint64_t length)
{
    if (length > r->end - r->offset)
        run_out(r);
    return r->state == KAFKA_IS_READING;
}

static void
deviate(kafka_reading *r, kafka_deviation deviation)
{
    r->applied |= deviation.rule;
    r->count++;
    if (r->count == 1)
        r->first = deviation;
}

static bool
is_due(const kafka_reading *r, const kafka_place *place)
{
    const kafka_open_place *open = &r->open[r->depth - 1];

    return open->tagged || kafka_is_among(open->version, place->plain);
}

/* The version that has the field, and is nearest to the given one. */
static int16_t
nearest_version(const kafka_place *place, int16_t version)
{
    kafka_place_versions range = kafka_own_versions(place);

    return (int16_t)CLAMP(version, range.first, range.end - 1);
}

/* A field of another version may be null if it may be so there. */
static bool
is_nullable(const kafka_reading *r, const kafka_place *place)
{
    int16_t version = r->open[r->depth - 1].version;

    return kafka_is_among(is_due(r, place) ? version : nearest_version(place, version), place->nullable);
}

static void
note_place(kafka_reading *r, const kafka_place *place)
{
    r->print = (r->print + (uintptr_t)place) * UINT64_C(0x100000001b3) + r->offset;
}

/* ----------------------------------------------------------------------------------------------------------- values */

/* These return 0 if the reading has stopped. */

static inline int64_t
take_integer(kafka_reading *r, unsigned size)
{
    if (!has(r, size))
        return 0;

    const uint8_t *bytes = r->message->data + r->offset;
    r->offset += size;
    if (size == sizeof(int32_t))
        return (int32_t)pntoh32(bytes);
    if (size == sizeof(int64_t))
        return (int64_t)pntoh64(bytes);
    return size == sizeof(int16_t) ? (int16_t)pntoh16(bytes) : (int8_t)*bytes;
}

static G_GNUC_NO_INLINE uint32_t
take_long_varint(kafka_reading *r)
{
    uint64_t number;
    uint32_t most = MIN(5, r->end - r->offset);
    uint32_t length = tvb_get_varint(r->message->tvb, (int)r->offset, most, &number, ENC_VARINT_PROTOBUF);
    if (length == 0 || number > INT32_MAX) {
        if (most < 5)
            run_out(r);
        stop(r, KAFKA_HAS_FAILED);
        return 0;
    }
    r->offset += length;
    return (uint32_t)number;
}

static inline uint32_t
take_varint(kafka_reading *r)
{
    if (!has(r, 1))
        return 0;
    return r->message->data[r->offset] < 0x80 ? r->message->data[r->offset++] : take_long_varint(r);
}

static bool
is_compact(const kafka_reading *r, const kafka_place *place)
{
    return r->is_flexible && r->open[0].version >= place->compact_from;
}

/* The rules that can change a count or a length. */
static unsigned
rules_of_length(const kafka_reading *r, const kafka_place *place, bool is_count)
{
    if (is_compact(r, place))
        return is_count ? KAFKA_FIXED_COUNTS | KAFKA_PLAIN_COUNTS : KAFKA_FIXED_LENGTHS | KAFKA_PLAIN_LENGTHS;
    return is_count ? KAFKA_COMPACT_COUNTS | KAFKA_SHORT_COUNTS : KAFKA_COMPACT_LENGTHS | KAFKA_SWAPPED_LENGTHS;
}

/* Takes a count or a length, and returns what it means. Null gives 0, because no content follows either. */
static uint32_t
take_length(kafka_reading *r, const kafka_place *place, bool is_count, unsigned rules)
{
    unsigned fixed = place->type == KAFKA_STRING_PLACE && !is_count ? sizeof(int16_t) : sizeof(int32_t);
    unsigned due = is_compact(r, place) ? VARINT : fixed, sent = due;
    unsigned rule = rules & rules_of_length(r, place, is_count);
    bool is_plain = (rule & (KAFKA_PLAIN_COUNTS | KAFKA_PLAIN_LENGTHS)) != 0;
    uint32_t at = r->offset;

    if (r->open_tags > 0 && (rules & KAFKA_COMPACT_IN_TAGS))
        rule = 0;
    if (rule == KAFKA_SHORT_COUNTS || rule == KAFKA_SWAPPED_LENGTHS)
        sent = due == sizeof(int16_t) ? sizeof(int32_t) : sizeof(int16_t);
    else if (rule != 0 && !is_plain)
        sent = due == VARINT ? fixed : VARINT;

    int64_t number = sent == VARINT ? (int64_t)take_varint(r) - (is_plain ? 0 : 1) : take_integer(r, sent);
    if (r->state != KAFKA_IS_READING)
        return 0;
    if (rule != 0 && (!is_plain || number > 0)) /* A plain 0 may also be a right null, so it proves nothing. */
        deviate(r, (kafka_deviation){ rule, place, false, at, r->offset - at, number + (due == VARINT), due });

    if (number < 0 && (number != NULL_LENGTH || is_count != place->is_array || !is_nullable(r, place)))
        stop(r, KAFKA_HAS_FAILED);
    r->evidence += kafka_evidence_of_number(number, r->offset - at);
    return (uint32_t)MAX(number, 0);
}

/* Is this UTF-8 without control characters? */
static bool
is_text(const uint8_t *bytes, uint32_t length)
{
    unsigned all_bits = 0;

    for (uint32_t i = 0; i < length; i++) {
        if (g_ascii_iscntrl(bytes[i]) && !g_ascii_isspace(bytes[i]))
            return false;
        all_bits |= bytes[i];
    }
    return all_bits < 0x80 || g_utf8_validate((const char *)bytes, (gssize)length, nullptr);
}

static void
take_string(kafka_reading *r, uint32_t length)
{
    uint32_t present = MIN(length, r->end - r->offset);

    if (is_text(r->message->data + r->offset, present)) {
        r->evidence += KAFKA_EVIDENCE_OF_LETTER * (int64_t)present;
        r->work += present;
    } else if (present == length) {
        r->evidence += KAFKA_EVIDENCE_OF_ODDITY;
        r->work += present;
        r->has_binary_text = true;
    } else {
        stop(r, KAFKA_HAS_FAILED);
    }
    if (has(r, length))
        r->offset += length;
}

static void
take_bytes(kafka_reading *r, uint32_t length)
{
    if (!has(r, length))
        return;
    r->evidence += kafka_evidence_of_bytes(r->message->data + r->offset, length);
    r->work += MIN(length, KAFKA_JUDGED_BYTES);
    r->offset += length;
}

/* The length of records also counts the bytes that the message has omitted. */
static void
take_records(kafka_reading *r, uint32_t at, uint32_t length)
{
    uint32_t prefix = r->offset - at, offset = r->offset;
    kafka_batch_header batch;

    r->records.at = r->offset;
    r->records.length = length;
    if (length > kafka_wire_length(r->message->tvb, at, r->end) - prefix) {
        run_out(r);
        return;
    }
    r->offset = at + MAX(kafka_kept_length(r->message->tvb, at, prefix + length), prefix);
    if (kafka_next_batch(r->message, &offset, r->offset, &batch))
        r->evidence += KAFKA_EVIDENCE_OF_BATCH;
    else
        r->evidence += kafka_evidence_of_bytes(r->message->data + offset, r->offset - offset);
}

static void
take_opaque(kafka_reading *r, unsigned size)
{
    if (!has(r, size))
        return;
    r->evidence += kafka_evidence_of_opaque(r->message->data + r->offset, size);
    r->offset += size;
}

static inline void
take_number(kafka_reading *r, unsigned size, bool is_bool)
{
    int64_t number = take_integer(r, size);

    if (r->state != KAFKA_IS_READING)
        return;
    if (!is_bool)
        r->evidence += kafka_evidence_of_number(number, size);
    else
        r->evidence += number == 0 || number == 1 ? 8 * (int)size - 1 : KAFKA_EVIDENCE_OF_ODDITY;
}

/* A misreading often finds a long array of integers, so the evidence of its first elements stands for all. */
static inline void
take_integers(kafka_reading *r, unsigned size, uint32_t count)
{
    constexpr uint32_t sample = 32;
    uint32_t taken = MIN(count, sample);
    int64_t before = r->evidence;

    for (uint32_t i = 0; i < taken; i++)
        take_number(r, size, false);
    r->work += taken * size;
    if (count > sample && has(r, (uint64_t)(count - sample) * size)) {
        r->offset += (count - sample) * size;
        r->evidence = before + (r->evidence - before) * count / sample;
    }
}

/* Takes a field that is no struct, or an element of such an array. */
static void
take_value(kafka_reading *r, const kafka_place *place, unsigned rules)
{
    uint32_t at = r->offset;

    r->work += place->size;
    if (place->type == KAFKA_OPAQUE_PLACE) {
        take_opaque(r, place->size);
    } else if (place->size > 0) {
        unsigned size = rules & KAFKA_RESIZED_NUMBERS ? r->change.size : place->size;
        if (size != place->size)
            deviate(r, (kafka_deviation){ .rule = KAFKA_RESIZED_NUMBERS, .place = place, .at = at, .length = size });
        take_number(r, size, place->type == KAFKA_BOOL_PLACE);
    } else {
        uint32_t length = take_length(r, place, false, rules);
        if (r->state != KAFKA_IS_READING)
            return;
        if (place->type == KAFKA_STRING_PLACE)
            take_string(r, length);
        else if (place->type == KAFKA_RECORDS_PLACE)
            take_records(r, at, length);
        else
            take_bytes(r, length);
    }
}

static void
take_extra_tag_count(kafka_reading *r, const kafka_place *place)
{
    deviate(r, (kafka_deviation){ .rule = KAFKA_EXTRA_TAG_COUNTS, .place = place, .at = r->offset, .length = 1 });
    if (take_integer(r, 1) != 0)
        stop(r, KAFKA_HAS_FAILED);
    r->evidence += 8;
}

/* Takes a field that the schema does not have. */
static void
take_extra(kafka_reading *r, const kafka_place *place, unsigned rules)
{
    uint32_t at = r->offset;
    bool is_at_end = place->type == KAFKA_END_PLACE;

    if (rules & KAFKA_EXTRA_STRINGS)
        take_value(r, &extra_string, 0);
    else
        take_number(r, r->change.size, false);
    deviate(r, (kafka_deviation){ .rule = rules,
                                  .place = is_at_end ? innermost(r)->place : place,
                                  .is_at_end = is_at_end,
                                  .at = at,
                                  .length = r->offset - at });
}

/* Takes the marker of a nullable struct, if it has one. Returns whether the struct is present. */
static bool
take_marker(kafka_reading *r, const kafka_place *place, unsigned rules)
{
    int null = innermost(r)->tagged ? 0 : NULL_LENGTH;
    uint32_t at = r->offset;
    int64_t marker = take_integer(r, 1);

    if (r->state != KAFKA_IS_READING)
        return false;
    if (marker != null && (rules & KAFKA_UNMARKED_STRUCTS)) {
        deviate(r, (kafka_deviation){ KAFKA_UNMARKED_STRUCTS, place, false, at, 0, PRESENT, 1 });
        r->offset = at;
        return true;
    }
    if (marker != null && marker == 0 && (rules & KAFKA_ZERO_MARKERS))
        deviate(r, (kafka_deviation){ KAFKA_ZERO_MARKERS, place, false, at, 1, null, 1 });
    else if (marker != null && marker != PRESENT)
        stop(r, KAFKA_HAS_FAILED);
    r->evidence += 7;
    return marker == PRESENT;
}

/* ---------------------------------------------------------------------------------------------------- tagged fields */

static void
open_tagged_field(kafka_reading *r, kafka_open_place *open)
{
    uint32_t tag = take_varint(r);

    open->size_at = r->offset;
    open->size = take_varint(r);
    open->content_at = r->offset;
    open->tags_left--;
    if (tag < open->lowest_tag)
        stop(r, KAFKA_HAS_FAILED);
    open->lowest_tag = tag + 1;

    const kafka_place *place = open->place + 1;
    while (place->type != KAFKA_END_PLACE && (place->tag != tag || !kafka_is_among(open->version, place->tagged)))
        place = kafka_place_after(place);
    if (place->type == KAFKA_END_PLACE) {
        r->has_unknown_tag = true;
        if (has(r, open->size))
            r->offset += open->size;
        return;
    }
    open->tagged = r->next = place;
    open->outer_end = r->end;
    if (!(r->change.rules & KAFKA_IGNORED_TAG_SIZES) && has(r, open->size))
        r->end = r->offset + open->size;
    r->open_tags++;
}

static void
close_tagged_field(kafka_reading *r, kafka_open_place *open)
{
    uint32_t size = r->offset - open->content_at;

    if (size == open->size)
        r->evidence += 14; /* of a known tag and its size */
    else if (r->change.rules & KAFKA_IGNORED_TAG_SIZES)
        deviate(r, (kafka_deviation){ KAFKA_IGNORED_TAG_SIZES, open->tagged, false, open->size_at,
                                      open->content_at - open->size_at, size, VARINT });
    else
        stop(r, KAFKA_HAS_FAILED);
    r->end = open->outer_end;
    r->next = open->place + open->place->below;
    r->open_tags--;
    open->tagged = nullptr;
}

/* The rule by which the innermost struct has a tag count too few or too many. */
static unsigned
rule_of_tag_count(const kafka_reading *r)
{
    if (!r->is_flexible) /* After the message itself, it would be a spare byte like any other. */
        return r->depth > 1 ? KAFKA_EXTRA_TAG_COUNTS : 0;
    if (r->depth == 1)
        return KAFKA_BARE_MESSAGE;
    return r->open_tags > 0 ? KAFKA_BARE_TAGGED_STRUCTS : KAFKA_BARE_STRUCTS;
}

static void
take_tag_count(kafka_reading *r, kafka_open_place *open, unsigned rules)
{
    unsigned rule = rules & rule_of_tag_count(r);

    open->is_past_tag_count = true;
    open->lowest_tag = 0;
    if ((rules & KAFKA_ONLY_AT_END_OF_TAG) && r->offset < r->end)
        rule = 0;
    if (rule == KAFKA_EXTRA_TAG_COUNTS) {
        take_extra_tag_count(r, open->place);
    } else if (rule != 0) {
        deviate(r, (kafka_deviation){ rule, open->place, true, r->offset, 0, 0, VARINT });
    } else if (r->is_flexible) {
        note_place(r, r->next);
        open->tags_left = take_varint(r);
        if (open->tags_left == 0 && r->state == KAFKA_IS_READING)
            r->evidence += 8;
    }
}

/* ----------------------------------------------------------------------------------------------- fields and structs */

static inline void
leave_field(kafka_reading *r, const kafka_place *place)
{
    if (innermost(r)->tagged)
        close_tagged_field(r, innermost(r));
    else
        r->next = kafka_place_after(place);
}

static void
enter_struct(kafka_reading *r, const kafka_place *place, uint32_t count, int16_t version)
{
    if (r->depth == KAFKA_MAX_OPEN_PLACES) {
        stop(r, KAFKA_HAS_FAILED);
        return;
    }
    r->open[r->depth++] = (kafka_open_place){ .place = place, .elements_left = count, .version = version };
    r->next = place + 1;
}

/* A struct takes one step here for its tag count, and one after each of its tagged fields. */
static void
read_end(kafka_reading *r, unsigned rules)
{
    kafka_open_place *open = innermost(r);

    if (!open->is_past_tag_count) {
        take_tag_count(r, open, rules);
        if (open->tags_left > 0)
            return;
    }
    if (open->tags_left > 0) {
        open_tagged_field(r, open);
        return;
    }
    open->is_past_tag_count = false;
    if (--open->elements_left > 0)
        r->next = open->place + 1;
    else if (--r->depth > 0)
        leave_field(r, open->place);
    else
        stop(r, KAFKA_HAS_ENDED);
}

static inline void
read_field(kafka_reading *r, const kafka_place *place, unsigned rules, int16_t version)
{
    uint32_t count = 1;

    note_place(r, place);
    if (place->is_array) {
        count = take_length(r, place, true, rules);
        has(r, count); /* Each element has a byte at least. */
    } else if (place->type == KAFKA_STRUCT_PLACE && is_nullable(r, place)) {
        count = take_marker(r, place, rules) ? 1 : 0;
    }
    if (count == 0) {
        leave_field(r, place);
    } else if (place->type == KAFKA_STRUCT_PLACE) {
        enter_struct(r, place, count, version);
    } else if (place->is_array) {
        r->values_left = count;
    } else {
        take_value(r, place, rules);
        leave_field(r, place);
    }
}

/* Takes the next element of an array of a simple type, or all if they are integers to which no rule applies. */
static void
read_element(kafka_reading *r, const kafka_place *place, unsigned rules)
{
    if (place->type == KAFKA_INTEGER_PLACE && !(rules & (KAFKA_RESIZED_NUMBERS | KAFKA_EXTRA_TAG_COUNTS))) {
        take_integers(r, place->size, r->values_left);
        r->values_left = 0;
    } else {
        take_value(r, place, rules);
        if (rules & KAFKA_EXTRA_TAG_COUNTS)
            take_extra_tag_count(r, place);
        r->values_left--;
    }
    if (r->values_left == 0)
        leave_field(r, place);
}

void
kafka_read_place(kafka_reading *r)
{
    const kafka_place *place = r->next;
    const kafka_open_place *open = innermost(r);
    unsigned rules = !r->change.place || r->change.place == place ? r->change.rules : 0;

    r->steps++;
    r->work++;
    if (rules & KAFKA_ONLY_ONCE)
        r->change.rules = 0;
    if (r->values_left > 0) {
        read_element(r, place, rules);
        return;
    }
    if ((rules & (KAFKA_EXTRA_NUMBERS | KAFKA_EXTRA_STRINGS)) && !open->is_past_tag_count)
        take_extra(r, place, rules);

    if (place->type == KAFKA_END_PLACE) {
        read_end(r, rules);
    } else if (rules & KAFKA_OMITTED_FIELDS) {
        deviate(r, (kafka_deviation){ .rule = rules, .place = place, .at = r->offset });
        leave_field(r, place);
    } else if (is_due(r, place)) {
        read_field(r, place, rules, open->version);
    } else if (rules & (KAFKA_FOREIGN_FIELDS | KAFKA_FOREIGN_STRUCTS)) {
        deviate(r, (kafka_deviation){ .rule = rules, .place = place, .at = r->offset });
        read_field(r, place, 0, rules & KAFKA_FOREIGN_STRUCTS ? open->version : nearest_version(place, open->version));
    } else {
        leave_field(r, place);
    }
}

/* Takes the next steps as long as they are single integers or absent fields to which no change applies. Most are. */
static inline void
take_plain_fields(kafka_reading *r)
{
    const kafka_open_place *open = innermost(r);
    const kafka_place *place = r->next;

    if (open->tagged || r->values_left > 0)
        return;
    for (; place->type != KAFKA_END_PLACE && place != r->change.place; place = kafka_place_after(place)) {
        if (kafka_is_among(open->version, place->plain)) {
            if (place->type != KAFKA_INTEGER_PLACE || place->is_array || place->size > r->end - r->offset)
                break;
            note_place(r, place);
            take_number(r, place->size, false);
            r->work += place->size;
        }
        r->work++;
    }
    r->next = place;
}

bool
kafka_read_to_end(kafka_reading *r, int64_t budget, bool allows_unknown_tags)
{
    while (r->state == KAFKA_IS_READING && r->work < budget) {
        take_plain_fields(r);
        kafka_read_place(r);
        if (r->has_binary_text || (r->has_unknown_tag && !allows_unknown_tags))
            return false;
    }
    return r->state == KAFKA_HAS_ENDED && r->offset == r->end;
}

/* The rules that can change a field that is no struct, or an element of such an array. */
static unsigned
rules_of_value(const kafka_reading *r, const kafka_place *place)
{
    if (place->size == 0)
        return rules_of_length(r, place, false);
    return place->type == KAFKA_OPAQUE_PLACE ? 0 : KAFKA_RESIZED_NUMBERS;
}

unsigned
kafka_rules_of_next_step(const kafka_reading *r)
{
    const kafka_place *place = r->next;
    const kafka_open_place *open = &r->open[r->depth - 1];
    unsigned rules = KAFKA_EXTRA_NUMBERS | KAFKA_EXTRA_STRINGS;

    if (r->values_left > 0)
        return rules_of_value(r, place) | KAFKA_EXTRA_TAG_COUNTS;
    if (place->type == KAFKA_END_PLACE)
        return open->is_past_tag_count ? KAFKA_IGNORED_TAG_SIZES : rules | rule_of_tag_count(r);
    if (!is_due(r, place))
        return KAFKA_FOREIGN_FIELDS | (place->type == KAFKA_STRUCT_PLACE ? KAFKA_FOREIGN_STRUCTS : 0);

    rules = open->tagged ? 0 : rules | KAFKA_OMITTED_FIELDS;
    if (place->is_array)
        return rules | rules_of_length(r, place, true);
    if (place->type != KAFKA_STRUCT_PLACE)
        return rules | rules_of_value(r, place);
    return is_nullable(r, place) ? rules | KAFKA_UNMARKED_STRUCTS | KAFKA_ZERO_MARKERS : rules;
}

void
kafka_begin_reading(kafka_reading *r, const kafka_reader *message, const kafka_message *part, int16_t version,
                    uint32_t offset)
{
    part = kafka_in_version(part, version);
    memset(r, 0, offsetof(kafka_reading, open));
    r->message = message;
    r->offset = offset;
    r->end = message->captured;
    r->is_flexible = kafka_is_flexible(part, version);
    if (part->places && offset <= r->end)
        enter_struct(r, part->places, 1, version);
    else
        stop(r, KAFKA_HAS_FAILED);
}

void
kafka_branch_reading(kafka_reading *branch, const kafka_reading *r, kafka_change change)
{
    memcpy(branch, r, offsetof(kafka_reading, open) + r->depth * sizeof *r->open);
    branch->change = change;
    branch->work = 0;
}
