/* counts.h
 * Counts of requests, errors, records, clients and groups: tshark -z kafka,tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_COUNTS_H
#define KAFKA_STATISTICS_COUNTS_H

/** Registers the tree. */
void kafka_register_counts(void);

#endif
