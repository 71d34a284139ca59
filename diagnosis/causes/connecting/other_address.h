/* other_address.h
 * Connections fail while the same name has another address that works: a part of advertised.c
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAUSES_CONNECTING_OTHER_ADDRESS_H
#define KAFKA_DIAGNOSIS_CAUSES_CONNECTING_OTHER_ADDRESS_H

#include "diagnosis/core/runs.h"

extern kafka_cause kafka_stale_address;

/* `found` stands for the failed `attempts` of a host at one endpoint, whose `amount` counts the refused ones. */

/** Reports them if they go on long after DNS has replaced the address. False if not. */
bool kafka_report_stale_address(kafka_occurrence found, const kafka_run *attempts);

/** Reports them, if they cost time, when their port works with the other IP version. */
void kafka_report_ip_version(kafka_occurrence found, const kafka_run *attempts);

/** leaked_address.c: compares a response's NodeEndpoints with Metadata. The table reports differences as `cause`. */
void kafka_compare_node_endpoints(const kafka_event *event, kafka_cause *cause);
extern kafka_table kafka_leaked_addresses;

#endif
