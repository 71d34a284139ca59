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
#include "import/jar.h"
#include "import/release.h"
#include "model/modules.h"
#include "overlay/tree.h"
#include "plugin/wireshark/text_file.h"

#include <stdio.h>
#include <string.h>

enum { OK = 0, BAD_SCHEMAS = 1, BAD_CALL = 2 };

static const char usage[] =
    "Usage:\n"
    "  kafka-gen generate [--strict] [--overlay SOURCE] SCHEMAS_DIR GENERATED_DIR\n"
    "      Generate the dissector's C code from the schemas, names.json, aliases.json and glossary.json in\n"
    "      SCHEMAS_DIR. --strict treats warnings as errors. --overlay adds the APIs, versions and error codes in\n"
    "      which another Kafka differs; SOURCE is its checkout, a jar or a folder of schemas.\n"
    "  kafka-gen dump SCHEMAS_DIR\n"
    "      List all messages and fields with their generated names.\n"
    "  kafka-gen import [--skip RELEASE/FILE.json]... JAR... SCHEMAS_DIR\n"
    "      Merge the schemas in the jars of one or more Kafka releases into SCHEMAS_DIR/rpc and SCHEMAS_DIR/data,\n"
    "      and list what is new or renamed. --skip ignores one schema of one release.\n"
    "  kafka-gen import --list-jars RELEASE\n"
    "      Print the names of the jars that the import of a release needs.\n"
    "  kafka-gen --version\n"
    "      Print the version.\n"
    "\n"
    "Exit status: 0 on success, 1 if a schema is invalid (no files are written), 2 on a usage or I/O error.\n"
    "An invalid schema in SOURCE also gives 1, but only its API is left out.\n";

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

/* The files of an overlay, of which there are none without a `source`. NULL if it has no schemas. */
static GPtrArray *
read_overlay(diag *d, const char *source, GError **error)
{
    if (!source)
        return source_files_new();

    g_autoptr(GPtrArray) files = g_file_test(source, G_FILE_TEST_IS_REGULAR)
                                     ? source_read_jar(source, module_folders, tree_jar_files, error)
                                     : tree_read(d, source, kafka_read_text_file);
    if (files && files->len == 0) {
        diag_print(d);
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL, "%s: no Kafka schemas were read", source);
        return NULL;
    }
    return g_steal_pointer(&files);
}

static int
emit_with_overlay(const schemas *s, const char *source, const char *generated_folder)
{
    g_autoptr(GError) error = NULL;
    g_autoptr(diag) d = diag_new();
    g_autoptr(GPtrArray) files = read_overlay(d, source, &error);
    g_autoptr(GArray) prints = g_array_new(FALSE, FALSE, sizeof(guint64));
    baseline b = overlay_baseline(prints, s->model, s->names);

    if (!files)
        return fail(error);

    g_autoptr(overlay) over = overlay_new(d, source, files, &b, false);
    overlay_assign_names(over, s->names, &b);
    diag_print(d);
    if (!emit(s->model, &b, over, s->names, generated_folder, &error))
        return fail(error);
    return diag_count(d) == 0 ? OK : BAD_SCHEMAS;
}

/* The arguments are two folders, with the options anywhere among them. */
static int
generate(char **arguments)
{
    g_autoptr(GPtrArray) folders = g_ptr_array_new();
    g_auto(schemas) s = { 0 };
    const char *source = NULL;
    bool strict = false;

    for (; *arguments; arguments++) {
        if (strcmp(*arguments, "--strict") == 0)
            strict = true;
        else if (strcmp(*arguments, "--overlay") == 0 && arguments[1] && !source)
            source = *++arguments;
        else if (g_str_has_prefix(*arguments, "--"))
            return bad_call();
        else
            g_ptr_array_add(folders, *arguments);
    }
    if (folders->len != 2)
        return bad_call();

    int status = schemas_read(&s, folders->pdata[0], strict);
    return status == OK ? emit_with_overlay(&s, source, folders->pdata[1]) : status;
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

    if (strcmp(command, "generate") == 0)
        return generate(argv + 2);
    if (strcmp(command, "dump") == 0 && argc == 3)
        return dump(argv[2]);
    if (strcmp(command, "import") == 0 && argc == 4 && strcmp(argv[2], "--list-jars") == 0) {
        release_print_jars(argv[3]);
        return OK;
    }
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
