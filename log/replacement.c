/* replacement.c
 * Writes a file beside the old one and renames it, so that a failure leaves the old one whole
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "replacement.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include <glib.h>
#include <glib/gstdio.h>

struct replacement {
    char *target;
    char *partial;
    int unnamed; /* -1 if the file was created as `partial` */
};

static char *
resolve(const char *path)
{
    char *real = realpath(path, NULL);
    char *resolved = g_strdup(real ? real : path);

    free(real);
    return resolved;
}

bool
replacement_is_descriptor(const char *path)
{
    return g_str_has_prefix(path, "/dev/std") || g_str_has_prefix(path, "/dev/fd/") || g_str_has_prefix(path, "/proc/");
}

bool
replacement_is_possible(const char *path)
{
    g_autofree char *target = resolve(path);
    g_autofree char *folder = g_path_get_dirname(target);
    GStatBuf old;

    if (replacement_is_descriptor(path))
        return false;
    if (g_lstat(target, &old) == 0 && (!S_ISREG(old.st_mode) || g_access(target, W_OK) != 0))
        return false;
    return g_access(folder, W_OK) == 0;
}

replacement *
replacement_open(const char *path, int *file)
{
    replacement *r = g_new(replacement, 1);
    GStatBuf old;

    r->target = resolve(path);
    char *folder = g_path_get_dirname(r->target);
    r->partial = g_strdup_printf("%s/.kafkashark-%08x%08x.tmp", folder, g_random_int(), g_random_int());
    r->unnamed = -1;
#ifdef O_TMPFILE
    if (g_access("/proc/self/fd", X_OK) == 0)
        r->unnamed = g_open(folder, O_TMPFILE | O_WRONLY, PRIVATE_MODE);
#endif
    g_free(folder);
    *file = r->unnamed >= 0 ? dup(r->unnamed) : g_open(r->partial, O_WRONLY | O_CREAT | O_EXCL, PRIVATE_MODE);
    if (*file >= 0 && g_stat(r->target, &old) == 0) /* Only root may change the owner, so a failure is no error. */
        (void)!fchown(*file, old.st_uid, old.st_gid);
    return r;
}

bool
replacement_commit(replacement *r)
{
    char open_file[32];

    g_snprintf(open_file, sizeof open_file, "/proc/self/fd/%d", r->unnamed);
    if (r->unnamed >= 0 && linkat(AT_FDCWD, open_file, AT_FDCWD, r->partial, AT_SYMLINK_FOLLOW) != 0)
        return false;
    return g_rename(r->partial, r->target) == 0;
}

void
replacement_free(replacement *r)
{
    if (!r)
        return;
    if (r->unnamed >= 0)
        close(r->unnamed);
    g_unlink(r->partial);
    g_free(r->partial);
    g_free(r->target);
    g_free(r);
}
