/* reporter.c
 * What the user is told: messages, and on a terminal how far the program is
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "reporter.h"

#include <glib/gstdio.h>
#include <unistd.h>

#define INTERVAL_US 200000

static struct {
    bool is_shown;                      /* standard error is a terminal */
    int64_t done, whole;                /* bytes */
    int64_t next_us;                    /* when it is told again */
} progress;

void
reporter_begin(const GPtrArray *files, const wishes *w)
{
    GStatBuf about;

    progress.is_shown = isatty(STDERR_FILENO);
    for (unsigned i = 0; progress.is_shown && i < files->len; i++) {
        const log_file *f = (const log_file *)files->pdata[i];
        if (wants_file(w, f) && g_stat(f->path, &about) == 0)
            progress.whole += (int64_t)about.st_size;
    }
}

void
reporter_add(int64_t bytes)
{
    progress.done += bytes;
    if (!progress.is_shown || progress.whole == 0 || g_get_monotonic_time() < progress.next_us)
        return;
    fprintf(stderr, "\r%3d%%", (int)MIN(100 * progress.done / progress.whole, 100));
    fflush(stderr);
    progress.next_us = g_get_monotonic_time() + INTERVAL_US;
}

void
reporter_end(void)
{
    if (progress.is_shown)
        fprintf(stderr, "\r    \r");
}

const char *
reporter_program(void)
{
    return g_getenv("KAFKASHARK_LOG_IS_SUBCOMMAND") ? "kafkashark log" : "kafkashark-log";
}

void
reporter_say(const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_autofree char *valid = g_utf8_make_valid(text, -1);
    reporter_end();
    fprintf(stderr, "%s: ", reporter_program());
    for (const char *at = valid; *at; at = g_utf8_next_char(at)) {
        gunichar c = g_utf8_get_char(at);
        if (g_unichar_isprint(c))
            fprintf(stderr, "%.*s", (int)(g_utf8_next_char(at) - at), at);
        else
            fprintf(stderr, "\\x%02x", c);
    }
    fputc('\n', stderr);
}
