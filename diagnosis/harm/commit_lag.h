/* commit_lag.h
 * The lag of a group behind its committed offsets: the field kafka.commit_lag, and its course
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_COMMIT_LAG_H
#define KAFKA_DIAGNOSIS_HARM_COMMIT_LAG_H

#include "members.h"

#define KAFKA_LAG_SAMPLES 64

/** The highest lag of a group in each of a few intervals. A table entry that lasts. */
typedef struct {
    const char *group;
    int64_t interval;
    unsigned count;
    struct {
        kafka_moment when;
        int64_t lag;
    } samples[KAFKA_LAG_SAMPLES];
} kafka_lag_course;

/** Measures the lag of the group for the current response. */
void kafka_measure_commit_lag(const kafka_event *event, kafka_account *account);

/** The first one; kafka_table_next() finds the others. There are none without KAFKA_NEEDS_FINDINGS. */
const kafka_lag_course *kafka_first_lag_course(void);

/** Does a filter, a column or -T fields refer to the field? */
bool kafka_commit_lag_is_referenced(void);

/** On any pass. `tree` may be NULL. */
void kafka_show_commit_lag(tvbuff_t *tvb, proto_tree *tree, const kafka_message_summary *message);

void kafka_register_commit_lag(void);

#endif
