/* output_check.c
 * Makes `kafkashark tshark` fail if a full disk has cut its output
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "output_check.h"

#include <stdio.h>
#include <stdlib.h>

#include <epan/packet.h>

#define WRITE_FAILED 2 /* tshark's own exit status for that */

static void
check_output(void)
{
    if (!g_getenv("KAFKASHARK_CHECKS_OUTPUT") || (fflush(stdout) == 0 && !ferror(stdout)))
        return;
    if (ftell(stdout) < 0) /* It is a pipe, whose reader has read enough. */
        return;
    fputs("tshark: the output is incomplete, because it could not be written. The disk may be full.\n", stderr);
    exit(WRITE_FAILED);
}

void
kafka_register_output_check(void)
{
    register_shutdown_routine(check_output);
}
