/* work_kinds.h
 * The kinds of work whose silence is evidence, and the ways in which each may rightly end
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_WORK_KINDS_H
#define KAFKA_DIAGNOSIS_HARM_WORK_KINDS_H

#include "work_history.h"

/** One part of a client's work when the capture ends. */
typedef struct {
    const kafka_client *client;
    const kafka_work_history *known;
    kafka_work_role role;
    const kafka_work *work;
    int64_t last, now, silence; /* its last work, the end of that part of the capture, and the time between */
} kafka_ending;

typedef enum {
    KAFKA_NOT_MODELED, /* Nothing follows from its silence, because the capture does not show what is due. */
    KAFKA_NOTHING_DUE, /* No flow of records depends on it, or it has ended in one of the ways that its kind allows. */
    KAFKA_MORE_DUE
} kafka_duty;

kafka_duty kafka_duty_at(const kafka_ending *end);

/** False for a client whose work is of no kind that the ledger models, whatever the capture shows of it. */
bool kafka_may_have_modeled_work(const kafka_client *client);

/** Is it in a group of consumers when the capture ends? */
static inline bool
kafka_is_in_group(const kafka_work_history *known)
{
    return MAX(known->synced, known->heartbeat) > known->left && !known->has_other_protocol;
}

#endif
