/* reading.h
 * Reads a message by its table of places, with rules that may differ from the protocol's, as a faulty encoder's do
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_READING_H
#define KAFKA_SUMMARY_READING_H

#include "types/reader.h"

/** A count is that of an array; a length is that of a string, bytes or records. */
enum {
    KAFKA_FIXED_COUNTS = 1 << 0,    /* an int32 where a compact count is due */
    KAFKA_FIXED_LENGTHS = 1 << 1,   /* an int16 or int32 where a compact length is due */
    KAFKA_COMPACT_COUNTS = 1 << 2,  /* the opposite of the first */
    KAFKA_COMPACT_LENGTHS = 1 << 3, /* the opposite of the second */
    KAFKA_SHORT_COUNTS = 1 << 4,    /* an int16 where an int32 is due */
    KAFKA_SWAPPED_LENGTHS = 1 << 5, /* a length is an int16 instead of an int32, or the opposite */
    KAFKA_PLAIN_COUNTS = 1 << 6,    /* a compact count is N instead of N + 1 */
    KAFKA_PLAIN_LENGTHS = 1 << 7,
    KAFKA_BARE_STRUCTS = 1 << 8,        /* a nested struct has no tag count, unless it is in a tagged field */
    KAFKA_BARE_TAGGED_STRUCTS = 1 << 9, /* one in a tagged field has none */
    KAFKA_BARE_MESSAGE = 1 << 10,       /* the message itself has none */
    KAFKA_EXTRA_TAG_COUNTS = 1 << 11,   /* 0 follows a nested struct or an element that is to have no tag count */
    KAFKA_UNMARKED_STRUCTS = 1 << 12,   /* a nullable struct has a marker only if it is null */
    KAFKA_ZERO_MARKERS = 1 << 13,       /* the marker 0 means null */
    KAFKA_IGNORED_TAG_SIZES = 1 << 14,  /* a known tagged field ends with its content, whatever its size says */
    KAFKA_OMITTED_FIELDS = 1 << 15,
    KAFKA_FOREIGN_FIELDS = 1 << 16,  /* a field of other versions, or a tagged one, is sent among the plain fields */
    KAFKA_FOREIGN_STRUCTS = 1 << 17, /* Such a struct has only those of its fields that this version has. */
    KAFKA_RESIZED_NUMBERS = 1 << 18,
    KAFKA_EXTRA_NUMBERS = 1 << 19, /* a number that the schema does not have precedes the place */
    KAFKA_EXTRA_STRINGS = 1 << 20,

    /* These only limit other rules. */
    KAFKA_COMPACT_IN_TAGS = 1 << 21,    /* the first two rules do not apply within tagged fields */
    KAFKA_ONLY_AT_END_OF_TAG = 1 << 22, /* a struct is bare only where its tagged field has no byte left */
    KAFKA_ONLY_ONCE = 1 << 23,          /* the rules apply only to the next step */
    KAFKA_LIMITING_RULES = KAFKA_COMPACT_IN_TAGS | KAFKA_ONLY_AT_END_OF_TAG | KAFKA_ONLY_ONCE
};

typedef struct {
    unsigned rules;
    unsigned size;            /* of a resized or extra number, in bytes */
    const kafka_place *place; /* the only one to which the rules apply; null: they apply to all */
} kafka_change;

/** Where a changed rule has made a difference. */
typedef struct {
    unsigned rule;
    const kafka_place *place; /* for a tag count or for what precedes the end of a struct, that struct */
    bool is_at_end;           /* of that struct */
    uint32_t at, length;      /* of the bytes that were sent; the length is 0 if they are missing */
    int64_t number;           /* the count, length, size or marker that was meant … */
    unsigned due_size;        /* … and the bytes that the protocol requires for it; 0: a varint */
} kafka_deviation;

typedef enum : uint8_t {
    KAFKA_IS_READING,
    KAFKA_HAS_ENDED, /* with the last field of the schema, which need not be the last byte */
    KAFKA_RAN_OUT,   /* the message could be the beginning of a valid one */
    KAFKA_HAS_FAILED
} kafka_reading_state;

/** A struct whose fields are being read. */
typedef struct {
    const kafka_place *place;
    const kafka_place *tagged; /* the tagged field that is being read; null: none */
    uint32_t elements_left;    /* including this one */
    uint32_t tags_left;
    uint32_t lowest_tag;          /* that may follow */
    uint32_t size_at, content_at; /* of that tagged field … */
    uint32_t size, outer_end;     /* … its size, and the reading's end outside it */
    int16_t version;
    bool is_past_tag_count;
} kafka_open_place;

constexpr unsigned KAFKA_MAX_OPEN_PLACES = 12; /* twice the depth of Kafka's schemas; a deeper reading fails */

/** It holds all of its state, so a copy can go on by other rules without reading the beginning again. */
typedef struct {
    const kafka_reader *message; /* whose bytes must all be captured */
    const kafka_place *next;
    uint32_t values_left; /* of that place, if it is an array of a simple type whose count has been read */
    uint32_t offset, end;
    kafka_reading_state state;
    bool is_flexible;
    bool has_unknown_tag; /* Any bytes fit into one, so a reading that needs one proves nothing. */
    bool has_binary_text; /* A string that is no text has probably taken in the field after it. */
    int64_t evidence;     /* of all values so far: see plausibility.h */
    uint64_t print;       /* equal in readings that have found the same fields at the same offsets */
    uint32_t steps;       /* the calls of kafka_read_place() */
    uint32_t work;        /* the bytes that it has looked at, and 1 for each step */
    struct {
        uint32_t at, length; /* of the content on the wire */
    } records;               /* the last such field */

    kafka_change change;
    unsigned applied;      /* the rules that have made a difference … */
    unsigned count;        /* … and how often */
    kafka_deviation first; /* of those */

    unsigned depth, open_tags;
    kafka_open_place open[KAFKA_MAX_OPEN_PLACES];
} kafka_reading;

/** Begins to read a header or a body at `offset`, by the protocol's rules. It fails if that has no table of places. */
void kafka_begin_reading(kafka_reading *r, const kafka_reader *message, const kafka_message *part, int16_t version,
                         uint32_t offset);

/** Makes `branch` a copy of `r` that goes on with the change, and has done no work yet. */
void kafka_branch_reading(kafka_reading *branch, const kafka_reading *r, kafka_change change);

/** The rules that could make a difference in the next step. */
unsigned kafka_rules_of_next_step(const kafka_reading *r);

/** Reads r->next. The state must be KAFKA_IS_READING. */
void kafka_read_place(kafka_reading *r);

/**
 * Reads on until `work` reaches the budget. Returns whether the reading ends at the last byte, with text in all
 * strings. Rules for single integers and for absent fields must be limited to one place.
 */
bool kafka_read_to_end(kafka_reading *r, int64_t budget, bool allows_unknown_tags);

#endif
