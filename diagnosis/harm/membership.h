/* membership.h
 * Members of a group that join again and again, or get no partitions
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_MEMBERSHIP_H
#define KAFKA_DIAGNOSIS_HARM_MEMBERSHIP_H

#include "members.h"

/** Examines the response to a member's request to join, to get an assignment or to leave, or to its heartbeat. */
void kafka_check_membership(const kafka_event *event, kafka_member *member);

/** A member has committed, or is told to rejoin: its earlier joins were no loop. */
void kafka_settle(const kafka_event *event, kafka_member *member);

#endif
