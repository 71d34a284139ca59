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

#endif
