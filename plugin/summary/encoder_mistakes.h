/* encoder_mistakes.h
 * The mistakes that an encoder makes throughout a message, each of which changes a rule of the reader
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_ENCODER_MISTAKES_H
#define KAFKA_SUMMARY_ENCODER_MISTAKES_H

#include "mistake_search.h"

/** Adds each mistake of the table with which the whole message decodes to its last byte. */
void kafka_find_encoder_mistakes(kafka_mistake_search *s);

/** Adds the mistake if the message decodes with compact lengths of N, and the first is of a string that gains a letter.
 */
void kafka_find_shortened_strings(kafka_mistake_search *s);

/** Adds the mistake for each field with whose int32 or int16 length the message decodes, if all others are compact. */
void kafka_find_one_fixed_length(kafka_mistake_search *s);

/** Adds the mistake if the message decodes with a compact count or length of N in one place. */
void kafka_find_one_plain_count(kafka_mistake_search *s);

#endif
