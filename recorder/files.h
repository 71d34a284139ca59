/* files.h
 * The files of a recording, in the private folder that KAFKASHARK_RECORDING names
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDER_FILES_H
#define KAFKA_RECORDER_FILES_H

#include <stdbool.h>
#include <sys/uio.h>

/** The command creates them all. Removing KAFKA_INTACT reports a loss, and needs neither space nor a descriptor. */
typedef enum {
    KAFKA_EVENTS,
    KAFKA_KEYS,
    KAFKA_INTACT,
    KAFKA_FILE_COUNT
} kafka_file;

/** False outside of a recording, after its end, and in a process that cannot write to its folder. */
bool kafka_is_recording(void);

/** Appends the pieces in one write, or else reports a loss. Keeps errno, and is safe in a signal handler. */
void kafka_append(kafka_file file, const struct iovec *pieces, int count);

#endif
