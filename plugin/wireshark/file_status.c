/* file_status.c
 * stat() and fopen() for a path in UTF-8
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "file_status.h"

#include <errno.h>

int
kafka_stat(const char *path, kafka_file_status *status)
{
#ifdef G_OS_WIN32
    wchar_t *wide = (wchar_t *)g_utf8_to_utf16(path, -1, NULL, NULL, NULL);
    int result = wide ? _wstat64(wide, status) : -1;
    int cause = wide ? errno : EINVAL;

    g_free(wide);
    errno = cause;
    return result;
#else
    return g_stat(path, status);
#endif
}

FILE *
kafka_open_to_read(const char *path)
{
#ifdef G_OS_WIN32
    wchar_t *wide = (wchar_t *)g_utf8_to_utf16(path, -1, NULL, NULL, NULL);
    FILE *file = wide ? _wfopen(wide, L"rb") : NULL;

    g_free(wide);
    return file;
#else
    return fopen(path, "rb");
#endif
}
