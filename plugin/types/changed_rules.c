/* changed_rules.c
 * Lets a trial read a message by other rules than the protocol's, as a faulty encoder may have written it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "changed_rules.h"

#define PRESENT 1 /* the marker of a nullable struct */

void
kafka_change_rules(kafka_reader *r, kafka_changed_rules *changes)
{
    r->checks.changes = changes;

    /*
     * The inline shortcuts of the types take only bytes that are known to be captured. So they now leave each field to
     * the functions that look at the rules, and need no test of their own that would slow down valid messages.
     */
    r->captured = 0;
}

static bool
has_rule(const kafka_reader *r, unsigned rule)
{
    return (r->checks.changes->rules & rule) != 0;
}

static void
deviate(kafka_reader *r, kafka_deviation deviation)
{
    kafka_changed_rules *changes = r->checks.changes;

    changes->applied |= deviation.rule;
    changes->count++;
    if (changes->count == 1)
        changes->first = deviation;
}

static void
set_due_varint(kafka_deviation *deviation, uint32_t number)
{
    for (; number >= 0x80; number >>= 7)
        deviation->due[deviation->due_length++] = (uint8_t)(number | 0x80);
    deviation->due[deviation->due_length++] = (uint8_t)number;
}

static void
set_due_length(kafka_deviation *deviation, length_kind kind, int64_t number)
{
    if (kind == LENGTH_COMPACT) {
        set_due_varint(deviation, (uint32_t)(number + 1));
    } else if (kind == LENGTH_INT16) {
        phton16(deviation->due, (uint16_t)number);
        deviation->due_length = sizeof(int16_t);
    } else {
        phton32(deviation->due, (uint32_t)number);
        deviation->due_length = sizeof(int32_t);
    }
}

/* The rule that gives a length another kind than is due. */
static unsigned
rule_for_kind(length_kind due, kafka_expert failure)
{
    if (failure == KAFKA_BAD_ARRAY_LENGTH)
        return due == LENGTH_COMPACT ? KAFKA_FIXED_COUNTS : KAFKA_COMPACT_COUNTS;
    return due == LENGTH_COMPACT ? KAFKA_FIXED_LENGTHS : KAFKA_COMPACT_LENGTHS;
}

length_kind
kafka_sent_kind(const kafka_reader *r, int hf, length_kind due, kafka_expert failure)
{
    int only_hf = r->checks.changes->only_hf;

    if (!has_rule(r, rule_for_kind(due, failure)) || (only_hf != 0 && hf != only_hf))
        return due;
    if (r->checks.open_tags > 0 && has_rule(r, KAFKA_COMPACT_IN_TAGS))
        return due;
    if (due != LENGTH_COMPACT)
        return LENGTH_COMPACT;
    return failure == KAFKA_BAD_STRING_LENGTH ? LENGTH_INT16 : LENGTH_INT32;
}

static void
add_null_field(kafka_changed_rules *changes, int hf)
{
    for (unsigned i = 0; i < KAFKA_MAX_NULL_FIELDS; i++) {
        if (changes->null_fields[i] == 0)
            changes->null_fields[i] = hf;
        if (changes->null_fields[i] == hf)
            return;
    }
}

int64_t
kafka_meant_length(kafka_reader *r, int hf, length_kind due, kafka_expert failure, int64_t number, uint32_t prefix)
{
    kafka_changed_rules *changes = r->checks.changes;
    kafka_deviation deviation = { .rule = rule_for_kind(due, failure), .hf = hf, .at = r->offset, .length = prefix };

    if (kafka_sent_kind(r, hf, due, failure) != due) {
        set_due_length(&deviation, due, number);
        deviate(r, deviation);
        return number;
    }
    if (due != LENGTH_COMPACT)
        return number;
    if (number == NULL_LENGTH)
        add_null_field(changes, hf);

    /* A compact length of 0 may be an empty field or a null, so it proves nothing. */
    deviation.rule = failure == KAFKA_BAD_ARRAY_LENGTH ? KAFKA_PLAIN_COUNTS : KAFKA_PLAIN_LENGTHS;
    deviation.number = (uint32_t)(number + 1);
    if (deviation.number > 0 && r->offset < changes->plain_at)
        changes->previous_plain = r->offset;
    if (!has_rule(r, deviation.rule) && r->offset != changes->plain_at)
        return number;
    if (deviation.number > 0)
        deviate(r, deviation);
    return deviation.number;
}

bool
kafka_lacks_tag_count(kafka_reader *r)
{
    unsigned rule = r->checks.open_tags > 0 ? KAFKA_BARE_TAGGED_STRUCTS : KAFKA_BARE_STRUCTS;

    if (r->failure != KAFKA_FINE || (r->depth == 0 && !r->structure)) /* the message itself is not nested */
        return false;
    if (!has_rule(r, rule) || (has_rule(r, KAFKA_ONLY_AT_END_OF_TAG) && left(r) > 0))
        return false;
    deviate(r, (kafka_deviation){ .rule = rule, .at = r->offset, .due = { 0 }, .due_length = 1 });
    if (r->checks.changes->count > tvb_reported_length(r->tvb)) /* Such a struct may have no bytes at all. */
        kafka_fail(r, KAFKA_TOO_MANY_ITEMS);
    return true;
}

bool
kafka_take_changed_marker(kafka_reader *r, int hf, int8_t null)
{
    int8_t marker = (int8_t)r->data[r->offset];
    kafka_deviation deviation = { .hf = hf, .at = r->offset, .due_length = 1 };

    if (marker != null && has_rule(r, KAFKA_UNMARKED_STRUCTS)) {
        deviation.rule = KAFKA_UNMARKED_STRUCTS;
        deviation.due[0] = PRESENT;
        deviate(r, deviation);
        return true;
    }
    if (marker != null && marker == 0 && has_rule(r, KAFKA_ZERO_MARKERS)) {
        deviation.rule = KAFKA_ZERO_MARKERS;
        deviation.length = 1;
        deviation.due[0] = (uint8_t)null;
        deviate(r, deviation);
    } else if (marker != null && marker != PRESENT) {
        kafka_fail(r, KAFKA_BAD_STRUCT_MARKER);
        return false;
    }
    r->offset++;
    return marker == PRESENT;
}

void
kafka_take_changed_tag(kafka_reader *r, kafka_dissect_tagged dissect, uint32_t tag, uint32_t size, uint32_t prefix)
{
    kafka_changed_rules *changes = r->checks.changes;
    kafka_deviation wrong_size = { .rule = KAFKA_IGNORED_TAG_SIZES, .at = r->offset, .length = prefix };
    uint32_t start = r->offset + prefix, end = r->end;
    bool ignores_size = has_rule(r, KAFKA_IGNORED_TAG_SIZES);

    r->offset = start;
    if (!ignores_size)
        r->end = start + MIN(size, left(r));
    r->checks.open_tags++;
    int hf = dissect ? dissect(r, NULL, tag) : 0;
    r->checks.open_tags--;

    /* Any bytes fit into an unknown tagged field, so a reading that needs one proves nothing. */
    if (hf == 0 || (r->offset - start != size && !ignores_size))
        kafka_fail(r, KAFKA_BAD_TAGGED_FIELD);
    if (r->failure != KAFKA_FINE)
        return;
    r->end = end;
    if (changes->first.hf == 0 && changes->first.at >= start)
        changes->first.hf = hf;
    if (r->offset - start != size) {
        wrong_size.hf = hf;
        set_due_varint(&wrong_size, r->offset - start);
        deviate(r, wrong_size);
    }
}
