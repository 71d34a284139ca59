/* main.c
 * kafka-gen: JSON schemas of Kafka's messages to C code for Wireshark
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "model/print.h"
#include "schema/parse.h"
#include "schema/resolve.h"
#include "schema/validate.h"
#include "names/assign.h"
#include "names/names_read.h"
#include "emit/emit.h"
#include "import/import.h"

#include <stdio.h>
#include <string.h>

enum { OK = 0, BAD_SCHEMAS = 1, BAD_CALL = 2 };

static const char usage[] =
    "Usage:\n"
    "  kafka-gen generate [--strict] SCHEMAS_DIR GENERATED_DIR\n"
    "      Generate the dissector's C code from the schemas, names.json, aliases.json and glossary.json in\n"
    "      SCHEMAS_DIR. --strict treats warnings as errors.\n"
    "  kafka-gen dump SCHEMAS_DIR\n"
    "      List all messages and fields with their generated names.\n"
    "  kafka-gen import [--skip RELEASE/FILE.json]... JAR... SCHEMAS_DIR\n"
    "      Merge the schemas in the jars of one or more Kafka releases into SCHEMAS_DIR/rpc and SCHEMAS_DIR/data,\n"
    "      and list new messages and versions. --skip ignores one schema of one release.\n"
    "  kafka-gen --version\n"
    "      Print the version.\n"
    "\n"
    "Exit status: 0 on success, 1 if a schema is invalid (no files are written), 2 on a usage or I/O error.\n";

static int
bad_call(void)
{
    fputs("kafka-gen: unknown command or wrong arguments; see kafka-gen --help\n", stderr);
    return BAD_CALL;
}

/* Messages with their names, and what is wrong with them. */
typedef struct {
    diag *diag;
    names *names;
    model *model;
} schemas;

static void
schemas_clear(schemas *s)
{
    model_free(s->model);
    names_free(s->names);
    diag_free(s->diag);
}
G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(schemas, schemas_clear)

static int
fail(const GError *error)
{
    fprintf(stderr, "kafka-gen: %s\n", error->message);
    return BAD_CALL;
}

static int
schemas_read(schemas *s, const char *folder, bool strict)
{
    g_autoptr(GError) error = NULL;

    s->diag = diag_new();
    if (strict)
        diag_set_strict(s->diag);
    s->names = names_read(folder, s->diag, &error);
    if (s->names)
        s->model = parse_schemas(s->diag, folder, &error);
    if (!s->model)
        return fail(error);

    resolve(s->model, s->diag);
    validate(s->model, s->diag);
    /* After an error messages are missing, and their names would be reported as unused. */
    if (diag_count(s->diag) == 0)
        assign_names(s->model, s->names, s->diag);

    diag_print(s->diag);
    return diag_count(s->diag) == 0 ? OK : BAD_SCHEMAS;
}

static int
generate(const char *schemas_folder, const char *generated_folder, bool strict)
{
    g_auto(schemas) s = { 0 };
    g_autoptr(GError) error = NULL;
    int status = schemas_read(&s, schemas_folder, strict);

    if (status != OK)
        return status;
    return emit(s.model, s.names, generated_folder, &error) ? OK : fail(error);
}

static int
dump(const char *schemas_folder)
{
    g_auto(schemas) s = { 0 };
    g_autoptr(writer) w = writer_new();
    int status = schemas_read(&s, schemas_folder, false);

    if (status != OK)
        return status;
    print_model(w, s.model);
    fputs(writer_text(w), stdout);
    return OK;
}

/* The arguments are jars and the folder, with "--skip FILE" anywhere among them. */
static int
import(char **arguments)
{
    g_autoptr(GPtrArray) jars = g_ptr_array_new();
    g_autoptr(GPtrArray) skips = g_ptr_array_new();
    g_autoptr(diag) d = diag_new();
    g_autoptr(GError) error = NULL;

    for (; *arguments; arguments++) {
        bool skip = strcmp(*arguments, "--skip") == 0 && arguments[1];
        g_ptr_array_add(skip ? skips : jars, skip ? *++arguments : *arguments);
    }
    if (jars->len < 2)
        return bad_call();
    const char *folder = jars->pdata[jars->len - 1];
    jars->pdata[jars->len - 1] = NULL;
    g_ptr_array_add(skips, NULL);
    if (!import_releases(d, (const char *const *)jars->pdata, (const char *const *)skips->pdata, folder, &error))
        return fail(error);
    diag_print(d);
    return diag_count(d) == 0 ? OK : BAD_SCHEMAS;
}

static int
run(int argc, char **argv)
{
    const char *command = argc > 1 ? argv[1] : "";
    bool strict = argc > 2 && strcmp(argv[2], "--strict") == 0;

    if (strcmp(command, "generate") == 0 && argc == 4 + strict)
        return generate(argv[2 + strict], argv[3 + strict], strict);
    if (strcmp(command, "dump") == 0 && argc == 3)
        return dump(argv[2]);
    if (strcmp(command, "import") == 0)
        return import(argv + 2);
    if (strcmp(command, "--version") == 0) {
        puts("kafka-gen " KAFKASHARK_VERSION);
        return OK;
    }
    if (strcmp(command, "--help") == 0) {
        fputs(usage, stdout);
        return OK;
    }
    return bad_call();
}

int
main(int argc, char **argv)
{
    int status = run(argc, argv);

    if (fflush(stdout) == 0 && !ferror(stdout))
        return status;
    fputs("kafka-gen: can't write to standard output\n", stderr);
    return BAD_CALL;
}
