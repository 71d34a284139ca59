/* topic_proofs.h
 * Infers the name of a topic ID from a batch that crosses the wire under both
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_TOPIC_PROOFS_H
#define KAFKA_CLUSTER_TOPIC_PROOFS_H

#include <epan/prefs.h>

#include "summary/message_summary.h"
#include "wireshark/compat.h"

/*
 * A batch is the same if its broker, partition, CRC, timestamp and offset are. It proves a name if it is first produced
 * and acknowledged, and then fetched, once under the ID and once under the name.
 *
 * Two topics may hold the same batches at the same offsets, because a producer writes each record to both, or because
 * an application copies one to the other. An ID that shows a sign of that is ambiguous. It loses the name that was
 * inferred for it, and never gets another.
 */

/** The preference. */
extern kafka_pref_bool kafka_infers_topic_names;

/**
 * Examines a message of an API with records, on the first pass. Its summary must have the partitions with their
 * records, offsets and errors. `r` is the reader of the message.
 */
void kafka_look_for_topic_proofs(const kafka_message_summary *message, const kafka_reader *r);

/** Can the next message give a name to a topic ID? */
bool kafka_may_prove_name(void);

/** Registers the preference. */
void kafka_register_topic_proofs(module_t *module);

#endif
