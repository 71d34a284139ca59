/* partitions.h
 * The leaders and replicas of partitions
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_PARTITIONS_H
#define KAFKA_DIAGNOSIS_MODEL_PARTITIONS_H

#include "cluster/connections.h"

/*
 * They are learned from Metadata, and from the current leader in a Produce or Fetch response (KIP-951). What a broker
 * with outdated metadata says is ignored if its leader epoch shows that.
 */

/** A table entry. */
typedef struct kafka_partition {
    const kafka_topic *topic;
    int32_t number;
    int32_t epoch;           /* or KAFKA_ABSENT */
    kafka_node *leader;      /* the last one; NULL: none was seen */
    kafka_replicas replicas; /* the count is 0 if they are unknown */
    uint64_t topic_id;       /* its first bytes; 0: unknown */
    bool is_offline;         /* it has no leader now */
    bool has_changed_leader; /* during the capture */

    /* What the current response has changed */
    const struct kafka_partition *next_changed;
    const kafka_node *former_leader; /* NULL: the leader is the same */
    bool is_reassigned;              /* the set of replicas is another one */
    uint64_t changed_by;             /* private */
} kafka_partition;

/** A bit for each replica that is offline or not in sync. */
static inline unsigned
kafka_missing_replicas(const kafka_replicas *replicas)
{
    return (((1U << replicas->count) - 1) & ~(unsigned)replicas->in_sync) | replicas->offline;
}

/** For sentences: the replicas whose bits are in `selected`, as in kafka_node_label(). */
kafka_label kafka_replica_labels(const kafka_cluster *cluster, const kafka_replicas *replicas, unsigned selected);

/** Applies a message that is not malformed. `request` is NULL if it is unknown. */
void kafka_update_partitions(kafka_connection *connection, const kafka_message_summary *message,
                             const kafka_request *request);

/** The partition in a row; NULL if nothing is known of it. */
const kafka_partition *kafka_partition_of(const kafka_connection *connection, const kafka_partition_row *row);

/** The first partition whose leader or replicas the current response has changed; NULL if there is none. */
const kafka_partition *kafka_changed_partitions(void);

/** Empties that list. To be called before each message. */
void kafka_forget_changes(void);

/** The number of brokers in the last Metadata response of a cluster; 0 if there was none. */
unsigned kafka_broker_count(const kafka_cluster *cluster);

#endif
