/* levels.c
 * The corrections of the decoders that stored golden texts do not have
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "levels.h"

/* The first level that has each correction. The comment says what the earlier levels keep instead. */
static const kafka_level first_levels[KAFKA_CORRECTION_COUNT] = {
    /* Protobuf and Avro's strings are not checked, unions show no branch, and no value has a note or a doubt. */
    [KAFKA_CHECKS_VALUES] = KAFKA_LEVEL_OF_0_8,
    /* An Avro time that is beyond the calendar may get a wrong date. */
    [KAFKA_CHECKS_AVRO_DATES] = KAFKA_LEVEL_OF_0_8,
    /* A Protobuf type is not found if its declaration begins with `export` or `local`. */
    [KAFKA_READS_PROTOBUF_VISIBILITY] = KAFKA_LEVEL_OF_0_8,
    /* The version, time or offset that begins a value of Kafka's own is taken for a schema ID. */
    [KAFKA_DOUBTS_SCHEMA_IDS] = KAFKA_LEVEL_OF_0_8,
    /* MirrorMaker's records are not recognized by the names of their topics. */
    [KAFKA_READS_MIRROR_RECORDS] = KAFKA_LEVEL_OF_0_8,
    /* The response to a Produce request with acks=0 has no request. */
    [KAFKA_PAIRS_ACKS_0] = KAFKA_LEVEL_OF_0_8,
    /* A response before the first request is not read on other ports, and its inferred API is never in doubt. */
    [KAFKA_KEEPS_FIRST_RESPONSES] = KAFKA_LEVEL_OF_0_8,
    /* A topic whose name is unknown gets no hidden item with its ID. */
    [KAFKA_SHOWS_UNNAMED_TOPICS] = KAFKA_LEVEL_OF_0_8,
    /* The commit lag ignores the ends of partitions in ListOffsets responses. */
    [KAFKA_USES_LISTED_ENDS] = KAFKA_LEVEL_OF_0_8,
    /* Protobuf's indexes are taken as they are. Record headers, `import public` and the data do not decide a type. */
    [KAFKA_FINDS_PROTOBUF_TYPES] = KAFKA_LEVEL_OF_0_11,
    /* A key or value without bytes is an empty text, even if a record header names its schema. */
    [KAFKA_READS_EMPTY_VALUES] = KAFKA_LEVEL_OF_0_11,
    /* Avro in JSON stays undecoded, unless a record header names that encoding. */
    [KAFKA_DETECTS_AVRO_JSON] = KAFKA_LEVEL_OF_0_11,
    /* The Info column does not mention a partial batch that follows whole ones. */
    [KAFKA_NAMES_PARTIAL_BATCHES] = KAFKA_LEVEL_OF_0_11,
    /* Segments of BIG TCP in a tunnel over UDP are missing. */
    [KAFKA_READS_BIG_TUNNELS] = KAFKA_LEVEL_OF_0_11,
};

static kafka_level level_of_run = KAFKA_CURRENT_LEVEL;

void
kafka_set_level(kafka_level level)
{
    level_of_run = level;
}

bool
kafka_level_has(kafka_correction correction)
{
    return level_of_run >= first_levels[correction];
}
