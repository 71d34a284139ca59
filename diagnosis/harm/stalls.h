/* stalls.h
 * Groups that are alive, but leave records unread or uncommitted
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_STALLS_H
#define KAFKA_DIAGNOSIS_HARM_STALLS_H

#include "members.h"

/** To be called for each Fetch request of a consumer. */
void kafka_note_fetch_request(const kafka_event *event);

/** To be called when the fetched or the committed offset has advanced. */
void kafka_check_resumption(kafka_reading *reading, bool is_commit);

/** To be called for a partition that a Fetch response lists without records. */
void kafka_check_empty_response(kafka_reading *reading);

/** The connection of a member has ended in the middle of a Fetch response, which the client then discards. */
void kafka_check_cut_response(const kafka_event *event, kafka_account *account);

/** Examines all partitions of a group after a heartbeat, unless it has just done so. */
void kafka_check_stalls(kafka_account *account);

/** Examines them once more at the end of the capture, and notes if the group has gone while records were written. */
void kafka_conclude_stalls(kafka_account *account);

#endif
