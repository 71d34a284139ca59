/* import.c
 * Kafka's jars to schema files
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "import.h"
#include "held_names.h"
#include "merge.h"
#include "release.h"
#include "schema_text.h"
#include "model/output.h"
#include "schema/facts.h"
#include "schema/parse.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <glib/gstdio.h>

/** A message in all releases. */
typedef struct {
    GArray *editions;                   /* edition, newest first */
    const message *held;                /* what SCHEMAS_DIR has of it, or NULL */
    message *merged;                    /* or NULL: no release has a version of it */
    GString *news;                      /* lines about its fields and names */
} history;

static void
history_free(gpointer data)
{
    history *h = data;

    g_array_unref(h->editions);
    message_free(h->merged);
    g_string_free(h->news, TRUE);
    g_free(h);
}

/** The folder that import writes a message to. */
static const char *
folder_of(const message *m)
{
    return m->kind == MESSAGE_DATA ? "data" : "rpc";
}

/** Identifies a message in all releases: names change, API keys and record types do not. For the caller to free. */
static char *
identity(const message *m)
{
    if (message_has_header(m))
        return g_strdup_printf("%03d %s", m->api_key, m->kind == MESSAGE_REQUEST ? "request" : "response");
    if (m->content != CONTENT_NONE && m->topic)
        return g_strdup_printf("record %s %05d %d", m->topic, m->api_key, m->content == CONTENT_KEY);
    return g_strdup_printf("name %s", m->name);
}

/** Only requests have "latestVersionUnstable". */
static bool
is_unstable(const release *r, const message *m)
{
    if (m->kind != MESSAGE_RESPONSE)
        return m->unstable;
    for (unsigned i = 0; i < r->schemas->messages->len; i++) {
        const message *other = g_ptr_array_index(r->schemas->messages, i);

        if (other->kind == MESSAGE_REQUEST && other->api_key == m->api_key)
            return other->unstable;
    }
    return m->unstable;
}

static history *
find_history(GHashTable *histories, const message *m, bool make)
{
    g_autofree char *id = identity(m);
    history *h = g_hash_table_lookup(histories, id);

    if (!h && make) {
        h = g_new0(history, 1);
        h->editions = g_array_new(FALSE, FALSE, sizeof(edition));
        h->news = g_string_new(NULL);
        g_hash_table_insert(histories, g_strdup(id), h);
    }
    return h;
}

/** Identity -> history*. */
static GHashTable *
collect_histories(diag *d, const GPtrArray *releases)
{
    GHashTable *histories = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, history_free);

    for (unsigned i = 0; i < releases->len; i++) {
        const release *r = g_ptr_array_index(releases, i);
        g_autoptr(GHashTable) in_release = g_hash_table_new(NULL, NULL);

        for (unsigned j = 0; j < r->schemas->messages->len; j++) {
            const message *m = g_ptr_array_index(r->schemas->messages, j);
            edition e = { m, is_unstable(r, m) };
            history *h;

            h = find_history(histories, m, true);
            if (g_hash_table_add(in_release, h))
                g_array_append_val(h->editions, e);
            else
                diag_error(d, m->at, m->name, "%s has another %s with this key", r->name,
                           m->kind == MESSAGE_RESPONSE ? "response" : "message");
        }
    }
    return histories;
}

/** The header version that the newest release with this version declares, or else the derived one. */
static int
header_of(diag *d, const history *h, int version)
{
    for (unsigned i = 0; i < h->editions->len; i++) {
        const message *m = g_array_index(h->editions, edition, i).m;

        if (!m->declares_headers || !versions_has(m->valid, version))
            continue;
        if (message_header(m, version) >= 0)
            return message_header(m, version);
        diag_error(d, m->at, m->name, "\"headerVersions\" does not cover version %d", version);
    }
    return facts_header(h->merged, version);
}

