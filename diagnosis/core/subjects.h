/* subjects.h
 * Whom findings and episodes are about, and which of them belong together
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_SUBJECTS_H
#define KAFKA_DIAGNOSIS_CORE_SUBJECTS_H

#include "cluster/connections.h"

/** Whom a finding is about. Occurrences with the same cause and subject are one finding. Any member may be NULL. */
typedef struct {
    const kafka_client *client;
    const kafka_broker *broker;
    const kafka_topic *topic;
    const char *group;
    const void *variant; /* something lasting that keeps findings apart that have the same subject otherwise */
} kafka_subject;

/** Do they have something in common, and differ in nothing that both name? */
bool kafka_subjects_match(const kafka_subject *a, const kafka_subject *b);

#endif
