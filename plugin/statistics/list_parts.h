/* list_parts.h
 * What a line of -z kafka,list says about a request or a response
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_LIST_PARTS_H
#define KAFKA_STATISTICS_LIST_PARTS_H

#include "message/info_column.h"

/**
 * Returns the parts of the message's Info text as a JSON array, in packet scope. Each part is [KIND, TEXT, NUMBER], as
 * in message/info_marks.h. Secrets are concealed. The client ID and the error message are left out, because the line
 * has members for them. `title` may be NULL.
 */
const char *kafka_list_parts(const kafka_message_summary *message, kafka_info *info, const kafka_reader *r,
                             const char *title);

#endif
