/* release.c
 * The schemas of one of Kafka's releases, out of its jars
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "release.h"
#include "jar.h"
#include "model/modules.h"
#include "schema/parse.h"
#include "schema/resolve.h"

#include <stdio.h>
#include <string.h>

/** Where the release can be found in a jar, the most reliable file first. */
static const struct {
    const char *file;
    const char *key;
} release_notes[] = {
    { "kafka/kafka-version.properties", "version=" },
    { "META-INF/MANIFEST.MF", "Implementation-Version: " },
};

static void
release_free(gpointer data)
{
    release *r = data;

    model_free(r->schemas);
    g_free(r->name);
    g_free(r);
}

static bool
looks_like_release(const char *text)
{
    return g_ascii_isdigit(text[0]) && strchr(text, '.') && !strchr(text, '/');
}

/** The release in the line that starts with `key`, for the caller to free, or NULL. */
static char *
find_note(const source_file *file, const char *key)
{
    g_auto(GStrv) lines = g_strsplit(file->text, "\n", -1);

    for (char **line = lines; *line; line++) {
        if (g_str_has_prefix(*line, key)) {
            const char *value = g_strstrip(*line + strlen(key));

            if (looks_like_release(value))
                return g_strdup(value);
        }
    }
    return NULL;
}

/** 4.4.0 of kafka-clients-4.4.0.jar: from the first digit that follows a dash. */
static char *
release_of_name(const char *path)
{
    g_autofree char *name = g_path_get_basename(path);

    if (g_str_has_suffix(name, ".jar"))
        name[strlen(name) - strlen(".jar")] = '\0';
    for (const char *c = name; *c; c++) {
        if (c[0] == '-' && looks_like_release(c + 1))
            return g_strdup(c + 1);
    }
    return NULL;
}

static char *
release_of_jar(const char *path, const GPtrArray *files)
{
    for (unsigned i = 0; i < G_N_ELEMENTS(release_notes); i++) {
        for (unsigned j = 0; j < files->len; j++) {
            const source_file *file = g_ptr_array_index(files, j);
            char *found = NULL;

            if (strcmp(file->name, release_notes[i].file) == 0)
                found = find_note(file, release_notes[i].key);
            if (found)
                return found;
        }
    }
    return release_of_name(path);
}

/** By number; 4.0.0-rc1 is older than 4.0.0. */
static int
compare_names(const char *a, const char *b)
{
    for (;;) {
        char *rest_a;
        char *rest_b;
        guint64 number_a = g_ascii_strtoull(a, &rest_a, 10);
        guint64 number_b = g_ascii_strtoull(b, &rest_b, 10);

        if (number_a != number_b)
            return number_a < number_b ? -1 : 1;
        if (*rest_a != '.' || *rest_b != '.') {
            if (*rest_a == '-' || *rest_b == '-')
                return *rest_a != *rest_b ? (*rest_a == '-' ? -1 : 1) : strcmp(rest_a, rest_b);
            return strcmp(rest_a, rest_b);
        }
        a = rest_a + 1;
        b = rest_b + 1;
    }
}

static int
compare_newest_first(gconstpointer left, gconstpointer right)
{
    const release *a = *(const release *const *)left;
    const release *b = *(const release *const *)right;

    return compare_names(b->name, a->name);
}

static release *
find_release(GPtrArray *releases, const char *name)
{
    release *r;

    for (unsigned i = 0; i < releases->len; i++) {
        r = g_ptr_array_index(releases, i);
        if (strcmp(r->name, name) == 0)
            return r;
    }
    r = g_new0(release, 1);
    r->name = g_strdup(name);
    r->schemas = model_new();
    g_ptr_array_add(releases, r);
    return r;
}

static bool
is_skipped(GArray *skips, const char *file)
{
    for (unsigned i = 0; skips && i < skips->len; i++) {
        skipped_file *skip = &g_array_index(skips, skipped_file, i);

        if (strcmp(skip->file, file) == 0) {
            skip->used = true;
            return true;
        }
    }
    return false;
}

