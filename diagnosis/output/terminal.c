/* terminal.c
 * Fits text to the terminal
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "terminal.h"

#include <stdio.h>

#include "summary/message_summary.h"
#include "wireshark/passes.h"

#ifdef G_OS_WIN32
#include <windows.h>
#else
#include <sys/ioctl.h>
#include <unistd.h>
#endif

#define MIN_WIDTH     40 /* leaves room beside the widest margin */
#define DEFAULT_WIDTH 80 /* a serial line has no size */
#define HANGING       2

static int
width_of_stdout(void)
{
#ifdef G_OS_WIN32
    CONSOLE_SCREEN_BUFFER_INFO console;
    bool is_console = GetConsoleScreenBufferInfo(GetStdHandle(STD_OUTPUT_HANDLE), &console);
    return is_console ? console.srWindow.Right - console.srWindow.Left + 1 : 0;
#else
    struct winsize size;
    return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 ? 0 : size.ws_col > 0 ? size.ws_col : DEFAULT_WIDTH;
#endif
}

int
kafka_terminal_width(void)
{
    static gint64 width = -1;

    if (width < 0) {
        width = width_of_stdout();
        const char *given = g_getenv(width > 0 ? "COLUMNS" : "KAFKASHARK_COLUMNS");
        if (given)
            g_ascii_string_to_signed(given, 10, 1, G_MAXUINT16, &width, NULL);
    }
    return width == 0 || kafka_has_gui() ? 0 : MAX((int)width, MIN_WIDTH);
}

static int
columns_at(const char *at)
{
    gunichar character = g_utf8_get_char(at);

    return !kafka_terminal_width() ? 1 : g_unichar_iszerowidth(character) ? 0 : 1 + g_unichar_iswide(character);
}

int
kafka_columns_of(const char *text)
{
    int columns = 0;

    for (; *text; text = g_utf8_find_next_char(text, NULL))
        columns += columns_at(text);
    return columns;
}

const char *
kafka_skip_columns(const char *text, int columns)
{
    for (; *text && columns_at(text) <= columns; text = g_utf8_find_next_char(text, NULL))
        columns -= columns_at(text);
    return text;
}

/* Unlike kafka_take_line(), this counts columns instead of bytes, and breaks a word that is wider than a line. */
static kafka_span
take_columns(const char **text, int columns)
{
    const char *line = *text, *end = kafka_skip_columns(line, columns);
    const char *space = *end ? g_strrstr_len(line, end - line + 1, " ") : NULL;

    if (space && space > line + strspn(line, " "))
        end = space;
    *text = end + strspn(end, " ");
    return (kafka_span){ line, (uint32_t)(end - line), 0 };
}

void
kafka_append_wrapped(GString *page, const char *label, int margin, int width, const char *text)
{
    int terminal = kafka_terminal_width();

    for (; text && *text; label = "") {
        kafka_span line = terminal ? take_columns(&text, MIN(width, terminal) - margin)
                                   : kafka_take_line(&text, (size_t)(width - margin));
        g_string_append_printf(page, "%-*s%.*s\n", margin, label, (int)line.length, line.bytes);
    }
}

void
kafka_print_fitted(char *lines)
{
    GString *page = g_string_new(NULL);

    for (char *line = lines, *end; (end = strchr(line, '\n')); line = end + 1) {
        *end = '\0';
        bool is_copied = g_str_has_prefix(line, KAFKA_FILTER_LINE) || g_str_has_prefix(line, KAFKA_COMMAND_LINE);
        int width = kafka_terminal_width() && !is_copied ? kafka_terminal_width() : G_MAXINT;
        const char *rest = line;
        g_string_append_printf(page, "%.*s\n", (int)take_columns(&rest, width).length, line);
        kafka_append_wrapped(page, "", MIN((int)strspn(line, " ") + HANGING, width / 2), width, rest);
    }
    fputs(page->str, stdout);
    g_string_free(page, true);
    g_free(lines);
}
