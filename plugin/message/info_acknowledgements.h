/* info_acknowledgements.h
 * What the Info column says of the acknowledgements of a share consumer
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_INFO_ACKNOWLEDGEMENTS_H
#define KAFKA_MESSAGE_INFO_ACKNOWLEDGEMENTS_H

#include "info_scope.h"

/** Appends the counts of the whole message: " rejects 1, accepts 8 records;". */
void kafka_append_acknowledged_counts(const kafka_info_scope *scope);

/** Does the request acknowledge an offset of this partition? */
bool kafka_has_acknowledgements(const kafka_message_summary *request, const kafka_partition_row *row);

/** Appends " (offsets 0-3, 7)", or with several types " (rejects offset 4; accepts 0-3, 5-8)", or nothing. */
void kafka_append_acknowledged_offsets(const kafka_info_scope *scope, const kafka_partition_row *row);

#endif
