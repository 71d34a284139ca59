/* parse.c
 * JSON schemas to messages, types not yet tied
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "parse.h"
#include "members.h"
#include "parse_fields.h"
#include "source.h"

#include <string.h>

#define LARGEST_CONTROL_TYPE 255        /* control types are array indexes in the generated code */

/** As in Kafka's class Topic. */
static const char valid_topic[] = "^(?!\\.{1,2}$)[a-zA-Z0-9._-]{1,249}$";

/** The values of "type" in a schema. */
static const struct {
    const char *name;
    message_kind kind;
    content_kind content;
} kinds[] = {
    { "request", MESSAGE_REQUEST, CONTENT_NONE },
    { "response", MESSAGE_RESPONSE, CONTENT_NONE },
    { "header", MESSAGE_HEADER, CONTENT_NONE },
    { "data", MESSAGE_DATA, CONTENT_NONE },
    { "metadata", MESSAGE_DATA, CONTENT_RECORD },
    { "coordinator-key", MESSAGE_DATA, CONTENT_KEY },
    { "coordinator-value", MESSAGE_DATA, CONTENT_VALUE },
};

static const char *const message_keys[] = {
    "apiKey", "type", "listeners", "name", "validVersions", "flexibleVersions", "latestVersionUnstable",
    "deprecatedVersions", "headerVersions", "fallbackVersion", "noResponse", "topic", "controlTypes", "fields",
    "unversioned", "kafkaName",
    "commonStructs", "removedVersions", "about", NULL
};
static const char *const structure_keys[] = { "name", "versions", "fields", "about", NULL };

static void
parse_common(cursor *outer, const node *array, message *m)
{
    for (const node *element = array->first; element; element = element->next) {
        cursor c = *outer;
        structure *s;
        const node *fields;
        g_autofree char *where = NULL;

        c.object = member_element(outer, array, element);
        if (!c.object)
            break;
        s = structure_new();
        s->common = true;
        s->at = member_place(&c, NULL);
        s->fields = field_array_new();
        member_check_keys(&c, structure_keys);
        s->name = g_strdup(member_name(&c));
        where = g_strdup_printf("%s.%s", outer->where, s->name ? s->name : "");
        c.where = where;
        member_versions(&c, "versions", true, &s->present);
        member_string(&c, "about", false);
        fields = member_array(&c, "fields", !c.is_lenient);
        if (fields)
            parse_fields(&c, fields, s->fields, where);
        g_ptr_array_add(m->common, s);
    }
}

/* Messages */

static int
compare_rules(gconstpointer a, gconstpointer b)
{
    return ((const header_rule *)a)->of.first - ((const header_rule *)b)->of.first;
}

static void
parse_headers(cursor *outer, message *m)
{
    cursor c;

    if (!member_object(outer, "headerVersions", &c))
        return;
    if (!message_has_header(m))
        member_error(outer, "headerVersions", "only requests and responses can have \"headerVersions\"");
    for (const node *range = c.object->first; range; range = range->next) {
        header_rule rule = { VERSIONS_NONE, member_number(&c, range->key, G_MAXINT16) };

        if (!versions_parse(range->key, &rule.of) || versions_empty(rule.of))
            member_error(&c, range->key, "\"headerVersions\": invalid version range \"%s\"", range->key);
        g_array_append_val(m->headers, rule);
    }
    if (!c.object->first)
        member_error(outer, "headerVersions", "\"headerVersions\" is empty");
    m->declares_headers = true;
    g_array_sort(m->headers, compare_rules);
}

/** One of Kafka's files has no type (SubscriptionInfoData); in schemas/ it is required. */
static void
parse_kind(cursor *c, message *m, bool lenient)
{
    const char *type = member_string(c, "type", !lenient);

    if (!type) {
        m->kind = MESSAGE_DATA;
        return;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(kinds); i++) {
        if (strcmp(type, kinds[i].name) == 0) {
            m->kind = kinds[i].kind;
            m->content = kinds[i].content;
            if ((message_has_header(m) || m->content != CONTENT_NONE) && !member_node(c, "apiKey", false))
                member_error(c, NULL, "\"apiKey\" is missing");
            return;
        }
    }
    member_error(c, "type", "unknown message type \"%s\"", type);
}

static void
parse_control_types(cursor *c, message *m)
{
    const node *types = member_array(c, "controlTypes", false);

    for (const node *element = types ? types->first : NULL; element; element = element->next) {
        gint64 type = element->kind == NODE_INTEGER ? element->integer : -1;
        int kept = (int)type;

        if (type < 0 || type > LARGEST_CONTROL_TYPE)
            member_error(c, "controlTypes", "\"controlTypes\" must be whole numbers from 0 to %d",
                         LARGEST_CONTROL_TYPE);
        g_array_append_val(m->control_types, kept);
    }
    if (types && m->kind != MESSAGE_DATA)
        member_error(c, "controlTypes", "only data can have \"controlTypes\"");
}

