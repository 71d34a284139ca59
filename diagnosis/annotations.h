/* annotations.h
 * Shows findings as expert infos
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_ANNOTATIONS_H
#define KAFKA_DIAGNOSIS_ANNOTATIONS_H

#include "diagnosis/core/findings.h"

#include "observer/observer.h"

/** The registered kafka_cause, by rank. */
extern GPtrArray *kafka_causes;

/** Registers a cause with its expert infos and its field. */
void kafka_register_cause(kafka_cause *cause, kafka_area folder);

/** Registers the fields that all findings share. */
void kafka_register_annotations(void);

/** Does a filter, a column or -T fields refer to the field of any cause? */
bool kafka_cause_fields_are_referenced(void);

/** Once the capture is judged: settles the severities, and lets all example frames show their finding. */
void kafka_complete_annotations(void);

/** Then, for the window: its status light shows the highest severity of any expert info that has been added so far. */
void kafka_raise_status_light(void);

/** See kafka_observer. */
int kafka_severity_of_error(const packet_info *pinfo, const char *error_name);

/** Adds the expert infos of a message. `tree` may be NULL. */
void kafka_show_message_findings(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree,
                                 const kafka_message_summary *message);

/** Adds the layer "Kafka diagnosis" if the frame has findings. `is_shown`: it has a tree, or expert infos are read. */
void kafka_show_frame_findings(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, bool is_shown);

/** Passes on the findings that have their expert infos in that layer, and not in a message. */
void kafka_visit_frame_findings(const packet_info *pinfo, kafka_finding_visitor *visit, void *data);

#endif
