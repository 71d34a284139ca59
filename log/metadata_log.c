/* metadata_log.c
 * Recognizes a copy of KRaft's metadata log by its content
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "metadata_log.h"

#include "segment.h"

#define RECORD_HEAD 13 /* bytes that are enough to reach the end of the key of a control record */
#define KEY_LENGTH  8  /* 4, as a varint */

/* Types of control records. Other logs have only 0 and 1, which end transactions. */
#define LEADER_CHANGE 2
#define KRAFT_VOTERS  6

/* Takes the first record of a batch. Its attributes and both its deltas are 0, and take one byte each. */
static bool
is_quorum_record(const uint8_t record[RECORD_HEAD])
{
    static const uint8_t before_type[] = { 0, 0, 0, KEY_LENGTH, 0, 0, 0 };
    unsigned last_of_length = 0;

    while (last_of_length < 4 && (record[last_of_length] & 0x80) != 0)
        last_of_length++;

    const uint8_t *rest = record + last_of_length + 1;
    if (memcmp(rest, before_type, sizeof before_type) != 0)
        return false;

    uint8_t type = rest[sizeof before_type];
    return type >= LEADER_CHANGE && type <= KRAFT_VOTERS;
}

bool
metadata_log_begins(const char *path)
{
    uint8_t head[BATCH_HEADER + RECORD_HEAD];
    segment file;

    if (!segment_open(&file, path))
        return false;

    bool is_read = segment_read(&file, 0, head, sizeof head);
    segment_close(&file);
    if (!is_read || !batch_is_plausible(head))
        return false;
    return batch_read(head, 0, -1, -1).is_control && is_quorum_record(head + BATCH_HEADER);
}
