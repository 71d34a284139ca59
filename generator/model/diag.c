/* diag.c
 * Errors and warnings about schemas, collected until all files are read
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diag.h"

#include <stdio.h>
#include <string.h>

typedef struct {
    place at;
    bool warning;
    unsigned number;                    /* in the order in which they were noted */
    char *where;                        /* or NULL */
    char *text;
} problem;

struct diag {
    GHashTable *files;                  /* a set of names */
    GPtrArray *problems;                /* problem* */
    unsigned errors;
    bool strict;
};

static void
problem_free(gpointer data)
{
    problem *p = data;

    g_free(p->where);
    g_free(p->text);
    g_free(p);
}

diag *
diag_new(void)
{
    diag *d = g_new0(diag, 1);

    d->files = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    d->problems = g_ptr_array_new_with_free_func(problem_free);
    return d;
}

void
diag_free(diag *d)
{
    if (!d)
        return;
    g_hash_table_destroy(d->files);
    g_ptr_array_unref(d->problems);
    g_free(d);
}

const char *
diag_file(diag *d, const char *file)
{
    char *kept = g_hash_table_lookup(d->files, file);

    if (!kept) {
        kept = g_strdup(file);
        g_hash_table_insert(d->files, kept, kept);
    }
    return kept;
}

void
diag_set_strict(diag *d)
{
    d->strict = true;
}

static void
add_problem(diag *d, bool warning, place at, const char *where, const char *format, va_list arguments)
{
    problem *p = g_new0(problem, 1);

    p->at = at;
    p->warning = warning && !d->strict;
    p->number = d->problems->len;
    p->where = g_strdup(where);
    p->text = g_strdup_vprintf(format, arguments);
    g_ptr_array_add(d->problems, p);
    d->errors += !p->warning;
}

void
diag_verror(diag *d, place at, const char *where, const char *format, va_list arguments)
{
    add_problem(d, false, at, where, format, arguments);
}

void
diag_error(diag *d, place at, const char *where, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    add_problem(d, false, at, where, format, arguments);
    va_end(arguments);
}

void
diag_warning(diag *d, place at, const char *where, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    add_problem(d, true, at, where, format, arguments);
    va_end(arguments);
}

unsigned
diag_count(const diag *d)
{
    return d->errors;
}

static int
compare_problems(gconstpointer left, gconstpointer right)
{
    const problem *a = *(const problem *const *)left;
    const problem *b = *(const problem *const *)right;
    int order = g_strcmp0(a->at.file, b->at.file);

    if (order == 0)
        order = a->at.line - b->at.line;
    if (order == 0)
        order = a->number < b->number ? -1 : a->number > b->number;
    return order;
}

/* Texts and names of files come from other people. Their control characters must not reach a terminal. */
static void G_GNUC_PRINTF(2, 3)
append_escaped(GString *text, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    g_autofree char *raw = g_strdup_vprintf(format, arguments);
    va_end(arguments);

    g_autofree char *valid = g_utf8_make_valid(raw, -1);
    for (const char *at = valid; *at; at = g_utf8_next_char(at)) {
        gunichar character = g_utf8_get_char(at);
        if (g_unichar_isprint(character))
            g_string_append_unichar(text, character);
        else
            g_string_append_printf(text, "\\u%04x", character);
    }
}

char *
diag_text(const diag *d, unsigned limit)
{
    g_autoptr(GPtrArray) sorted = g_ptr_array_new();
    GString *text = g_string_new(NULL);
    const char *file = NULL;
    const char *where = NULL;

    for (unsigned i = 0; i < d->problems->len; i++)
        g_ptr_array_add(sorted, g_ptr_array_index(d->problems, i));
    g_ptr_array_sort(sorted, compare_problems);

    for (unsigned i = 0; i < MIN(sorted->len, limit); i++) {
        const problem *p = g_ptr_array_index(sorted, i);

        if (p->where && (g_strcmp0(p->where, where) != 0 || g_strcmp0(p->at.file, file) != 0)) {
            append_escaped(text, "In %s:", p->where);
            g_string_append_c(text, '\n');
        }
        file = p->at.file;
        where = p->where;
        if (p->at.file)
            append_escaped(text, "%s:", p->at.file);
        if (p->at.line > 0)
            g_string_append_printf(text, "%d:", p->at.line);
        append_escaped(text, "%s%s: %s", p->at.file ? " " : "", p->warning ? "warning" : "error", p->text);
        g_string_append_c(text, '\n');
    }
    if (sorted->len > limit)
        g_string_append_printf(text, "These are the first %u of %u problems.\n", limit, sorted->len);
    return g_string_free(text, FALSE);
}

void
diag_print(const diag *d)
{
    g_autofree char *text = diag_text(d, G_MAXUINT);

    fputs(text, stderr);
}
