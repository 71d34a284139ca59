/* replacement.h
 * Writes a file beside the old one and renames it, so that a failure leaves the old one whole
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_REPLACEMENT_H
#define KAFKA_LOG_REPLACEMENT_H

#define PRIVATE_MODE 0600 /* of each capture, because it has records */

typedef struct replacement replacement;

/** Does the path name a file that is already open, such as /dev/stdout? */
bool replacement_is_descriptor(const char *path);

/** False for pipes, devices and open descriptors, and if the file or its folder is not writable. */
bool replacement_is_possible(const char *path);

/**
 * Creates a private file with the owner of `path`, and stores a descriptor in `file`, which the caller closes. On
 * Linux, the file has no name yet, so a killed process leaves nothing behind. After an error, `file` is -1 and
 * errno is set.
 */
replacement *replacement_open(const char *path, int *file);

/** Puts the file in the place of the old one. Returns false and sets errno after an error. */
bool replacement_commit(replacement *r);

/** Deletes the file unless it was committed. Accepts NULL. */
void replacement_free(replacement *r);

#endif
