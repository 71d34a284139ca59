/* folder.c
 * The folder of schemas that the preferences name
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "folder.h"

#include <glib/gstdio.h>
#include <string.h>
#include <wsutil/report_message.h>

#include "avro_links.h"
#include "avro_names.h"
#include "wireshark/lazy_fields.h"

#define MOST_FILES    20000
#define MOST_REPORTED 10 /* files with errors that are named */
#define LONGEST_INDEX (16 * (size_t)KAFKA_LONGEST_SCHEMA)

static const char *folder = "";         /* the preference */
static char *folder_read;               /* state_of_folder() when it was read */

/* The errors of one reading. */
typedef struct {
    GString *text;
    unsigned count;
} errors;

static void G_GNUC_PRINTF(3, 4) add_error(errors *e, const char *file, const char *format, ...)
{
    va_list arguments;

    if (e->count++ >= MOST_REPORTED)
        return;
    g_string_append_printf(e->text, "\n%s: ", file);
    va_start(arguments, format);
    g_string_append_vprintf(e->text, format, arguments);
    va_end(arguments);
}

/* ------------------------------------------------------------------------------------------------------------ index */

/* ID -> its object in index.json, which has the references. */
typedef struct {
    kafka_json *root;
    GHashTable *by_id;
} schema_index;

/* Anything can have such a name: also what has no end, or never begins. */
static char *
read_text(const char *name, size_t longest, errors *e)
{
    char *path = g_build_filename(folder, name, NULL), *text = NULL;
    GError *error = NULL;
    GStatBuf status;

    if (!g_file_test(path, G_FILE_TEST_IS_REGULAR))
        add_error(e, name, "Not a regular file");
    else if (g_stat(path, &status) == 0 && (uint64_t)status.st_size > longest)
        add_error(e, name, "Longer than %u MiB", (unsigned)(longest >> 20));
    else if (!g_file_get_contents(path, &text, NULL, &error)) {
        add_error(e, name, "%s", error->message);
        g_error_free(error);
    }
    g_free(path);
    return text;
}

static schema_index
read_index(errors *e)
{
    schema_index found = { NULL, g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL) };
    char *path = g_build_filename(folder, "index.json", NULL);
    char *text = g_file_test(path, G_FILE_TEST_EXISTS) ? read_text("index.json", LONGEST_INDEX, e) : NULL;

    g_free(path);
    if (!text)
        return found;
    found.root = kafka_json_parse(text, strlen(text));
    g_free(text);
    if (!found.root || !kafka_json_is_array(found.root)) {
        add_error(e, "index.json", "No valid JSON, or no array");
        return found;
    }
    kafka_json *entries = found.root;
    for (unsigned i = 0; i < kafka_json_length(entries); i++) {
        kafka_json *entry = kafka_json_element(entries, i);
        int64_t id = kafka_json_integer(entry, "id");
        if (id >= 0)
            g_hash_table_insert(found.by_id, g_memdup2(&id, sizeof id), entry);
    }
    return found;
}

/* ------------------------------------------------------------------------------------------------------------ files */

static bool
is_number(const char *text, int64_t *number)
{
    char *end;

    *number = g_ascii_strtoll(text, &end, 10);
    return g_ascii_isdigit(*text) && !*end;
}

/* Gives the schema the key that the name of its file, without its ending, stands for. */
static void
add_key(kafka_schema *schema, const char *name)
{
    char guid[33];
    int64_t id;

    if (kafka_read_guid(name, guid))    /* which can consist of digits alone */
        kafka_schema_set_key(schema, KAFKA_KEY_GUID, guid);
    else if (is_number(name, &id))
        kafka_schema_set_id(schema, id);
    else if (g_str_has_prefix(name, "content-") && is_number(name + strlen("content-"), &id))
        kafka_schema_set_key(schema, KAFKA_KEY_CONTENT, id);
    else
        kafka_schema_set_key(schema, "topic %s", name);
}

/* The subjects and versions that schemas have, by which others refer to them. */
static void
add_versions(const schema_index *all)
{
    kafka_json *entries = all->root && kafka_json_is_array(all->root) ? all->root : NULL;

    for (unsigned i = 0; entries && i < kafka_json_length(entries); i++) {
        kafka_json *entry = kafka_json_element(entries, i);
        const char *subject = kafka_json_string(entry, "subject");
        char *key = g_strdup_printf(KAFKA_KEY_ID, kafka_json_integer(entry, "id"));
        if (subject)
            kafka_schema_set_key(kafka_schema_find(KAFKA_SCHEMAS_OF_FOLDER, key), KAFKA_KEY_VERSION,
                                 kafka_json_integer(entry, "version"), subject);
        g_free(key);
    }
}

static void
read_schema(const char *file, const schema_index *all, errors *e)
{
    static const struct {
        const char *ending;
        kafka_schema_kind kind;
    } kinds[] = { { ".avsc", KAFKA_SCHEMA_AVRO }, { ".proto", KAFKA_SCHEMA_PROTOBUF }, { ".json", KAFKA_SCHEMA_JSON } };
    unsigned i = 0;

    while (i < array_length(kinds) && !g_str_has_suffix(file, kinds[i].ending))
        i++;
    if (i == array_length(kinds) || strcmp(file, "index.json") == 0)
        return;

    char *text = read_text(file, KAFKA_LONGEST_SCHEMA, e);
    char *name = g_strndup(file, strlen(file) - strlen(kinds[i].ending));
    int64_t id = 0;
    if (text && kinds[i].kind == KAFKA_SCHEMA_AVRO)
        kafka_json_blank_comments(text);
    kafka_json *entry = is_number(name, &id) ? (kafka_json *)g_hash_table_lookup(all->by_id, &id) : NULL;
    kafka_schema *schema = text ? kafka_schema_add(KAFKA_SCHEMAS_OF_FOLDER, kinds[i].kind, text,
                                                   kafka_json_array(entry, "references"), file)
                                : NULL;
    if (schema)
        add_key(schema, name);
    else if (text)
        add_error(e, file, "Too many schemas");
    g_free(name);
    g_free(text);
}

