/* error_codes.c
 * Reads the error codes in Kafka's Errors.java, because they are in no schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "error_codes.h"

#include <string.h>

#include "error_class.h"

#define BLANKS       " \t\r\n"
#define LONGEST_NAME 200
#define MAX_ERRORS   2000

/* The only code that Apache has renamed since it has JSON schemas (KAFKA-10223). Its meaning is the same. */
#define FORMER_NAME "NOT_LEADER_FOR_PARTITION"
#define FORMER_CODE 6

/* Reads NAME(CODE, at the start of a line. Returns the name, for the caller to free, or NULL. */
static char *
read_constant(const char *line, int *code)
{
    const char *name = line + strspn(line, " \t");
    size_t length = g_ascii_isupper(*name) ? strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") : 0;
    const char *open = name + length + strspn(name + length, " \t");
    char *end;

    if (length == 0 || length > LONGEST_NAME || *open != '(')
        return NULL;

    gint64 number = g_ascii_strtoll(open + 1, &end, 10);
    if (end == open + 1 || end[strspn(end, BLANKS)] != ',' || number < G_MININT16 || number > G_MAXINT16)
        return NULL;
    *code = (int)number;
    return g_strndup(name, length);
}

/* Success and the unknown server error keep their meaning under any name. */
static bool
is_known(const baseline *b, int code, const char *name)
{
    return code == 0 || code == -1 || baseline_has_error(b, code, name) ||
           (code == FORMER_CODE && strcmp(name, FORMER_NAME) == 0);
}

void
error_codes_read(diag *d, place at, const source_file *file, const baseline *b, value_set *errors)
{
    g_autofree char *text = g_str_has_suffix(file->name, ".class") ? error_class_source(file) : g_strdup(file->text);
    unsigned count = 0;

    source_blank_comments(text, strlen(text));
    for (const char *line = text; line && count <= MAX_ERRORS; line = strchr(line, '\n')) {
        named_value error;
        line += *line == '\n';
        error.name = read_constant(line, &error.value);
        count += error.name != NULL;
        if (error.name && count <= MAX_ERRORS && !is_known(b, error.value, error.name))
            g_array_append_val(errors->values, error);
        else
            g_free(error.name);
    }
    if (count == 0)
        diag_error(d, at, NULL, "no error codes found, so Apache Kafka's are used");
    if (count > MAX_ERRORS)
        diag_error(d, at, NULL, "only the first %d error codes are used", MAX_ERRORS);
}
