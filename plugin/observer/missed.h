/* missed.h
 * Whether Kafka traffic of a connection could not be read, and why
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OBSERVER_MISSED_H
#define KAFKA_OBSERVER_MISSED_H

#include "conversation/connection.h"

typedef enum {
    /* Of one side of a connection */
    KAFKA_MISSED_PACKETS,   /* the capture has dropped packets */
    KAFKA_MISSED_DIRECTION, /* it has only the other direction */
    KAFKA_MISSED_SKIPPED,   /* Wireshark skips bytes, because of their IP length: see stream/big_tcp.h */
    KAFKA_MISSED_TLS,       /* bytes stay encrypted */
    KAFKA_MISSED_SNAPLEN,   /* the snapshot length has cut a packet */
    KAFKA_MISSED_MIRROR,    /* a packet was cut before it reached the capture */
    KAFKA_MISSED_VERSIONS,  /* a message has an unknown API or version; both sides count as the client's */
    KAFKA_MISSED_OVERSIZED, /* a request is above the preference kafka.max_message_size */

    /* Only for the statistics: see statistics/missed_traffic.h */
    KAFKA_MISSED_TOPICS,          /* a selector may have left out a topic that has no name */
    KAFKA_MISSED_FIRST_RESPONSES, /* a request precedes the capture */
    KAFKA_MISSED_RECORDS,         /* kafka,records could not read all records of a message */
    KAFKA_MISSED_ERRORS,          /* kafka,list could not read a response to its end */
    KAFKA_MISSED_PORT,            /* a connection with requests was left to the dissector of its port */
    KAFKA_MISSED_RECORDING,       /* `kafkashark run` could not store all traffic */
    KAFKA_MISSED_SCHEMAS,         /* a version was assumed, because its schema is missing */
    KAFKA_MISSED_KINDS
} kafka_missed;

/** The names of the kinds in JSON lines. */
extern const char *const kafka_missed_names[KAFKA_MISSED_KINDS];

/**
 * Returns a bit for each kafka_missed that applies to what one side has sent, as far as the first pass has come. The
 * verdict of the diagnosis and every check of the commands rest on this.
 *
 * What precedes or follows the capture is not missed. Nothing is missed of another protocol, or of a connection that is
 * not known to be Kafka's by its messages or its port.
 */
unsigned kafka_missed_of(const kafka_direction *sender);

/** The bits of both sides. */
static inline unsigned
kafka_missed_in(const kafka_connection *connection)
{
    return kafka_missed_of(connection->from_client) | kafka_missed_of(connection->from_broker);
}

/** Returns a frame that shows what kafka_missed_of() has found. */
uint32_t kafka_frame_of_missed(const kafka_direction *sender, kafka_missed kind);

#endif
