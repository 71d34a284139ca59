/* mistake_search.h
 * The trials in the search for the likely mistake in a message, and the likeliest of those that fit
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_MISTAKE_SEARCH_H
#define KAFKA_SUMMARY_MISTAKE_SEARCH_H

#include "likely_mistake.h"
#include "reading.h"

constexpr unsigned KAFKA_MAX_NAMED_MISTAKES = 3;

/** A mistake with which the whole message decodes. */
typedef struct {
    kafka_mistake_kind kind;
    int64_t evidence; /* of the reading, less the rarity of the mistake: see plausibility.h */
    bool is_local;    /* It is one of the many mistakes in a single place, some of which fit by chance. */
    uint64_t print;   /* of the reading */
    kafka_deviation first;
    unsigned count;   /* of the deviations */
    const char *text; /* of its row in the table; null: the words depend on the rule */
    int16_t version;  /* of the header or the body that was sent, for the two kinds of another version */
} kafka_mistake_fit;

typedef struct {
    const kafka_reader *reader; /* as a tolerant trial of the message has left it */
    const kafka_message *header, *body;
    int16_t version;
    int64_t budget; /* in bytes */

    /* By the protocol's rules: the whole header, the body up to its first field, and the body as far as it decodes. */
    const kafka_reading *due_header, *start, *usual;

    /* In descending order of evidence. The one beyond the limit shows that more fit than are named. */
    kafka_mistake_fit fits[KAFKA_MAX_NAMED_MISTAKES + 1];
    unsigned fit_count;

    /* Of an extra field after all others. That is not named, because Kafka reads all values as they were meant. */
    int64_t evidence_of_last_extra;
} kafka_mistake_search;

/** The bytes that all trials of the message may look at together. */
int64_t kafka_budget_for(const kafka_reader *r);

void kafka_read_header(kafka_mistake_search *s, kafka_reading *header, int16_t version, kafka_change change);

/** Leaves `r` at the first field of the body, with what that header has shown. It fails if the header's reading has. */
void kafka_begin_body(const kafka_mistake_search *s, kafka_reading *r, const kafka_reading *header, int16_t version);

/** Calls kafka_read_to_end() within the budget, and charges the work to that. */
bool kafka_finish_reading(kafka_mistake_search *s, kafka_reading *r, bool allows_unknown_tags);

/** Does the message have enough bytes other than 0x00 and 0xff from `offset` on? Fewer fit many readings. */
bool kafka_is_distinctive(const kafka_reader *r, uint32_t offset);

/** Keeps the fit if it is among the likeliest. Of those that say the same, it keeps only one. */
void kafka_add_fit(kafka_mistake_search *s, const kafka_mistake_fit *fit);

#endif
