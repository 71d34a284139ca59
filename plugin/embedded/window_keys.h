/* window_keys.h
 * Keys of Kafka Streams that end with their window
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_EMBEDDED_WINDOW_KEYS_H
#define KAFKA_EMBEDDED_WINDOW_KEYS_H

#include "formats.h"

#define KAFKA_INNER_KEY_FIELD "kafka.record.key.window.key" /* Wireshark's checkers need the text in the table. */

typedef struct {
    kafka_format format;
    uint32_t key_length; /* of the inner key, which comes first */
    int64_t start;       /* in milliseconds since 1970 */
    int64_t end;         /* only of a session window */
    int32_t sequence;    /* only in a window store */
} kafka_window;

/** Reads the key that `r` has left, without moving it. The result has no JSON, and a note if the key does not fit. */
kafka_formatted kafka_read_window(const kafka_reader *r, kafka_format format, kafka_window *window);

/** Returns a window's time in ISO 8601, which golden texts replace with a placeholder if it is from the clock. */
const char *kafka_window_time_text(wmem_allocator_t *pool, int64_t ms);

/** Adds the item of the inner key to the subtree of `p`, and returns it as a value. */
kafka_value kafka_add_inner_key(const kafka_embedded *p, const kafka_window *window);

/** Adds the window's items, and sets the label and the line of `p`. `key_line` describes a decoded key, or is NULL. */
void kafka_show_window(kafka_embedded *p, const kafka_window *window, const char *key_line);

/** Registers the fields. */
void kafka_register_window_keys(void);

#endif
