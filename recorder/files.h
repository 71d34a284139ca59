/* files.h
 * The files of a recording, in the private folder that KAFKASHARK_RECORDING names
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDER_FILES_H
#define KAFKA_RECORDER_FILES_H

#include <stdbool.h>
#include <sys/uio.h>

/** False outside of a recording, after its end, and in a process that cannot write to its folder. */
bool kafka_is_recording(void);

/* These append in one write, or else report a loss. They keep errno, and are safe in a signal handler. */

void kafka_append_event(const struct iovec *pieces, int count);
void kafka_append_key(const char *line);

/** What may keep traffic or keys from being recorded. python/kafkashark/commands/run/obstacles.py reads these notes. */
typedef enum {
    KAFKA_STARTS = 'S',         /* a program */
    KAFKA_STARTS_CLEARED = 'C', /* a program, without the variables of the recording */
    KAFKA_LOADS_IO_URING = 'U', /* a library */
    KAFKA_LOADS_INTO_PHP = 'P', /* librdkafka */
    KAFKA_JVM_LACKS_MODULE = 'M',
    KAFKA_JVM_HAS_OPTION = 'O'
} kafka_note;

/** Appends the kind and three strings, each with its NUL. Keeps errno, is safe after vfork(), and ignores a failure. */
void kafka_append_note(kafka_note kind, const char *name, const char *folder, const char *search_path);

#endif
