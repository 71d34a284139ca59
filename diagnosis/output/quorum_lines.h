/* quorum_lines.h
 * The lines of the page that say who leads the KRaft quorum
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_QUORUM_LINES_H
#define KAFKA_DIAGNOSIS_OUTPUT_QUORUM_LINES_H

#include <glib.h>

/** Appends a line for each of the first few clusters whose quorum has a known leader. */
void kafka_append_quorum_lines(GString *page);

#endif
