/* error_meanings.c
 * error_meanings.c: the texts of the expert infos for error codes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "emitters.h"
#include "names/error_meanings.h"

static const char *const enumerations[] = { "error", "legacy_error" };

static void
emit_function(writer *w, const names *n, const char *enumeration)
{
    writer_blank(w);
    writer_line(w, "const char *");
    writer_line(w, "kafka_describe_%s(int64_t code)", enumeration);
    writer_line(w, "{");
    writer_line(w, "    switch (code) {");
    for (unsigned i = 0; i < n->error_meanings->len; i++) {
        const error_meaning *meaning = n->error_meanings->pdata[i];
        if (!g_str_equal(meaning->enumeration, enumeration))
            continue;
        const char *classification = error_meaning_classification(meaning);
        g_autofree char *text = g_strdup_printf("%s: %s %s", meaning->name, meaning->text, classification);
        g_autofree char *quoted = writer_quote(g_strchomp(text));
        writer_line(w, "    case %d:", meaning->code);
        writer_line(w, "        return %s;", quoted);
    }
    writer_line(w, "    default:");
    writer_line(w, "        return NULL;");
    writer_line(w, "    }");
    writer_line(w, "}");
}

void
emit_error_meaning_declarations(writer *w, const names *n)
{
    if (n->error_meanings->len == 0)
        return;
    writer_blank(w);
    writer_line(w, "/** The name of an error code, its meaning, and whether it is retriable; NULL if unknown. */");
    for (unsigned i = 0; i < G_N_ELEMENTS(enumerations); i++)
        writer_line(w, "const char *kafka_describe_%s(int64_t code);", enumerations[i]);
}

void
emit_error_meanings(const names *n, output *o)
{
    if (n->error_meanings->len == 0)
        return;

    writer *w = writer_new();
    emit_head(w, "schemas/");
    writer_line(w, "#include \"messages.h\"");
    for (unsigned i = 0; i < G_N_ELEMENTS(enumerations); i++)
        emit_function(w, n, enumerations[i]);
    output_add(o, "error_meanings.c", w);
}
