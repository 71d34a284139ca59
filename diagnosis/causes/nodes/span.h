/* span.h
 * An occurrence that spans the time between two frames
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAUSES_NODES_SPAN_H
#define KAFKA_DIAGNOSIS_CAUSES_NODES_SPAN_H

#include "diagnosis/core/runs.h"
#include "diagnosis/model/nodes.h"

/** It counts once however often it is reported, and the longest report represents the finding. It has no subject. */
static inline kafka_occurrence
kafka_occurrence_between(kafka_cause *cause, kafka_sighting first, kafka_sighting last)
{
    return (kafka_occurrence){
        .cause = cause,
        .connection = last.connection,
        .when = last.when,
        .weight = last.when.ns - first.when.ns,
        .total = 1,
        .since = first.when,
        .first_connection = first.connection,
    };
}

/** A variant that makes each event a finding of its own, with its own times. */
static inline const void *
kafka_variant_of(kafka_sighting first)
{
    return GUINT_TO_POINTER(first.when.frame);
}

static inline kafka_sighting
kafka_sighting_at(const kafka_event *event)
{
    return kafka_sighting_of(event->connection, event->now);
}

static inline double
kafka_seconds_between(kafka_sighting first, kafka_sighting last)
{
    return kafka_seconds(last.when.ns - first.when.ns);
}

#endif
