/* time_text.h
 * Formats a time by changing the clock in the text of an earlier one
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_TIME_TEXT_H
#define KAFKA_TYPES_TIME_TEXT_H

#include <epan/packet.h>

/**
 * The text that Wireshark has written for a time in UTC, which takes it 5,000 instructions. Its form depends on the
 * version of Wireshark and on the preferences. Initially zero.
 */
typedef struct {
    int64_t day;
    char *clock; /* where the text has "12:06:39.807"; NULL: it cannot be reused */
    char text[ITEM_LABEL_LENGTH];
} kafka_time_text;

/** Changes the text to that of `ms`. If that is not possible, write `text`, and call kafka_keep_time_text(). */
bool kafka_update_time_text(kafka_time_text *cache, int64_t ms);

/** Notes that `text` is now that of `ms`. */
void kafka_keep_time_text(kafka_time_text *cache, int64_t ms);

#endif