static void
check_schema(kafka_schema *schema, void *context)
{
    if (schema->kind != KAFKA_SCHEMA_AVRO || kafka_schema_avro(schema))
        return;
    char *problem = kafka_schema_problem(NULL, schema);
    add_error((errors *)context, schema->origin, "%s", problem);
    wmem_free(NULL, problem);
}

/* 9.avsc before 10.avsc: where names decide, the schema with the highest ID is the newest. */
static int
compare_names(const void *one, const void *other)
{
    const char *a = *(const char *const *)one, *b = *(const char *const *)other;
    size_t a_length = strlen(a), b_length = strlen(b);

    return a_length == b_length ? strcmp(a, b) : a_length < b_length ? -1 : 1;
}

/* The names of the folder's files; none if it cannot be read, which `error` tells. */
static GPtrArray *
list_files(GError **error)
{
    GPtrArray *names = g_ptr_array_new_with_free_func(g_free);
    GDir *directory = g_dir_open(folder, 0, error);
    const char *name;

    if (!directory)
        return names;
    while (names->len < MOST_FILES && (name = g_dir_read_name(directory)))
        g_ptr_array_add(names, g_strdup(name));
    g_dir_close(directory);
    g_ptr_array_sort(names, compare_names);
    return names;
}

/* A text that is another one if the folder is, or the name, size or time of a file in it. "" without a folder. */
static char *
state_of_folder(void)
{
    GChecksum *all = g_checksum_new(G_CHECKSUM_MD5);
    GPtrArray *names = *folder ? list_files(NULL) : g_ptr_array_new();

    for (unsigned i = 0; i < names->len; i++) {
        const char *name = (const char *)names->pdata[i];
        char *path = g_build_filename(folder, name, NULL);
        GStatBuf status;
        int64_t numbers[2] = { -1, -1 };
        if (g_stat(path, &status) == 0) {
            numbers[0] = (int64_t)status.st_size;
            numbers[1] = (int64_t)status.st_mtime;
        }
        g_checksum_update(all, (const guchar *)name, (gssize)strlen(name) + 1);
        g_checksum_update(all, (const guchar *)numbers, sizeof numbers);
        g_free(path);
    }
    char *state = *folder ? g_strconcat(g_checksum_get_string(all), " ", folder, NULL) : g_strdup("");
    g_ptr_array_free(names, TRUE);
    g_checksum_free(all);
    return state;
}

static void
read_files(errors *e)
{
    GError *error = NULL;
    GPtrArray *names = list_files(&error);

    if (error) {
        add_error(e, folder, "%s", error->message);
        g_error_free(error);
    }
    schema_index found = read_index(e);
    for (unsigned i = 0; i < names->len; i++)
        read_schema((const char *)names->pdata[i], &found, e);
    g_ptr_array_free(names, TRUE);
    add_versions(&found);
    g_hash_table_destroy(found.by_id);
    kafka_json_free(found.root);
    kafka_schema_foreach(KAFKA_SCHEMAS_OF_FOLDER, check_schema, e);
}

/* Reads the folder if it is another one than before, or its files have changed. */
static void
read_folder(void)
{
    char *state = state_of_folder();
    bool is_read = strcmp(state, folder_read ? folder_read : "") == 0;

    g_free(is_read ? state : folder_read);
    if (is_read)
        return;
    folder_read = state;
    kafka_forget_avro_names();
    kafka_schemas_clear(KAFKA_SCHEMAS_OF_FOLDER);
    if (!*folder)
        return;

    errors e = { g_string_new(NULL), 0 };
    read_files(&e);
    if (e.count > MOST_REPORTED)
        g_string_append(e.text, "\n...");
    unsigned left_out = kafka_add_avro_names();
    if (left_out > 0)
        g_string_append_printf(e.text, "\n%u fields of Avro records have no filter name: there are more than %d",
                               left_out, KAFKA_AVRO_MOST_NAMES);
    if (e.text->len > 0)
        report_warning("Kafka schemas in %s:%s", folder, e.text->str);
    g_string_free(e.text, TRUE);
}

const char *
kafka_schema_folder(void)
{
    return folder;
}

void
kafka_register_schema_folder(module_t *module)
{
    prefs_register_directory_preference(module, "schema_folder", "Folder of schemas",
                                        "Schemas of record keys and values, as scripts/fetch-schemas writes them: "
                                        "ID.avsc, ID.proto, ID.json, TOPIC-value.avsc",
                                        &folder);
}

/* Only before the first capture: later, what is known of its packets may refer to the schemas. */
static void
read_for_name(const char *name _U_)
{
    if (!folder_read)
        read_folder();
}

void
kafka_handoff_schema_folder(void)
{
    register_init_routine(read_folder);
    kafka_register_lazy_fields(read_for_name);
}
