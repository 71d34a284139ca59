/* pace.h
 * Readers that make progress, but fall further and further behind
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_PACE_H
#define KAFKA_DIAGNOSIS_HARM_PACE_H

#include "ledger.h"

/** To be called when the fetched or the committed offset has advanced. `log` may be NULL. */
void kafka_check_pace(const kafka_event *event, kafka_reading *reading, const kafka_log *log, bool is_commit);

#endif
