/* record_json.h
 * The members of a line of -z kafka,records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_RECORD_JSON_H
#define KAFKA_STATISTICS_RECORD_JSON_H

#include "records/exported.h"
#include "summary/message_summary.h"

/** The beginning of the lines of a partition's records, up to the partition. Allocated in `scope`. */
char *kafka_format_record_origin(wmem_allocator_t *scope, const packet_info *pinfo,
                                 const kafka_message_summary *message, const kafka_partition_row *row);

/** The end of a record's line, from the comma before its timestamp to the closing brace. Allocated in `scope`. */
char *kafka_format_record_content(wmem_allocator_t *scope, const kafka_exported_record *record);

/** Does the partition hold records that are not in its list? */
bool kafka_lacks_records(const kafka_partition_row *row);

#endif
