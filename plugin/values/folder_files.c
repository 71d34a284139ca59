/* folder_files.c
 * Learns schemas from the files of the schema folder
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "folder_files.h"

#include <string.h>
#include <wsutil/str_util.h>

#include "bindings.h"
#include "confluent.h"
#include "protobuf_names.h"
#include "schema_kind.h"
#include "wireshark/text_file.h"

#define MAX_FILE_SIZE ((size_t)64 << 20) /* of an index or a saved list of schemas */
#define SEARCH_PATH   "protobuf/"        /* the subfolder that kafkashark fetch-schemas writes for Wireshark */
#define GUID_DIGITS   32

/* An index.json. It also covers subfolders that have none. */
typedef struct {
    kafka_json *root;
    GHashTable *entries; /* result of index_key() -> GPtrArray of its entries, one for each subject and version */
    bool has_prefixes;   /* false in format version 1 */
} schema_index;

/* The file that is being read. */
typedef struct {
    kafka_listing *listing;
    const kafka_directory *directory;
    const schema_index *list; /* may be NULL */
    GHashTable *copies;       /* the texts in search paths of format version 1, which are read before their originals */
    kafka_provenance from;
    const char *stem;
    const char *key; /* of the stem in the index */
    const char *extension;
} schema_file;

static char *
read_text(kafka_listing *listing, const char *name)
{
    char *path = g_build_filename(listing->folder, name, NULL), *error;
    char *text = kafka_read_text_file(path, MAX_FILE_SIZE, &error);

    if (error)
        kafka_listing_error(listing, name, "%s", error);
    g_free(error);
    g_free(path);
    return text;
}

static bool
file_exists(const kafka_listing *listing, const char *directory, const char *name)
{
    char *path = g_build_filename(listing->folder, directory, name, NULL);
    bool exists = g_file_test(path, G_FILE_TEST_IS_REGULAR);

    g_free(path);
    return exists;
}

/* ------------------------------------------------------------------------------------------------------------ index */

static int64_t
content_id_of(const char *stem)
{
    return g_str_has_prefix(stem, KAFKA_CONTENT_PREFIX) ? kafka_read_id(stem + strlen(KAFKA_CONTENT_PREFIX)) : -1;
}

/* The stem of a file's name in one spelling: a GUID has no hyphens or capitals, and a number no leading zeros. */
static char *
index_key(const char *stem)
{
    GString *digits = g_string_new(NULL);
    const char *at = stem;

    for (; g_ascii_isxdigit(*at) || *at == '-'; at++)
        if (*at != '-')
            g_string_append_c(digits, g_ascii_tolower(*at));
    if (!*at && digits->len == GUID_DIGITS)
        return g_string_free(digits, FALSE);
    g_string_free(digits, TRUE);
    if (kafka_read_id(stem) >= 0)
        return g_strdup_printf("%" PRId64, kafka_read_id(stem));
    if (content_id_of(stem) >= 0)
        return g_strdup_printf(KAFKA_CONTENT_PREFIX "%" PRId64, content_id_of(stem));
    return g_strdup(stem);
}

/* Takes ownership of the key. */
static void
file_under(schema_index *list, char *key, kafka_json *entry)
{
    GPtrArray *entries = (GPtrArray *)g_hash_table_lookup(list->entries, key);

    if (entries) {
        g_free(key);
    } else {
        entries = g_ptr_array_new();
        g_hash_table_insert(list->entries, key, entries);
    }
    g_ptr_array_add(entries, entry);
}

/* False if the entry names no file. One without an ID gives the Protobuf prefix of GUID.proto. */
static bool
add_to_index(schema_index *list, kafka_json *entry)
{
    int64_t id = kafka_json_integer(entry, "id"), content_id = kafka_json_integer(entry, "contentId");
    const char *guid = kafka_json_string(entry, "guid");
    bool has_prefix = kafka_json_string(entry, "protobufPrefix") != NULL;

    if (id < 0 && content_id < 0 && !(guid && has_prefix))
        return false;
    if (has_prefix)
        list->has_prefixes = true;
    if (id >= 0)
        file_under(list, g_strdup_printf("%" PRId64, id), entry);
    if (content_id >= 0)
        file_under(list, g_strdup_printf(KAFKA_CONTENT_PREFIX "%" PRId64, content_id), entry);
    if (guid && has_prefix)
        file_under(list, index_key(guid), entry);
    return true;
}

