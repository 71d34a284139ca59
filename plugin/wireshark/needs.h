/* needs.h
 * The optional work that the running statistics have asked for
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_NEEDS_H
#define KAFKA_WIRESHARK_NEEDS_H

/** A statistic declares these in its kafka_statistic. They then apply to the whole run, and to all of its output. */
typedef enum {
    /** Summaries have their records, with headers and with decoded keys and values. */
    KAFKA_NEEDS_RECORDS = 1 << 0,
    /** Writes keep their records even if the selectors rule them out. With selectors, writes get no JSON. */
    KAFKA_NEEDS_ALL_WRITES = 1 << 1,
    /** The JSON of each message is an outline, as types/json_writer.h describes. */
    KAFKA_NEEDS_OUTLINES = 1 << 2,
    /** The tree has a single item for the plain records of a batch, as records/packed.h describes. */
    KAFKA_NEEDS_PACKED_RECORDS = 1 << 3,
    /** The batches of all messages are indexed, so that a message with a tree can link to one without. */
    KAFKA_NEEDS_BATCH_INDEX = 1 << 4,
    /** The links of each batch are looked up in that index, even if no tree shows them. */
    KAFKA_NEEDS_BATCH_LINKS = 1 << 5,
    /** The observer adds its expert infos to the tree, even if tshark itself prints none. */
    KAFKA_NEEDS_EXPERT_INFOS = 1 << 6,
    /** The observer keeps all that a list of its findings requires. */
    KAFKA_NEEDS_FINDINGS = 1 << 7,
    /** The observer counts the traffic of each client. */
    KAFKA_NEEDS_CLIENT_COUNTS = 1 << 8,
    /** A program reads the output, and gets as data what people get as sentences. See expert_facts.h for an example. */
    KAFKA_NEEDS_FACTS = 1 << 9,
    /** Values in a declared format keep their types apart, so that runs can be compared. See embedded/binary_json.h. */
    KAFKA_NEEDS_COMPARABLE_VALUES = 1 << 10,
    /** Somebody waits for each line, and the capture may never end. See statistics/missed_traffic.h. */
    KAFKA_NEEDS_LIVE_LINES = 1 << 11,
    /** Every statistic has this: TLS on the port of another protocol is searched for Kafka (stream/foreign_tls.c). */
    KAFKA_NEEDS_TLS_ON_ANY_PORT = 1 << 12,
    /** Unless a filter names the field, a Fetch gets no hidden items for its session's topics, but the metadata log. */
    KAFKA_NEEDS_OWN_TOPICS = 1 << 13,
    /** The table of kafka,exchanges has the column `routine`. See statistics/switches.c. */
    KAFKA_NEEDS_ROUTINE_COLUMN = 1 << 14,
    /** Each connection to a broker's port is followed, even if none has a message. See observer/missed.h. */
    KAFKA_NEEDS_ALL_CONNECTIONS = 1 << 15,
    /** The items of messages are visible, and have the facts of types/item_facts.h. */
    KAFKA_NEEDS_ITEMS = 1 << 16,
    /** No mistake in one field is named, because the program takes a name as proof that it has guessed the API. */
    KAFKA_NEEDS_ONLY_WIDE_MISTAKES = 1 << 17,
    /** The observer keeps the frames in which a client receives records for a known group. */
    KAFKA_NEEDS_GROUP_FRAMES = 1 << 18,
} kafka_need;

/** The union of all declared needs. It must be complete before the first frame is dissected. */
extern unsigned kafka_declared_needs;

static inline bool
kafka_statistic_needs(kafka_need need)
{
    return (kafka_declared_needs & need) != 0;
}

#endif
