/* changed_rules.h
 * Lets a trial read a message by other rules than the protocol's, as a faulty encoder may have written it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_CHANGED_RULES_H
#define KAFKA_TYPES_CHANGED_RULES_H

#include "reader.h"

/** Each applies throughout the message. A count is that of an array; a length is that of a string, bytes or records. */
enum {
    KAFKA_FIXED_COUNTS = 1 << 0,    /* an int32 where a compact count is due */
    KAFKA_FIXED_LENGTHS = 1 << 1,   /* an int16 or int32 where a compact length is due */
    KAFKA_COMPACT_COUNTS = 1 << 2,  /* the opposite of the first */
    KAFKA_COMPACT_LENGTHS = 1 << 3, /* the opposite of the second */
    KAFKA_PLAIN_COUNTS = 1 << 4,    /* a compact count is N instead of N + 1 */
    KAFKA_PLAIN_LENGTHS = 1 << 5,
    KAFKA_BARE_STRUCTS = 1 << 6,        /* nested structs have no tag count, unless they are in a tagged field */
    KAFKA_BARE_TAGGED_STRUCTS = 1 << 7, /* those in a tagged field have none */
    KAFKA_ONLY_AT_END_OF_TAG = 1 << 8,  /* the rule before applies only where the tagged field has no byte left */
    KAFKA_UNMARKED_STRUCTS = 1 << 9,    /* a nullable struct has a marker only if it is null */
    KAFKA_ZERO_MARKERS = 1 << 10,       /* the marker 0 means null */
    KAFKA_IGNORED_TAG_SIZES = 1 << 11,  /* a known tagged field ends with its content, whatever its size says */
    KAFKA_COMPACT_IN_TAGS = 1 << 12     /* the first two rules do not apply within tagged fields */
};

#define KAFKA_LONGEST_PREFIX  5 /* bytes of a length */
#define KAFKA_MAX_NULL_FIELDS 8

/** A place where a changed rule has made a difference. */
typedef struct {
    unsigned rule;
    int hf;              /* for a tag count, the tagged field that has the struct; 0: none */
    uint32_t at, length; /* of the bytes that were sent; the length is 0 if they are missing */
    uint32_t due_length;
    uint8_t due[KAFKA_LONGEST_PREFIX]; /* the bytes that the protocol requires instead */
    uint32_t number;                   /* of a plain count or length: N */
} kafka_deviation;

typedef struct kafka_changed_rules {
    unsigned rules;
    int only_hf;       /* only the count or length of this field has another kind; 0: any may */
    uint32_t plain_at; /* the compact count or length at this offset is N as well; 0: none */

    /* What the trial finds. */
    unsigned applied;        /* the rules that have made a difference … */
    unsigned count;          /* … and in how many places */
    kafka_deviation first;   /* of those */
    uint32_t previous_plain; /* the offset of the last compact count or length before `plain_at`; 0: none */
    int null_fields[KAFKA_MAX_NULL_FIELDS]; /* the first fields with a compact null, each once; 0: no more */
} kafka_changed_rules;

/** Makes a quiet reader without a tree read by these rules. The capture must hold all of its message. */
void kafka_change_rules(kafka_reader *r, kafka_changed_rules *changes);

/* The rest is for the files of the types, which call it if the reader has changed rules. */

/** The kind of the length that was sent where one of the kind `due` belongs. `failure` tells a count from a length. */
length_kind kafka_sent_kind(const kafka_reader *r, int hf, length_kind due, kafka_expert failure);

/** Returns what is meant by the `number` that was read at r->offset, from `prefix` bytes of the kafka_sent_kind(). */
int64_t kafka_meant_length(kafka_reader *r, int hf, length_kind due, kafka_expert failure, int64_t number,
                           uint32_t prefix);

/** Does the struct end at r->offset, without a tag count? */
bool kafka_lacks_tag_count(kafka_reader *r);

/** Takes the marker of a nullable struct, if it has one. Returns whether the struct is present. */
bool kafka_take_changed_marker(kafka_reader *r, int hf, int8_t null);

/** Takes a tagged field from its size on, which has `prefix` bytes. The trial fails at an unknown one. */
void kafka_take_changed_tag(kafka_reader *r, kafka_dissect_tagged dissect, uint32_t tag, uint32_t size,
                            uint32_t prefix);

#endif