static schema_index *
read_index(kafka_listing *listing, const kafka_directory *directory)
{
    schema_index *list = g_new0(schema_index, 1);
    char *name = g_strconcat(directory->path, KAFKA_INDEX_FILE, NULL), *text = read_text(listing, name);

    list->entries = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, (GDestroyNotify)g_ptr_array_unref);
    list->root = text ? kafka_json_parse(text, strlen(text)) : NULL;
    if (text && !kafka_json_is_array(list->root))
        kafka_listing_error(listing, name, "No valid JSON, or no array");
    for (unsigned i = 0, invalid = 0; i < kafka_json_length(list->root); i++) {
        kafka_json *entry = kafka_json_element(list->root, i);
        bool is_valid = add_to_index(list, entry) &&
                        (!kafka_json_member(entry, "version") || kafka_json_integer(entry, "version") >= 0);
        if (is_valid)
            continue;
        invalid++;
        if (invalid == 1)
            kafka_listing_error(listing, name, "Entry %u: \"id\" and \"version\" must be integers", i + 1);
    }
    g_free(text);
    g_free(name);
    return list;
}

static void
free_index(void *data)
{
    schema_index *list = (schema_index *)data;

    g_hash_table_destroy(list->entries);
    kafka_json_free(list->root);
    g_free(list);
}

/* ---------------------------------------------------------------------------------------------------------- schemas */

/* Gives the schema the key that the name of its file stands for. */
static void
bind_file_name(const schema_file *file, const kafka_provenance *from, kafka_schema *schema)
{
    int64_t id = kafka_read_id(file->stem), content_id = content_id_of(file->stem);

    if (kafka_set_schema_guid(schema, file->stem)) /* which can consist of digits alone */
        return;
    if (id >= 0) {
        kafka_bind_schema_id(schema, from, id);
    } else if (content_id >= 0) {
        kafka_bind_schema(schema, from, wmem_strdup_printf(from->scratch, KAFKA_KEY_CONTENT, content_id));
        kafka_schema_count_id(schema, content_id); /* Confluent's serializers write it with an Apicurio registry */
    } else {
        kafka_bind_schema(schema, from, wmem_strconcat(from->scratch, "topic ", file->stem, NULL));
    }
}

static void
apply_index_entry(const schema_file *file, kafka_schema *schema, kafka_json *entry)
{
    kafka_provenance from = file->from;

    kafka_set_subject(&from, kafka_json_string(entry, "subject"));
    from.has_two_ids = kafka_json_integer(entry, "contentId") >= 0;
    bind_file_name(file, &from, schema);
    kafka_name_confluent_schema(schema, &from, entry);
    kafka_schema_set_local_key(schema, wmem_strdup_printf(from.scratch, KAFKA_KEY_FILE, from.context, file->key));
}

static void
locate_in_search_path(const schema_file *file, kafka_schema *schema, kafka_json *entry)
{
    const char *prefix = kafka_json_string(entry, "protobufPrefix");
    const char *copy = wmem_strconcat(file->from.scratch, SEARCH_PATH, file->stem, ".proto", NULL);

    if (prefix)
        schema->protobuf_prefix = kafka_schemas_intern(schema->source, prefix);
    else if (!schema->is_descriptor && /* which Wireshark cannot load */
             (g_hash_table_contains(file->copies, schema->text) ||
              file_exists(file->listing, file->directory->path, copy)))
        prefix = "";
    schema->is_left_out = !prefix && file->list && (file->list->has_prefixes || g_hash_table_size(file->copies) > 0);
    if (prefix && !*prefix)
        kafka_claim_protobuf_names(schema);
}

