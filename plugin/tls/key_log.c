/* key_log.c
 * Reads the lines of a key log: RFC 9850
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "key_log.h"

#include <stdio.h>
#include <string.h>

#include "wireshark/file_status.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define SHORT_SECRET    32
#define BLOCK_SIZE      65536
#define TIME_RESOLUTION 2 /* seconds, of the coarsest file systems */

typedef struct {
    const char *at, *end;
} text_cursor;

static bool
take_text(text_cursor *line, const char *text)
{
    size_t length = strlen(text);

    if ((size_t)(line->end - line->at) < length || memcmp(line->at, text, length) != 0)
        return false;
    line->at += length;
    return true;
}

/* Returns the number of bytes. */
static size_t
take_hex(text_cursor *line, uint8_t *bytes, size_t max_length)
{
    size_t length = 0;

    for (; length < max_length && line->end - line->at >= 2; line->at += 2) {
        int high = g_ascii_xdigit_value(line->at[0]), low = g_ascii_xdigit_value(line->at[1]);
        if (high < 0 || low < 0)
            break;
        bytes[length++] = (uint8_t)(high << 4 | low);
    }
    return length;
}

static void
read_line(text_cursor line, kafka_key_line_handler handle)
{
    static const struct {
        const char *label, *separator;
        kafka_secret_kind kind;
        bool has_session_id;
    } forms[] = {
        { "SERVER_TRAFFIC_SECRET_0 ", " ", KAFKA_BROKER_SECRET, false },
        { "CLIENT_TRAFFIC_SECRET_0 ", " ", KAFKA_CLIENT_SECRET, false },
        { "CLIENT_RANDOM ", " ", KAFKA_MASTER_SECRET, false },
        { "RSA Session-ID:", " Master-Key:", KAFKA_MASTER_SECRET, true }, /* from Java's agent */
    };

    take_text(&line, BYTE_ORDER_MARK);
    while (line.at < line.end && g_ascii_isspace(*line.at))
        line.at++;
    for (unsigned i = 0; i < G_N_ELEMENTS(forms); i++) {
        if (!take_text(&line, forms[i].label))
            continue;

        kafka_key_line found = { .kind = forms[i].kind, .has_session_id = forms[i].has_session_id };
        if (take_hex(&line, found.name, sizeof found.name) < sizeof found.name || !take_text(&line, forms[i].separator))
            return;
        found.secret.length = (uint8_t)take_hex(&line, found.secret.bytes, sizeof found.secret.bytes);
        if (found.secret.length == KAFKA_TLS_MAX_SECRET ||
            (found.secret.length == SHORT_SECRET && found.kind != KAFKA_MASTER_SECRET))
            handle(&found);
        return;
    }
}

void
kafka_read_key_lines(const char *text, size_t length, kafka_key_line_handler handle)
{
    for (const char *end = text + length; text < end;) {
        const char *line_feed = memchr(text, '\n', (size_t)(end - text));
        const text_cursor line = { text, line_feed ? line_feed + 1 : end };
        read_line(line, handle);
        text = line.end;
    }
}

/* Returns the number of bytes, which is less than the size of a tail at the start of the file. */
static size_t
read_tail(const kafka_key_log *log, FILE *file, char tail[static sizeof log->tail])
{
    long length = MIN(log->offset, (long)sizeof log->tail);

    return fseek(file, log->offset - length, SEEK_SET) == 0 ? fread(tail, 1, (size_t)length, file) : 0;
}

static bool
has_only_grown(const kafka_key_log *log, FILE *file)
{
    char tail[sizeof log->tail];

    return read_tail(log, file, tail) == log->tail_length && memcmp(tail, log->tail, log->tail_length) == 0;
}

/* A last line without a line feed may still be growing, so it is read again the next time. */
static void
read_file(kafka_key_log *log, FILE *file, kafka_key_line_handler handle)
{
    g_autofree char *block = g_malloc(BLOCK_SIZE);

    for (size_t length = BLOCK_SIZE; length == BLOCK_SIZE && fseek(file, log->offset, SEEK_SET) == 0;) {
        length = fread(block, 1, BLOCK_SIZE, file);

        size_t complete = length;
        while (complete > 0 && block[complete - 1] != '\n')
            complete--;
        if (complete == 0 && length == BLOCK_SIZE)
            complete = length;
        kafka_read_key_lines(block, length == BLOCK_SIZE ? complete : length, handle);
        log->offset += (long)complete;
    }
}

void
kafka_follow_key_log(kafka_key_log *log, const char *path, kafka_key_line_handler handle)
{
    kafka_file_status status;

    if (kafka_stat(path, &status) != 0)
        return;
    if (log->is_settled && status.st_ino == log->inode && status.st_size == log->size &&
        status.st_mtime == log->changed)
        return;
    if (status.st_ino != log->inode)
        log->offset = 0;
    log->inode = status.st_ino;
    log->size = status.st_size;
    log->changed = status.st_mtime;
    log->is_settled = ABS(g_get_real_time() / G_USEC_PER_SEC - log->changed) > TIME_RESOLUTION;

    /* Reading a pipe would take its lines from Wireshark. */
    FILE *file = g_file_test(path, G_FILE_TEST_IS_REGULAR) ? kafka_open_to_read(path) : NULL;
    if (!file)
        return;
    if (!has_only_grown(log, file))
        log->offset = 0;
    read_file(log, file, handle);
    log->tail_length = read_tail(log, file, log->tail);
    fclose(file);
}
