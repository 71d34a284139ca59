/* encoder_mistakes.h
 * The mistakes that encoders make, each of which changes the rules of a reading
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_ENCODER_MISTAKES_H
#define KAFKA_SUMMARY_ENCODER_MISTAKES_H

#include "mistake_search.h"

/** Where a mistake is made. A search that includes one of these also includes those before it. */
typedef enum {
    KAFKA_IN_ONE_VALUE,
    KAFKA_THROUGHOUT,
    KAFKA_IN_ONE_FIELD /* in each element that has it */
} kafka_scope;

/** In bits of evidence: a mistake in one field is one of many that could have been made. */
constexpr int KAFKA_RARITY_OF_PLACE = 6;

/** Adds the fit of each mistake with which the whole message decodes. */
void kafka_find_encoder_mistakes(kafka_mistake_search *s, kafka_scope widest);

#endif
