/* advertised_parts.h
 * What advertised.c leaves to other files
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAUSES_CONNECTING_ADVERTISED_PARTS_H
#define KAFKA_DIAGNOSIS_CAUSES_CONNECTING_ADVERTISED_PARTS_H

#include "diagnosis/core/runs.h"

#define LISTENER_ADVICE                                                                                            \
    "Check that advertised.listeners of this listener has a host and port that the client can resolve and reach; " \
    "clients outside a container network need a listener of their own. "

/** The failed attempts of a host to connect to one endpoint. */
typedef struct {
    kafka_run run;
    uint64_t refused; /* The others got no answer. */
} kafka_failed_attempts;

/* unresolved.c */

extern kafka_cause kafka_unresolvable;

/** Notes the names in a Metadata or FindCoordinator response, and which of them are leaders or coordinators. */
void kafka_note_needed_names(const kafka_event *event);

/** When it is concluded, it reports the names whose lookups have failed. */
extern kafka_table kafka_advertised_names;

/* other_address.c */

extern kafka_cause kafka_stale_address;

/* `found` stands for the failed `attempts`. */

/** A text such as "at least 4 refused". */
kafka_label kafka_describe_attempts(const kafka_failed_attempts *attempts);

/** Reports them if they go on long after DNS has replaced the address. False if not. */
bool kafka_report_stale_address(kafka_occurrence found, const kafka_failed_attempts *attempts);

/** Reports them, if they cost time, when their port works with the other IP version. */
void kafka_report_ip_version(kafka_occurrence found, const kafka_failed_attempts *attempts);

/* leaked_address.c */

/** Compares a response's NodeEndpoints with Metadata. The table reports differences as `cause`. */
void kafka_compare_node_endpoints(const kafka_event *event, kafka_cause *cause);
extern kafka_table kafka_leaked_addresses;

#endif
