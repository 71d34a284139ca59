/* json_lines.h
 * The diagnosis as JSON lines
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_JSON_LINES_H
#define KAFKA_DIAGNOSIS_OUTPUT_JSON_LINES_H

#include "diagnosis/judge/entries.h"

/** Prints a finding. `event` is for kafka,follow; NULL: none. */
void kafka_print_finding(const kafka_finding *finding, const char *event);

/** Prints the sentences of the verdict, and all episodes. */
void kafka_print_outcomes(const GPtrArray *entries);

/** A line for each row of the table of clients. All lines have the same keys. */
void kafka_print_clients(void);

#endif
