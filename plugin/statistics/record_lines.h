/* record_lines.h
 * tshark -z kafka,records: a JSON line for each record
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_RECORD_LINES_H
#define KAFKA_STATISTICS_RECORD_LINES_H

/** Registers the statistic. Called once. */
void kafka_register_record_lines(void);

#endif