/* `response` is the registry's response that the text is from, or NULL. */
static void
add_schema(schema_file *file, kafka_schema_kind kind, const char *text, kafka_json *response)
{
    int64_t id = kafka_read_id(file->stem);
    const GPtrArray *entries =
        file->list ? (const GPtrArray *)g_hash_table_lookup(file->list->entries, file->key) : NULL;
    kafka_json *entry = entries ? (kafka_json *)entries->pdata[0] : response;

    kafka_set_subject(&file->from, kafka_json_string(entry, "subject"));
    kafka_schema *schema = kafka_add_confluent_schema(&file->from, kind, text, entry);
    if (!schema) {
        kafka_listing_error(file->listing, file->from.origin, "%s",
                            strlen(text) > KAFKA_LONGEST_SCHEMA ? "Longer than 1 MiB" : "Too many schemas");
        return;
    }
    kafka_name_confluent_schema(schema, &file->from, response);

    /* curl -O names the response to /subjects/SUBJECT/versions/2 after the version, which is not its ID. */
    int64_t own_id = kafka_json_integer(response, "id");
    if (id >= 0 && own_id > 0 && own_id != id)
        return;
    bind_file_name(file, &file->from, schema);
    for (unsigned i = 0; entries && i < entries->len; i++)
        apply_index_entry(file, schema, (kafka_json *)entries->pdata[i]);
    if (kind == KAFKA_SCHEMA_PROTOBUF)
        locate_in_search_path(file, schema, entry);
}

/* The response to GET /schemas. */
static void
add_list(const schema_file *file, kafka_json *list)
{
    unsigned skipped = 0;

    for (unsigned i = 0; i < kafka_json_length(list); i++) {
        kafka_provenance from = file->from;
        kafka_json *entry = kafka_json_element(list, i);
        if (!kafka_learn_confluent_entry(&from, entry) || kafka_json_integer(entry, "id") < 0)
            skipped++;
    }
    if (skipped > 0)
        kafka_listing_error(file->listing, file->from.origin, "%u entries lack an ID or a usable schema", skipped);
}

/* The schema in a registry's response, or in the JSON string that "jq .schema" prints; else NULL. */
static const char *
wrapped_schema(kafka_json *root)
{
    const char *string = kafka_json_text(root);

    if (string)
        return strpbrk(string, "{[\"") ? string : NULL;
    return kafka_json_member(root, "type") ? NULL : kafka_json_string(root, "schema");
}

/* Any object is a valid JSON Schema, but these members are no keywords of one. */
static bool
is_response(kafka_json *root)
{
    if (kafka_json_member(root, "type") || kafka_json_member(root, "$schema"))
        return false;
    return kafka_json_integer(root, "id") >= 0 || kafka_json_integer(root, "globalId") >= 0 ||
           kafka_json_member(root, "schemaType") || kafka_json_array(root, "references");
}

static bool
looks_like_protobuf(const char *text)
{
    text += strspn(text, " \t\r\n");
    return *text && (kafka_is_protobuf_descriptor(text) || (strpbrk(text, ";{") && !strchr("<{[", *text)));
}

/* The content says what a file is; the extension decides only where the content does not. */
static void
add_content(schema_file *file, const char *text)
{
    kafka_json *root = kafka_json_parse(text, strlen(text));
    const char *wrapped = wrapped_schema(root), *name = file->from.origin;
    bool is_json = strcmp(file->extension, ".json") == 0, is_avro = strcmp(file->extension, ".avsc") == 0;
    kafka_schema_kind by_extension = is_json ? KAFKA_SCHEMA_JSON : KAFKA_SCHEMA_AVRO;

    if (wrapped) {
        const char *type = kafka_json_string(root, "schemaType");
        kafka_schema_kind kind = kafka_schema_kind_of(file->from.source, type, wrapped, KAFKA_SCHEMA_AVRO);
        if (kind != KAFKA_SCHEMA_PROTOBUF || looks_like_protobuf(wrapped))
            add_schema(file, kind, wrapped, root);
        else
            kafka_listing_error(file->listing, name, "Its schema is neither Protobuf nor valid JSON");
    } else if (is_response(root)) {
        kafka_listing_error(file->listing, name, "A registry's response without \"schema\"");
    } else if (kafka_json_string(kafka_json_element(root, 0), "schema")) {
        add_list(file, root);
    } else if (kafka_json_integer(root, "error_code") >= 0) {
        kafka_listing_error(file->listing, name, "Not a schema, but the registry's error %" PRId64,
                            kafka_json_integer(root, "error_code"));
    } else if (root) {
        add_schema(file, kafka_schema_kind_of_json(root, by_extension), text, NULL);
    } else if (is_json || is_avro) {
        add_schema(file, by_extension, text, NULL);
        if (is_json) /* Avro schemas are checked when all files have been read */
            kafka_listing_error(file->listing, name, "No valid JSON");
    } else if (looks_like_protobuf(text)) {
        add_schema(file, KAFKA_SCHEMA_PROTOBUF, text, NULL);
    } else {
        kafka_listing_error(file->listing, name, "Neither Protobuf nor valid JSON");
    }
    kafka_json_free(root);
}

