/* output_check.c
 * Makes `kafkashark tshark` fail if a full disk has cut its output
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "output_check.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <epan/packet.h>

#define STANDARD_OUTPUT 1
#define WRITE_FAILED    2 /* tshark's own exit status for that */

/* A socket counts as a pipe, and a device such as /dev/full does not. */
static bool
is_pipe(int descriptor)
{
    struct stat status;

    return fstat(descriptor, &status) == 0 && !S_ISREG(status.st_mode) && !S_ISCHR(status.st_mode);
}

static void
check_output(void)
{
    if (!g_getenv("KAFKASHARK_CHECKS_OUTPUT") || (fflush(stdout) == 0 && !ferror(stdout)))
        return;
    if (is_pipe(STANDARD_OUTPUT)) /* Its reader has read enough. */
        return;
    fputs("tshark: the output is incomplete, because it could not be written. The disk may be full.\n", stderr);
    exit(WRITE_FAILED);
}

void
kafka_register_output_check(void)
{
    register_shutdown_routine(check_output);
}
