/* writer.c
 * Text with indentation
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "writer.h"

#include <string.h>

struct writer {
    GString *text;
    unsigned depth;
};

writer *
writer_new(void)
{
    writer *w = g_new0(writer, 1);
    w->text = g_string_new(NULL);
    return w;
}

void
writer_free(writer *w)
{
    if (w) {
        g_string_free(w->text, TRUE);
        g_free(w);
    }
}

const char *
writer_text(const writer *w)
{
    return w->text->str;
}

void
writer_indent(writer *w)
{
    w->depth++;
}

void
writer_outdent(writer *w)
{
    g_return_if_fail(w->depth > 0);
    w->depth--;
}

void
writer_blank(writer *w)
{
    g_string_append_c(w->text, '\n');
}

static void
put_line(writer *w, const char *line, gsize length)
{
    while (length > 0 && line[length - 1] == ' ')
        length--;
    for (unsigned i = 0; length > 0 && i < w->depth; i++)
        g_string_append(w->text, "    ");
    g_string_append_len(w->text, line, (gssize)length);
    writer_blank(w);
}

void
writer_line(writer *w, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);

    const char *line = text;
    for (const char *end; (end = strchr(line, '\n')); line = end + 1)
        put_line(w, line, (gsize)(end - line));
    put_line(w, line, strlen(line));
}

/* The column of the items: that of the first one or, if an item is too long for that, one more level of indentation. */
static gsize
list_column(const char *head, const char *const *items, const char *tail, gsize room)
{
    gsize column = strlen(head);
    for (; *items; items++) {
        if (column + strlen(*items) + strlen(items[1] ? "," : tail) > room)
            return 4;
    }
    return column;
}

void
writer_list(writer *w, const char *head, const char *const *items, const char *tail)
{
    const gsize room = WRITER_WIDTH - 4 * w->depth;
    const gsize column = list_column(head, items, tail, room);
    g_autoptr(GString) line = g_string_new(head);
    bool line_has_item = false;

    for (; *items; items++) {
        gsize length = strlen(*items) + strlen(items[1] ? "," : tail);
        if (line->len + (line_has_item ? 1 : 0) + length > room) {
            put_line(w, line->str, line->len);
            g_string_printf(line, "%*s", (int)column, "");
            line_has_item = false;
        }
        if (line_has_item)
            g_string_append_c(line, ' ');
        g_string_append(line, *items);
        if (items[1])
            g_string_append_c(line, ',');
        line_has_item = true;
    }
    g_string_append(line, tail);
    put_line(w, line->str, line->len);
}

char *
writer_quote(const char *text)
{
    GString *quoted = g_string_new("\"");
    for (const char *c = text; *c; c++) {
        unsigned char byte = (unsigned char)*c;
        if (byte == '"' || byte == '\\')
            g_string_append_printf(quoted, "\\%c", byte);
        else if (byte == '?' && c > text && c[-1] == '?')
            g_string_append(quoted, "\\?");         /* not a trigraph */
        else if (byte == '\n')
            g_string_append(quoted, "\\n");
        else if (byte == '\t')
            g_string_append(quoted, "\\t");
        else if (byte < 0x20 || byte == 0x7f)
            g_string_append_printf(quoted, "\\%03o", byte);
        else
            g_string_append_c(quoted, *c);
    }
    g_string_append_c(quoted, '"');
    return g_string_free(quoted, FALSE);
}

char *
writer_json_string(const char *text)
{
    g_autofree char *valid = g_utf8_make_valid(text, -1);
    GString *quoted = g_string_new("\"");

    for (text = valid; *text; text++) {
        if ((guchar)*text < ' ' || *text == '"' || *text == '\\')
            g_string_append_printf(quoted, "\\u%04x", (unsigned)*text);
        else
            g_string_append_c(quoted, *text);
    }
    return g_string_free(g_string_append_c(quoted, '"'), false);
}
