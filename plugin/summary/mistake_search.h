/* mistake_search.h
 * The trials in the search for the likely mistake in a message, and what they find
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_MISTAKE_SEARCH_H
#define KAFKA_SUMMARY_MISTAKE_SEARCH_H

#include "likely_mistake.h"
#include "types/changed_rules.h"

#define KAFKA_MIN_EVIDENCE 3 /* bytes of the body other than 0x00 and 0xff: fewer fit many readings */

typedef struct {
    const kafka_reader *reader; /* as a tolerant trial of the message has left it */
    const kafka_message *header, *body;
    int16_t version;
    uint32_t start;       /* of the body; 0: the header cannot be read */
    int64_t budget;       /* in bytes */
    kafka_mistake *found; /* in the order in which they were added */
} kafka_mistake_search;

/** One reading of a header or a body. */
typedef struct {
    const kafka_message *part;
    int version;
    uint32_t offset;              /* the trial fails if this is 0 */
    kafka_changed_rules *changes; /* NULL: the protocol's rules */
    kafka_role_callback on_role;  /* may be NULL */
    void *context;
} kafka_reading;

/** The bytes that all trials of the message may read together. */
int64_t kafka_budget_for(const kafka_reader *r);

/** Returns the reader as the trial leaves it. Beyond the budget, each trial fails. */
kafka_reader kafka_try_reading(kafka_mistake_search *s, kafka_reading reading);

/** Is this UTF-8 without control characters? A string that has one has taken in the field after it. */
bool kafka_is_credible_text(const uint8_t *bytes, uint32_t length);

/** The role callback that makes a trial fail at a string that is not credible. */
void kafka_check_string(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value);

/** The offset after the header in this version; 0 if the message has no such header. `changes` may be NULL. */
uint32_t kafka_end_of_header(kafka_mistake_search *s, int version, kafka_changed_rules *changes);

/** Are the bytes from `offset` to the end of the message a credible body in this version? `changes` may be NULL. */
bool kafka_body_fits(kafka_mistake_search *s, uint32_t offset, int version, kafka_changed_rules *changes);

/** Does the message have `needed` bytes other than 0x00 and 0xff, from `offset` on? */
bool kafka_has_evidence(const kafka_reader *r, uint32_t offset, unsigned needed);

/** Adds a mistake to those that were found, unless one of its kind has the same first wrong byte. */
void kafka_add_mistake(kafka_mistake_search *s, kafka_mistake_kind kind, uint32_t at, const char *format, ...)
    G_GNUC_PRINTF(4, 5);

#endif
