/* gist.h
 * What must change in the diagnosis before a reader is interrupted with a new page
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_GIST_H
#define KAFKA_DIAGNOSIS_OUTPUT_GIST_H

#include <glib.h>

/**
 * Returns bytes that stand for the judged findings and their entries, and can only be compared. They change with the
 * first few warnings and errors of each cause, and when harm begins or ends. Without a problem, they also change with
 * the verdict.
 */
GBytes *kafka_gist_of(const GPtrArray *findings, const GPtrArray *entries);

#endif
