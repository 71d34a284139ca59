/* files.h
 * The files of a recording, in the private folder that KAFKASHARK_RECORDING names
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDER_FILES_H
#define KAFKA_RECORDER_FILES_H

#include <stdint.h>
#include <sys/uio.h>

/** False outside of a recording, after its end, and in a process that cannot write to its folder. */
bool kafka_is_recording(void);

/**
 * The ID of the pytest process to which this process belongs, or 0. It tells the workers of pytest-xdist apart.
 * A program inherits it in the variable KAFKASHARK_TESTER.
 */
uint64_t kafka_tester(void);

/** The pytest plugin calls this with its process ID in decimal digits. Returns false if nothing is being recorded. */
__attribute__((visibility("default"))) bool kafkashark_become_tester(const char *id);

/* These append in one write, or else report a loss. They keep errno, and are safe in a signal handler. */

void kafka_append_event(const struct iovec *pieces, int count);
void kafka_append_key(const char *line);

/** What may keep traffic or keys from being recorded. python/kafkashark/commands/run/obstacles.py reads these notes. */
typedef enum {
    KAFKA_STARTS = 'S',         /* a program */
    KAFKA_STARTS_CLEARED = 'C', /* a program, without the variables of the recording */
    KAFKA_STARTS_APART = 'A',   /* a program, with those but without KAFKASHARK_TESTER */
    KAFKA_LOADS_IO_URING = 'U', /* a library */
    KAFKA_LOADS_INTO_PHP = 'P', /* librdkafka */
    KAFKA_JVM_LACKS_MODULE = 'M',
    KAFKA_JVM_HAS_OPTION = 'O',
    KAFKA_BECOMES_TESTER = 'T'
} kafka_note;

/**
 * Appends the kind, the three strings and the tester's ID. Each string has its NUL. Keeps errno, is safe after vfork(),
 * and ignores a failure.
 */
void kafka_append_note(kafka_note kind, const char *name, const char *folder, const char *search_path);

#endif
