/* info_column.h
 * The Info column
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_INFO_COLUMN_H
#define KAFKA_MESSAGE_INFO_COLUMN_H

#include "summary/message_summary.h"
#include "types/summary.h"
#include "types/text.h"

/*
 * What the Info column says of a message: each error code with what it applies to, then the fields whose roles are
 * listed under "info" in schemas/names.json, in that order.
 */

#define KAFKA_INFO_LENGTH 240           /* bytes of what is said of a message */

/** What the Info column says besides the message summary. */
typedef struct {
    const char *without_places;         /* said if it lists no topic: "no records"; NULL: nothing */
    bool omits_client;
    bool omits_error_message;
    const char *remark;                 /* added at the end; NULL: none. In packet scope */
    wmem_array_t *marks;                /* receives a kafka_info_mark for each part; NULL: nobody wants them */
    kafka_summary fields;               /* of a message without such roles: its first few fields */

    /* See kafka_info_scope. */
    bool (*prefers)(wmem_allocator_t *pool, const kafka_topic_row *topic);
} kafka_info;

/** Begins with nothing known. The line is not cleared: this is done for each message. */
static inline void
kafka_begin_info(kafka_info *info)
{
    info->omits_client = info->omits_error_message = false;
    info->remark = info->without_places = NULL;
    info->marks = NULL;
    info->prefers = NULL;
    kafka_begin_summary(&info->fields, true);
}

/** What is known of the message, behind what it is: the line has that already ("Fetch v17 Request"). Valid as long. */
const char *kafka_info_text(kafka_info *info, const kafka_message_summary *message, const kafka_reader *r,
                            kafka_line *line);

/** The same text for the message's item in the tree, where there is room for a bit less. */
void kafka_info_label(proto_item *item, const char *text);

/** Appends a text to the Info column, behind those of earlier messages of the frame. */
void kafka_info_show(packet_info *pinfo, const char *text);

#endif
