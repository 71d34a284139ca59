/* topic_references.h
 * Topics in the texts of findings, whose names the capture may show only later
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_TOPIC_REFERENCES_H
#define KAFKA_DIAGNOSIS_CORE_TOPIC_REFERENCES_H

#include "cluster/names.h"

/**
 * For the summary or the evidence of a finding: the name of a topic, or a reference to the topic if only its ID is
 * known. The result lasts as long as the capture.
 */
const char *kafka_mention_topic(const kafka_topic *topic);

/** The same for a command in advice. It becomes TOPIC if the name remains unknown, or is not safe in a shell. */
const char *kafka_topic_argument(const kafka_topic *topic);

/** Puts the current names in place of the references. Returns the text itself, which may be NULL, or a copy. */
char *kafka_with_topic_names(wmem_allocator_t *scope, const char *text);

#endif