static void
add_headers(diag *d, const history *h)
{
    message *m = h->merged;

    if (!message_has_header(m) || versions_empty(m->valid))
        return;
    for (int version = m->valid.first; version <= m->valid.last; version++)
        message_add_header(m, version, header_of(d, h, version));
    g_array_index(m->headers, header_rule, m->headers->len - 1).of.last = VERSIONS_OPEN;
}

/* Comparison with SCHEMAS_DIR. */

static bool
has_held_versions(diag *d, const history *h)
{
    if (!h->held || versions_within(h->held->valid, h->merged->valid))
        return true;
    g_autofree char *held = versions_text(h->held->valid);
    g_autofree char *merged = versions_text(h->merged->valid);
    diag_error(d, h->held->at, h->held->name, "the schema here has versions %s, but the releases only have %s", held,
               merged);
    return false;
}

/** The messages that have versions, by API key. Of history*, for the caller to unref. */
static GPtrArray *
sorted_histories(GHashTable *histories)
{
    GPtrArray *sorted = g_ptr_array_new();
    g_autoptr(GList) ids = g_list_sort(g_hash_table_get_keys(histories), (GCompareFunc)strcmp);

    for (GList *id = ids; id; id = id->next) {
        history *h = g_hash_table_lookup(histories, id->data);

        if (h->merged)
            g_ptr_array_add(sorted, h);
    }
    return sorted;
}

static void
print_news(const history *h)
{
    const message *m = h->merged;
    versions added = m->valid;

    if (h->held && h->held->valid.first == m->valid.first)
        added.first = h->held->valid.last + 1;
    else if (h->held && h->held->valid.last == m->valid.last)
        added.last = h->held->valid.first - 1;
    if (versions_empty(added))
        return;
    g_autofree char *text = versions_text(added);
    if (m->api_key >= 0)
        printf("%s (key %d): %sversions %s\n", m->name, m->api_key, h->held ? "" : "new, ", text);
    else
        printf("%s: %sversions %s\n", m->name, h->held ? "" : "new, ", text);
}

static bool
write_schema(const history *h, const char *schemas_dir, bool *written, GError **error)
{
    g_autofree char *name = g_strconcat(h->merged->name, ".json", NULL);
    g_autofree char *path = g_build_filename(schemas_dir, folder_of(h->merged), name, NULL);
    g_autofree char *text = schema_text(h->merged);
    bool ok = write_file(path, text, written, error);

    if (ok && h->held && strcmp(h->held->at.file, path) != 0 && g_remove(h->held->at.file) != 0) {
        g_set_error(error, G_FILE_ERROR, g_file_error_from_errno(errno), "%s: %s", h->held->at.file, g_strerror(errno));
        ok = false;
    }
    return ok;
}

static bool
write_schemas(GHashTable *histories, const char *schemas_dir, GError **error)
{
    g_autoptr(GPtrArray) sorted = sorted_histories(histories);
    unsigned files = 0;
    unsigned keys = 0;
    int pairs = 0;
    bool ok = true;

    for (unsigned i = 0; ok && i < sorted->len; i++) {
        const history *h = g_ptr_array_index(sorted, i);
        bool written = false;

        ok = write_schema(h, schemas_dir, &written, error);
        if (!ok)
            break;
        print_news(h);
        fputs(h->news->str, stdout);
        files += written;
        if (h->merged->kind == MESSAGE_REQUEST) {
            keys++;
            pairs += h->merged->valid.last - h->merged->valid.first + 1;
        }
    }
    if (ok)
        printf("%u API keys with %d versions; %u of %u files written\n", keys, pairs, files, sorted->len);
    return ok;
}

/** The schemas in SCHEMAS_DIR, which may not exist yet. */
static model *
read_held(diag *d, const char *schemas_dir, GError **error)
{
    return g_file_test(schemas_dir, G_FILE_TEST_EXISTS) ? parse_schemas(d, schemas_dir, error) : model_new();
}

