/* totals.h
 * What the capture adds up to: its connections, and the other frames, which say why no Kafka traffic was found
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_TOTALS_H
#define KAFKA_DIAGNOSIS_MODEL_TOTALS_H

#include "cluster/connections.h"

typedef struct {
    uint64_t connections, messages;
    uint64_t legacy_messages; /* of the messages: those of Kafka 0.7 */
    uint64_t ignored;         /* further connections, which carry another protocol */
    unsigned endpoints;
    uint64_t cut_frames; /* of no known connection: the snapshot length leaves too little to recognize Kafka */
    uint64_t log_frames; /* from a broker's files */
    uint64_t failed;     /* of the connections: attempts that were never accepted */
} kafka_totals;

/** Adds a connection that is retired, or that the end of the capture finds. */
void kafka_add_to_totals(const kafka_connection *connection);

kafka_totals kafka_capture_totals(void);

/** Does `test` hold for the client and broker of any connection with missed traffic? See observer/missed.h. */
bool kafka_has_missed(bool (*test)(const kafka_client *client, const kafka_broker *broker));

/** Counts a frame of no known connection, if findings are listed. `segment` is NULL if no TCP header was found. */
void kafka_count_other_frame(const packet_info *pinfo, const kafka_tcp_segment *segment);

/** The port with the most TCP segments among those frames; 0 if there are none. */
uint32_t kafka_busiest_other_port(void);

#endif