static void
parse_topic(cursor *c, message *m)
{
    m->topic = g_strdup(member_string(c, "topic", false));
    if (m->topic && m->content == CONTENT_NONE)
        member_error(c, "topic",
                     "only \"metadata\", \"coordinator-key\" and \"coordinator-value\" can have a \"topic\"");
    if (m->topic && !g_regex_match_simple(valid_topic, m->topic, G_REGEX_DOLLAR_ENDONLY, 0))
        member_error(c, "topic",
                     "invalid topic \"%s\": it must be 1 to 249 letters, digits, dots, hyphens and underscores, "
                     "but not \".\" or \"..\"", m->topic);
}

/** Checks "listeners", "deprecatedVersions" and "about", which are not used. */
static void
check_unused(cursor *c)
{
    const node *listeners = member_array(c, "listeners", false);
    versions deprecated;

    member_versions(c, "deprecatedVersions", false, &deprecated);
    member_string(c, "about", false);
    for (const node *element = listeners ? listeners->first : NULL; element; element = element->next) {
        if (element->kind != NODE_STRING)
            member_error(c, "listeners", "\"listeners\" must be an array of strings");
    }
}

/** The name that errors use for a message without one. */
static char *
file_stem(const char *file)
{
    char *stem = g_path_get_basename(file);

    if (g_str_has_suffix(stem, ".json"))
        stem[strlen(stem) - strlen(".json")] = '\0';
    return stem;
}

static message *
parse_root(cursor *c, schema_origin origin)
{
    message *m = message_new();
    const char *name = member_name(c);
    const node *fields;
    const node *common;

    m->at = member_place(c, NULL);
    m->name = name ? g_strdup(name) : file_stem(m->at.file);
    c->where = m->name;
    member_check_keys(c, message_keys);
    m->kafka_name = g_strdup(member_optional_name(c, "kafkaName"));
    m->api_key = member_number(c, "apiKey", G_MAXINT16);
    parse_kind(c, m, origin != ORIGIN_OWN);
    parse_topic(c, m);
    parse_control_types(c, m);
    member_versions(c, "validVersions", true, &m->valid);
    member_versions(c, "removedVersions", false, &m->removed);
    member_versions(c, "flexibleVersions", false, &m->flexible);
    m->unstable = member_bool(c, "latestVersionUnstable");
    m->fallback = member_number(c, "fallbackVersion", VERSIONS_OPEN - 1);
    m->no_response = member_bool(c, "noResponse");
    m->unversioned = member_bool(c, "unversioned");
    if (origin != ORIGIN_OVERLAY)
        check_unused(c);
    parse_headers(c, m);

    fields = member_array(c, "fields", !c->is_lenient && !versions_empty(m->valid));
    if (fields)
        parse_fields(c, fields, m->fields, c->where);
    common = member_array(c, "commonStructs", false);
    if (common)
        parse_common(c, common, m);
    return m;
}

message *
parse_message(diag *d, const char *file, const char *folder, const char *text, gsize length, schema_origin origin)
{
    static const tolerance allowed[] = {
        [ORIGIN_OWN] = TOLERATES_NOTHING, [ORIGIN_RELEASE] = TOLERATES_EQUAL_KEYS,
        [ORIGIN_OVERLAY] = TOLERATES_AS_KAFKA,
    };
    unsigned errors = diag_count(d);
    g_autoptr(document) doc = document_read(d, diag_file(d, file), text, length, allowed[origin]);

    if (!doc)
        return NULL;
    cursor c = { d, doc, document_root(doc), NULL, origin == ORIGIN_OVERLAY };
    g_autoptr(message) m = parse_root(&c, origin);
    m->folder = g_strdup(folder);
    return diag_count(d) > errors ? NULL : g_steal_pointer(&m);
}

static bool
parse_folder(diag *d, const char *schemas_dir, const char *folder, model *all, GError **error)
{
    g_autofree char *path = g_build_filename(schemas_dir, folder, NULL);

    if (!g_file_test(path, G_FILE_TEST_EXISTS))
        return true;
    g_autoptr(GPtrArray) files = source_read_folder(path, error);
    for (unsigned i = 0; files && i < files->len; i++) {
        const source_file *source = g_ptr_array_index(files, i);
        g_autofree char *name = g_build_filename(path, source->name, NULL);
        g_autoptr(message) m = parse_message(d, name, folder, source->text, source->length, ORIGIN_OWN);

        if (m && !versions_empty(m->valid))
            g_ptr_array_add(all->messages, g_steal_pointer(&m));
    }
    return files != NULL;
}

model *
parse_schemas(diag *d, const char *schemas_dir, GError **error)
{
    static const char *const folders[] = { "data", "embedded", "legacy", "records", "rpc" };
    g_autoptr(model) all = model_new();

    if (!g_file_test(schemas_dir, G_FILE_TEST_IS_DIR)) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_NOENT, "%s: no such folder", schemas_dir);
        return NULL;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(folders); i++) {
        if (!parse_folder(d, schemas_dir, folders[i], all, error))
            return NULL;
    }
    return g_steal_pointer(&all);
}
