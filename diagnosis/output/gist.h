/* gist.h
 * What must change in the diagnosis before a reader is interrupted with a new page
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_GIST_H
#define KAFKA_DIAGNOSIS_OUTPUT_GIST_H

#include <glib.h>

/**
 * Returns bytes that stand for the current judgment, and can only be compared. They change when a cause gains or loses
 * its warnings or errors, or when their harm ends. Without a problem, they change with the verdict. Notes, counts and
 * times do not affect them.
 */
GBytes *kafka_gist_of_judgment(void);

#endif
