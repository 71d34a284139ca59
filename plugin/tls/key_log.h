/* key_log.h
 * Reads the lines of a key log: RFC 9850
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_KEY_LOG_H
#define KAFKA_TLS_KEY_LOG_H

#include <stddef.h>

#include "keys.h"

typedef enum {
    KAFKA_BROKER_SECRET, /* for application data in TLS 1.3, before any KeyUpdate */
    KAFKA_CLIENT_SECRET,
    KAFKA_MASTER_SECRET /* of TLS 1.2 */
} kafka_secret_kind;

typedef struct {
    kafka_secret_kind kind;
    uint8_t name[KAFKA_TLS_RANDOM_LENGTH]; /* the client's random, or the session ID */
    bool has_session_id;
    kafka_tls_secret secret;
} kafka_key_line;

typedef void (*kafka_key_line_handler)(const kafka_key_line *line);

/** How far a file has been read. Initially zero. */
typedef struct {
    uint64_t inode;
    int64_t size;
    int64_t changed; /* its modification time, in seconds since 1970 */
    bool is_settled; /* That second had passed when it was read, so any further change has another time. */
    long offset;     /* after the last complete line */
    char tail[256];  /* the bytes before `offset`, which include a secret */
    size_t tail_length;
} kafka_key_log;

/** Passes on the lines that have one of those secrets, and ignores all others. */
void kafka_read_key_lines(const char *text, size_t length, kafka_key_line_handler handle);

/** Does the same with what has been added to a file since the last call. One that was replaced or overwritten is read
 * again. */
void kafka_follow_key_log(kafka_key_log *log, const char *path, kafka_key_line_handler handle);

#endif