/* Skips the HTTP headers that "curl -i" saves. */
static const char *
skip_http_headers(const char *text)
{
    while (g_str_has_prefix(text, "HTTP/") && strstr(text, "\r\n\r\n"))
        text = strstr(text, "\r\n\r\n") + strlen("\r\n\r\n");
    return text;
}

/* Is the file one that kafkashark fetch-schemas has derived from a schema next to the search path? */
static bool
is_derived(const schema_file *file, const char *name)
{
    for (const kafka_directory *d = file->directory; d->parent; d = d->parent)
        if (d->parent->has_index && strcmp(d->path + strlen(d->parent->path), SEARCH_PATH) == 0)
            return d != file->directory || kafka_read_id(file->stem) < 0 ||
                   file_exists(file->listing, d->parent->path, name);
    return false;
}

static void
read_file(schema_file file, const char *name)
{
    wmem_allocator_t *scratch = file.from.scratch;
    size_t stem;

    file.extension = kafka_schema_extension(name, &stem);
    file.stem = wmem_strndup(scratch, name, stem);
    bool is_copy = is_derived(&file, name);
    if (is_copy && file.list && file.list->has_prefixes)
        return;

    const char *path = wmem_strconcat(scratch, file.directory->path, name, NULL);
    char *text = read_text(file.listing, path), *origin = g_utf8_make_valid(path, -1);
    char *key = index_key(file.stem);
    file.from.origin = origin;
    file.key = key;
    if (text && !strchr(text, '\n')) /* A comment in a .proto file must end at a lone carriage return too. */
        g_strdelimit(text, "\r", '\n');
    if (text && is_copy)
        g_hash_table_add(file.copies, g_strdup(text));
    else if (text)
        add_content(&file, skip_http_headers(text));
    g_free(key);
    g_free(origin);
    g_free(text);
}

void
kafka_read_schema_files(kafka_listing *listing)
{
    GHashTable *indexes = g_hash_table_new_full(NULL, NULL, NULL, free_index);
    GHashTable *copies = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, NULL);
    wmem_allocator_t *scratch = wmem_allocator_new(WMEM_ALLOCATOR_SIMPLE);

    for (unsigned i = 0; i < listing->directories->len; i++) {
        kafka_directory *directory = (kafka_directory *)listing->directories->pdata[i];
        if (directory->has_index)
            g_hash_table_insert(indexes, directory, read_index(listing, directory));
    }

    /* Subfolders come first, so that a backup in one of them loses where the last schema with a name wins. */
    for (unsigned i = listing->directories->len; i-- > 0;) {
        const kafka_directory *directory = (const kafka_directory *)listing->directories->pdata[i];
        schema_file file = { .listing = listing, .directory = directory, .copies = copies };
        for (const kafka_directory *d = directory; d && !file.list; d = d->parent)
            file.list = (const schema_index *)g_hash_table_lookup(indexes, d);
        file.from = (kafka_provenance){
            .source = KAFKA_SCHEMAS_OF_FOLDER,
            .scratch = scratch,
            .registry = directory->path,
            .context = "",
            .is_unusual = directory->parent && !g_str_has_prefix(directory->path, "contexts/"),
        };
        for (unsigned j = 0; j < directory->files->len; j++) {
            read_file(file, (const char *)directory->files->pdata[j]);
            wmem_free_all(scratch);
        }
    }
    wmem_destroy_allocator(scratch);
    g_hash_table_destroy(copies);
    g_hash_table_destroy(indexes);
}
