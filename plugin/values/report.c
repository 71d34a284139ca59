/* report.c
 * What a list of records needs to know of a key or value, besides its items
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "report.h"

kafka_value_report *kafka_current_report;

void
kafka_report_problem(const char *problem)
{
    if (kafka_current_report && !kafka_current_report->problem)
        kafka_current_report->problem = problem;
}
