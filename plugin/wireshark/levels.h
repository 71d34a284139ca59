/* levels.h
 * The corrections of the decoders that stored golden texts do not have
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_LEVELS_H
#define KAFKA_WIRESHARK_LEVELS_H

#include <stdbool.h>

/*
 * A golden text is checked with the level of the decoders that wrote it, so that it still passes after a correction.
 * Everything else runs at the current level. python/kafkashark/levels.py has the same numbers.
 */
typedef enum {
    KAFKA_LEVEL_OF_0_7 = 1,
    KAFKA_LEVEL_OF_0_8,
    KAFKA_LEVEL_OF_0_11,
    KAFKA_CURRENT_LEVEL = KAFKA_LEVEL_OF_0_11
} kafka_level;

/** levels.c says what each of these corrects, and from which level on. */
typedef enum {
    KAFKA_CHECKS_VALUES,
    KAFKA_CHECKS_AVRO_DATES,
    KAFKA_READS_PROTOBUF_VISIBILITY,
    KAFKA_DOUBTS_SCHEMA_IDS,
    KAFKA_READS_MIRROR_RECORDS,
    KAFKA_PAIRS_ACKS_0,
    KAFKA_KEEPS_FIRST_RESPONSES,
    KAFKA_SHOWS_UNNAMED_TOPICS,
    KAFKA_USES_LISTED_ENDS,
    KAFKA_FINDS_PROTOBUF_TYPES,
    KAFKA_READS_EMPTY_VALUES,
    KAFKA_DETECTS_AVRO_JSON,
    KAFKA_NAMES_PARTIAL_BATCHES,
    KAFKA_READS_BIG_TUNNELS,
    KAFKA_CORRECTION_COUNT
} kafka_correction;

/** Sets the level for the whole run. This must happen before the first frame is dissected. */
void kafka_set_level(kafka_level level);

/** Returns whether the level of this run includes a correction. */
bool kafka_level_has(kafka_correction correction);

#endif
