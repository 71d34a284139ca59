/* packet.h
 * How kafkashark-log writes a broker's files into packets
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOGS_PACKET_H
#define KAFKA_LOGS_PACKET_H

#include <stdint.h>

/*
 * "Exported PDU" packets name the dissector, but have no tag for a file, a topic or a position. So this stands before
 * what is from the file, numbers big-endian:
 *
 *   int8    version of this header, 1
 *   int8    what the packet holds: kafka_log_content
 *   int32   partition, -1: not known
 *   int64   offset at which the segment begins, by the file's name; -1: not known
 *   int64   position in the file, in bytes
 *   int32   size of the batch, or of the other content
 *   int32   where in that this packet begins: what is larger than a packet may be goes into several
 *   string  topic, with an int16 as length; empty: not known
 *   string  path of the file
 *   int16   number of findings, in the last packet of a batch: what is wrong with the log there. For each:
 *     int8    kafka_log_finding
 *     int32   number of the entry in an index; else 0
 *     int64   two numbers
 *     int64
 */
#define KAFKA_LOG_DISSECTOR "kafkashark.log"
#define KAFKA_LOG_VERSION 1

typedef enum {
    KAFKA_LOG_RECORDS,                  /* a batch, or a message of format 0 or 1 */
    KAFKA_LOG_OFFSET_INDEX,             /* for each entry an int32 offset, relative to the segment's, and position */
    KAFKA_LOG_TIME_INDEX,               /* for each entry an int64 timestamp and an int32 relative offset */
    KAFKA_LOG_TRANSACTION_INDEX,        /* for each entry an int16 version and an AbortedTxn */
    KAFKA_LOG_PRODUCERS,                /* an int16 version and a ProducerSnapshot */
    KAFKA_LOG_CHECKPOINT,               /* text: version, number of entries, entries of two or three words */
    KAFKA_LOG_PROPERTIES,               /* text: names and values */
    KAFKA_LOG_JSON,
    KAFKA_LOG_CONTENTS
} kafka_log_content;

/* The byte order mark that an editor may have put before text. */
#define KAFKA_LOG_BOM "\xef\xbb\xbf"

/* Bytes of an entry. */
#define KAFKA_LOG_INDEX_ENTRY 8
#define KAFKA_LOG_TIME_ENTRY 12
#define KAFKA_LOG_TRANSACTION_ENTRY 34
#define KAFKA_LOG_ENTRIES 1000          /* of an index in a packet, at most */

/** The same by the kind of index; 0: it is none. */
static inline uint32_t
kafka_log_entry_size(kafka_log_content content)
{
    switch (content) {
    case KAFKA_LOG_OFFSET_INDEX:
        return KAFKA_LOG_INDEX_ENTRY;
    case KAFKA_LOG_TIME_INDEX:
        return KAFKA_LOG_TIME_ENTRY;
    case KAFKA_LOG_TRANSACTION_INDEX:
        return KAFKA_LOG_TRANSACTION_ENTRY;
    default:
        return 0;
    }
}

typedef enum {
    KAFKA_LOG_TORN,                     /* so many of so many bytes of the batch were written */
    KAFKA_LOG_GOES_BACK,                /* the offset of the batch, and the last one before it */
    KAFKA_LOG_GAP,                      /* first and last offset that are missing before the batch */
    KAFKA_LOG_OLDER_EPOCH,              /* the leader epoch of the batch, and the newer one before it */
    KAFKA_LOG_OTHER_EPOCH,              /* the same, and the one by the partition's leader-epoch-checkpoint */
    KAFKA_LOG_OPEN_TRANSACTION,         /* its producer ID and its first offset */
    KAFKA_LOG_WRONG_ENTRY,              /* first and last offset of the batch at the entry's position; -1: none */
    KAFKA_LOG_OMITTED,                  /* how many findings are left out of the packet, and their total */
    KAFKA_LOG_FINDINGS
} kafka_log_finding;

#endif
