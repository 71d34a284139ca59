/* file_status.h
 * stat() and fopen() for a path in UTF-8
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_FILE_STATUS_H
#define KAFKA_WIRESHARK_FILE_STATUS_H

#include <glib.h>
#include <glib/gstdio.h>
#include <stdio.h>

/* On 64-bit Windows, GStatBuf has one layout with MinGW and another with MSVC, which builds Wireshark's GLib. */
#ifdef G_OS_WIN32
typedef struct _stat64 kafka_file_status;
#else
typedef GStatBuf kafka_file_status;
#endif

/** Returns 0, or -1 with errno set. Use it in place of g_stat(). */
int kafka_stat(const char *path, kafka_file_status *status);

/** Returns NULL on failure. On Windows, a stream from g_fopen() would belong to the C library of Wireshark's GLib. */
FILE *kafka_open_to_read(const char *path);

#endif