/** The topic of the records in a jar, or NULL. */
static const char *
topic_of_jar(const GPtrArray *files)
{
    for (const module *one = modules; one->name; one++) {
        for (unsigned j = 0; j < files->len; j++) {
            const source_file *file = g_ptr_array_index(files, j);

            if (g_strcmp0(file->name, one->record_types) == 0)
                return one->topic;
        }
    }
    return NULL;
}

typedef struct {
    diag *d;
    GArray *skips;
    GPtrArray *releases;
    GHashTable *seen;                   /* RELEASE/FILE.json */
} reading;

static bool
add_schemas(reading *all, const char *jar, const char *release_name, const GPtrArray *files, GError **error)
{
    release *r = find_release(all->releases, release_name);
    const char *topic = topic_of_jar(files);
    bool any = false;

    for (unsigned i = 0; i < files->len; i++) {
        const source_file *source = g_ptr_array_index(files, i);
        char *file;
        message *m;

        if (!g_str_has_suffix(source->name, ".json"))
            continue;
        any = true;
        file = g_strdup_printf("%s/%s", release_name, strrchr(source->name, '/') + 1);
        if (!g_hash_table_add(all->seen, file)) {
            g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_EXIST, "%s: %s is in another jar, too", jar, file);
            return false;
        }
        if (is_skipped(all->skips, file))
            continue;
        m = parse_message(all->d, file, "rpc", source->text, source->length, ORIGIN_RELEASE);
        if (!m)
            continue;
        if (m->content != CONTENT_NONE && topic)
            m->topic = g_strdup(topic);
        else if (m->content != CONTENT_NONE)
            diag_error(all->d, m->at, m->name, "%s does not tell to which topic this belongs", jar);
        g_ptr_array_add(r->schemas->messages, m);
    }
    if (!any)
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL, "%s: no Kafka schemas found", jar);
    return any;
}

/** The files that tell a jar's release and topic. Of char*, ends with NULL, for the caller to unref. */
static GPtrArray *
files_to_look_at(void)
{
    GPtrArray *names = g_ptr_array_new();

    for (unsigned i = 0; i < G_N_ELEMENTS(release_notes); i++)
        g_ptr_array_add(names, (gpointer)release_notes[i].file);
    for (const module *one = modules; one->name; one++) {
        if (one->record_types)
            g_ptr_array_add(names, (gpointer)one->record_types);
    }
    g_ptr_array_add(names, NULL);
    return names;
}

static bool
read_jar(reading *all, const char *jar, GError **error)
{
    g_autoptr(GPtrArray) exact = files_to_look_at();
    g_autoptr(GPtrArray) files = source_read_jar(jar, module_folders, (const char *const *)exact->pdata, error);

    if (!files)
        return false;
    g_autofree char *name = release_of_jar(jar, files);
    if (name)
        return add_schemas(all, jar, name, files, error);
    g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL, "%s: no release found in the jar or its name", jar);
    return false;
}

void
release_print_jars(const char *name)
{
    g_autofree char *number = g_strndup(name, strcspn(name, "-")); /* 4.5.0-rc1 has the modules of 4.5.0 */

    for (const module *one = modules; one->name; one++) {
        if (compare_names(number, one->first_release) >= 0)
            printf("kafka-%s\n", one->name);
    }
}

GPtrArray *
releases_read(diag *d, const char *const *jars, GArray *skips, GError **error)
{
    g_autoptr(GPtrArray) releases = g_ptr_array_new_with_free_func(release_free);
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    reading all = { d, skips, releases, seen };

    for (; *jars; jars++) {
        if (!read_jar(&all, *jars, error))
            return NULL;
    }
    for (unsigned i = 0; i < releases->len; i++)
        resolve(((release *)g_ptr_array_index(releases, i))->schemas, d);
    g_ptr_array_sort(releases, compare_newest_first);
    return g_steal_pointer(&releases);
}