static void
find_held(GHashTable *histories, const model *held)
{
    for (unsigned i = 0; i < held->messages->len; i++) {
        const message *m = g_ptr_array_index(held->messages, i);
        history *h = strcmp(m->folder, folder_of(m)) == 0 ? find_history(histories, m, false) : NULL;

        if (h)
            h->held = m;
    }
}

/** The schemas may have a header before any release does, because it is needed to read that release's messages. */
static bool
has_newer_header(const history *h)
{
    const message *newest = g_array_index(h->editions, edition, 0).m;

    return h->held && h->held->kind == MESSAGE_HEADER && h->held->valid.last > newest->valid.last;
}

static void
merge_histories(diag *d, GHashTable *histories, const renames *decided)
{
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, histories);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        history *h = value;

        if (has_newer_header(h))
            continue;
        h->merged = merge_editions(d, h->editions);
        if (h->merged && has_held_versions(d, h)) {
            keep_held_names(d, h->merged, h->held, decided, h->news);
            add_headers(d, h);
            facts_add(h->merged);
        }
    }
}

/** A new message must not take the name that another one has kept, since it would overwrite that file. */
static void
check_new_names(diag *d, GHashTable *histories, const model *held, const renames *decided)
{
    g_autoptr(GPtrArray) sorted = sorted_histories(histories);

    for (unsigned i = 0; i < sorted->len; i++) {
        const history *h = sorted->pdata[i];
        const char *in_kafka = h->merged->kafka_name ? h->merged->kafka_name : h->merged->name;

        for (unsigned j = 0; !h->held && j < held->messages->len; j++) {
            const message *other = held->messages->pdata[j];

            if (g_ascii_strcasecmp(other->name, h->merged->name) == 0)
                diag_error(d, h->merged->at, in_kafka,
                           "the new message \"%s\" needs another name, because \"%s\" is our name for %s. "
                           "Add this line to %s: message %s NEW_NAME%s",
                           in_kafka, other->name, other->at.file, decided->file, in_kafka,
                           !message_has_header(other) ? "" : other->kind == MESSAGE_REQUEST ? "Request" : "Response");
        }
    }
}

static GArray *
make_skips(const char *const *files)
{
    GArray *skips = g_array_new(FALSE, FALSE, sizeof(skipped_file));

    for (; *files; files++) {
        skipped_file skip = { *files, false };

        g_array_append_val(skips, skip);
    }
    return skips;
}

static bool
check_skips(const GArray *skips, GError **error)
{
    for (unsigned i = 0; i < skips->len; i++) {
        const skipped_file *skip = &g_array_index(skips, skipped_file, i);

        if (!skip->used) {
            g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_NOENT, "--skip %s: no such schema in the jars", skip->file);
            return false;
        }
    }
    return true;
}

static bool
import_into(diag *d, const GPtrArray *releases, const char *schemas_dir, GError **error)
{
    g_autoptr(model) held = read_held(d, schemas_dir, error);

    if (!held)
        return false;
    g_autoptr(GHashTable) histories = collect_histories(d, releases);
    g_autoptr(renames) decided = renames_read(d, schemas_dir);
    find_held(histories, held);
    if (diag_count(d) > 0)
        return true;
    merge_histories(d, histories, decided);
    check_new_names(d, histories, held, decided);
    if (diag_count(d) == 0)
        renames_check_use(d, decided);
    if (diag_count(d) > 0)
        return true;
    if (!write_schemas(histories, schemas_dir, error))
        return false;
    if (g_remove(decided->file) == 0)
        printf("%s is deleted, because the schemas now have its decisions\n", decided->file);
    return true;
}

bool
import_releases(diag *d, const char *const *jars, const char *const *skips, const char *schemas_dir, GError **error)
{
    g_autoptr(GArray) skipped = make_skips(skips);
    g_autoptr(GPtrArray) releases = releases_read(d, jars, skipped, error);

    if (!releases || !check_skips(skipped, error))
        return false;
    return diag_count(d) > 0 || import_into(d, releases, schemas_dir, error);
}
