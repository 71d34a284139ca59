/* unresolved.h
 * Advertised host names for which DNS has no address: a part of advertised.c
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAUSES_CONNECTING_UNRESOLVED_H
#define KAFKA_DIAGNOSIS_CAUSES_CONNECTING_UNRESOLVED_H

#include "diagnosis/core/analyzer.h"

/** Notes the names in a Metadata or FindCoordinator response, and which of them are leaders or coordinators. */
void kafka_note_needed_names(const kafka_event *event);

/** Reports the names whose lookups have failed. To be called at the end of the capture. */
void kafka_report_unresolved(kafka_cause *cause);

#endif
