/* words.h
 * A field's name as words, for summaries
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_WORDS_H
#define KAFKA_TYPES_WORDS_H

/** The forms of a name such as "PartitionData". */
typedef struct {
    const char *plain;    /* "partition data", without a final "Ms" */
    const char *singular; /* of an array's elements: "partition" */
    const char *plural;   /* "partitions" */
    bool names_unit;      /* it says bytes or seconds, so its value need not */
} kafka_words;

/** `name` is that of a registered field. The result stays valid. */
const kafka_words *kafka_words_of(const char *name);

#endif
