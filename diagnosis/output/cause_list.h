/* cause_list.h
 * -z kafka,causes: the declarations of all causes, as JSON lines
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_CAUSE_LIST_H
#define KAFKA_DIAGNOSIS_OUTPUT_CAUSE_LIST_H

/** Registers the statistic. Called once. */
void kafka_register_cause_list(void);

#endif
