/* metadata_log.h
 * What the records of KRaft's metadata log say about brokers and voters (KIP-631, KIP-853)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_METADATA_LOG_H
#define KAFKA_DIAGNOSIS_MODEL_METADATA_LOG_H

#include "cluster/connections.h"

#define KAFKA_MAX_VOTERS 12 /* of a larger quorum, the voters are not known */

/** The node IDs of the voters, in ascending order. */
typedef struct {
    int32_t ids[KAFKA_MAX_VOTERS];
    unsigned count; /* 0: unknown */
} kafka_voters;

/** A record that fences or unfences a broker, or begins its controlled shutdown. In packet scope. */
typedef struct kafka_broker_change {
    const struct kafka_broker_change *next;
    int64_t epoch;
    int32_t id;
    bool fences, unfences, begins_shutdown;
    bool moves_leaders; /* the records just before it, in its batch, give partitions other leaders */
    bool is_news;       /* it was committed during the capture, and is not part of a registration */
} kafka_broker_change;

/** How far the log of a cluster has been read. Initially zero. */
typedef struct {
    int32_t epoch;        /* of the last batch that was read */
    int64_t next_offset;  /* after that batch; 0: none was read */
    int64_t first_end;    /* the first high watermark in this part of the capture: the records below it are old */
    uint32_t first_frame; /* that has it; 0: none */
    kafka_voters voters;  /* at `next_offset` */
    const kafka_broker_change *changes; /* in the last response; valid only while that is analyzed */
} kafka_metadata_log;

/**
 * Applies a Fetch response for the log. Each batch is read once, however many nodes fetch it. Batches that are
 * compressed, as Kafka's never are, or not wholly captured, are left out, as are records that do not decode.
 */
void kafka_read_metadata_log(kafka_metadata_log *log, packet_info *pinfo, const kafka_message_summary *response);

/** Have the old records been passed, so that the voters are the current ones? */
static inline bool
kafka_is_up_to_date(const kafka_metadata_log *log)
{
    return log->first_frame != 0 && log->next_offset >= log->first_end;
}

/** Adds a voter unless it is among them. False if there is no room. */
bool kafka_add_voter(kafka_voters *voters, int32_t id);

/** Is the node among them? */
bool kafka_is_voter(const kafka_voters *voters, int32_t id);

#endif
