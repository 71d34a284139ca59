/* share_stalls.h
 * Share groups that finish no record of a partition, although some wait
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_SHARE_STALLS_H
#define KAFKA_DIAGNOSIS_HARM_SHARE_STALLS_H

#include "share_ledger.h"

/** To be called for each request of a member, unless it leaves its group or closes its session. */
void kafka_note_share_member(const kafka_event *event, const kafka_account *account);

/** To be called when the broker has confirmed that a member has accepted, released or rejected records. */
void kafka_note_queue_progress(const kafka_event *event, kafka_queue *queue);

/** Examines all queues after a write or a message of a member, unless it has just done so. */
void kafka_check_queues(void);

/** Examines them once more at the end of the capture. */
void kafka_conclude_queues(void);

#endif
