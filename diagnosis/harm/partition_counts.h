/* partition_counts.h
 * How many partitions each topic is known to have
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_PARTITION_COUNTS_H
#define KAFKA_DIAGNOSIS_HARM_PARTITION_COUNTS_H

#include "diagnosis/core/analyzer.h"

/** Applies a Metadata, Produce or Fetch response. */
void kafka_note_partition_counts(const kafka_event *event);

/** A lower bound; 0 if nothing is known. `topic` may be NULL. */
int64_t kafka_partition_count(const kafka_cluster *cluster, const kafka_topic *topic);

#endif
