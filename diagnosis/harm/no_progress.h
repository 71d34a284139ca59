/* no_progress.h
 * Harm that no cause explains
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_NO_PROGRESS_H
#define KAFKA_DIAGNOSIS_HARM_NO_PROGRESS_H

#include "diagnosis/core/episodes.h"

/** The `detail` of a setback in which the broker, not the consumer, holds up the reading. */
extern const char kafka_records_withheld[];

/** For the judge, which knows that no finding explains this episode. */
void kafka_report_no_progress(const kafka_episode *episode);

#endif
