/* follow.h
 * Findings as they happen: -z kafka,follow and -z kafka,follow,json
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_FOLLOW_H
#define KAFKA_DIAGNOSIS_OUTPUT_FOLLOW_H

/** Registers the statistic. Called once. */
void kafka_register_follow(void);

#endif
