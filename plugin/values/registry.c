/* registry.c
 * Learns schemas from what a registry says and keeps
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "registry.h"

#include <epan/to_str.h>
#include <string.h>
#include <wsutil/str_util.h>

#include "apicurio.h"
#include "confluent.h"
#include "ignored.h"
#include "schema_frames.h"
#include "types/endpoints.h"

#define MAX_URI_LENGTH 4096

/* The segments of a URI's path, unescaped. */
typedef struct {
    char **segments;
    unsigned count;
} uri_path;

static char *
unescape(wmem_allocator_t *pool, const char *text, size_t length)
{
    char *plain = g_uri_unescape_segment(text, text + length, NULL);
    char *copy = wmem_strdup(pool, plain && g_utf8_validate(plain, -1, NULL) ? plain : "?");

    g_free(plain);
    return copy;
}

/* Empty segments are dropped: Apicurio's clients end some paths with a slash. */
static uri_path
split_path(wmem_allocator_t *pool, const char *uri)
{
    uri_path path = { wmem_alloc_array(pool, char *, strlen(uri) / 2 + 1), 0 };

    if (g_str_has_prefix(uri, "http://"))       /* a request to a proxy */
        uri += strlen("http://") + strcspn(uri + strlen("http://"), "/");
    for (;;) {
        uri += strspn(uri, "/");
        size_t length = strcspn(uri, "/?#");
        if (length == 0)
            return path;
        path.segments[path.count++] = unescape(pool, uri, length);
        uri += length;
    }
}

/* If the path ends like the pattern, removes that end and stores what the wildcards stand for in `names`. */
static bool
strip_end(uri_path *path, const char *pattern, const char **names)
{
    unsigned count = 1;

    for (const char *c = pattern; *c; c++)
        count += *c == '/';
    if (count > path->count)
        return false;
    for (unsigned i = path->count - count; i < path->count; i++) {
        size_t length = strcspn(pattern, "/");
        if (*pattern == '*')
            *names++ = path->segments[i];
        else if (strncmp(pattern, path->segments[i], length) != 0 || path->segments[i][length])
            return false;
        pattern += length + 1;
    }
    path->count -= count;
    return true;
}

/* Each endpoint's path has one of these words. Most other URIs have none, and need not be split. */
static bool
has_endpoint_word(const char *uri)
{
    return strstr(uri, "schemas") || strstr(uri, "subjects/") || strstr(uri, "ids/") || strstr(uri, "artifacts") ||
           strstr(uri, "search/");
}

/* `base` is set to the part of the path in front of the endpoint's. */
static const kafka_registry_endpoint *
find_endpoint(wmem_allocator_t *pool, const char *uri, uri_path *base, const char **names)
{
    const kafka_registry_endpoint *apis[] = { kafka_apicurio_endpoints, kafka_confluent_endpoints };

    if (!has_endpoint_word(uri) || strlen(uri) > MAX_URI_LENGTH)
        return NULL;
    *base = split_path(pool, uri);
    for (unsigned i = 0; i < array_length(apis); i++)
        for (const kafka_registry_endpoint *endpoint = apis[i]; endpoint->path; endpoint++)
            if (strip_end(base, endpoint->path, names))
                return endpoint;
    return NULL;
}

bool
kafka_is_registry_uri(packet_info *pinfo, const char *uri, bool *needs_request)
{
    const char *names[KAFKA_MAX_PATH_NAMES];
    uri_path base;
    const kafka_registry_endpoint *endpoint = find_endpoint(pinfo->pool, uri, &base, names);

    *needs_request = endpoint && endpoint->needs_request;
    return endpoint;
}

/* The caller destroys `scratch`. The packet's pool is not used because one packet can hold a million schemas. */
static kafka_provenance
provenance_of(const packet_info *pinfo, const address *server)
{
    wmem_allocator_t *scratch = wmem_allocator_new(WMEM_ALLOCATOR_SIMPLE);

    return (kafka_provenance){
        .source = KAFKA_SCHEMAS_OF_CAPTURE,
        .scratch = scratch,
        .origin = wmem_strdup_printf(scratch, "frame %u", pinfo->num),
        .context = "",
        .server = address_to_str(scratch, server),
        .frame = pinfo->num,
        .seconds = pinfo->abs_ts.secs,
    };
}

/* Sets the registry, which is known by its base URL, and the context and subject that the URI names. */
static void
locate(kafka_provenance *from, const char *host, uint32_t port, uri_path base, const char *uri)
{
    bool has_port = host && strchr(host, ':');
    const char *authority = has_port ? host : kafka_endpoint_label(from->scratch, host ? host : from->server, port);
    wmem_strbuf_t *url = wmem_strbuf_new(from->scratch, authority);
    const char *name, *subject = strstr(uri, "?subject=");

    strip_end(&base, "groups/*", &name);        /* Apicurio's groups share their IDs */
    if (strip_end(&base, "contexts/*", &name))
        kafka_set_subject(from, wmem_strconcat(from->scratch, ":.", name + strspn(name, ":."), NULL));
    for (unsigned i = 0; i < base.count; i++)
        wmem_strbuf_append_printf(url, "/%s", base.segments[i]);
    from->registry = wmem_strbuf_get_str(url);
    if (subject || (subject = strstr(uri, "&subject="))) {
        subject += strlen("&subject=");
        kafka_set_subject(from, unescape(from->scratch, subject, strcspn(subject, "&#")));
    }
}

const char *
kafka_learn_answer(packet_info *pinfo, const char *host, const char *uri, const char *request, const char *answer)
{
    kafka_registry_call call = { .request = request, .response = answer };
    uri_path base;
    const kafka_registry_endpoint *endpoint = find_endpoint(pinfo->pool, uri, &base, call.names);

    if (!endpoint)
        return NULL;
    kafka_set_schema_loss(KAFKA_SCHEMAS_OF_CAPTURE, NULL);
    call.from = provenance_of(pinfo, &pinfo->src);
    call.from.client = address_to_str(call.from.scratch, &pinfo->dst);
    locate(&call.from, host && g_str_is_ascii(host) ? host : NULL, pinfo->srcport, base, uri);
    call.request_json = request ? kafka_schemas_parse(KAFKA_SCHEMAS_OF_CAPTURE, request, strlen(request)) : NULL;
    call.response_json = kafka_schemas_parse(KAFKA_SCHEMAS_OF_CAPTURE, answer, strlen(answer));
    size_t room = kafka_schema_room();
    endpoint->learn(&call);
    kafka_note_schema_frame(pinfo, room);
    kafka_json_free(call.request_json);
    kafka_json_free(call.response_json);
    wmem_destroy_allocator(call.from.scratch);
    return kafka_schema_loss(KAFKA_SCHEMAS_OF_CAPTURE);
}

/* Returns NULL, or why the schema is ignored. */
static const char *
learn_record(const kafka_reader *r, const kafka_value *value)
{
    if (value->length <= 0)
        return NULL;
    if ((uint32_t)value->length > KAFKA_MAX_REGISTRY_BODY)
        return "A record is longer than 16 MiB";

    const char *text = (const char *)tvb_get_ptr(r->tvb, (int)value->offset, value->length);
    if (!g_strstr_len(text, value->length, "\"schema\""))     /* a setting, or that something was deleted */
        return NULL;

    kafka_set_schema_loss(KAFKA_SCHEMAS_OF_CAPTURE, NULL);
    kafka_json *root = kafka_schemas_parse(KAFKA_SCHEMAS_OF_CAPTURE, text, (size_t)value->length);
    kafka_provenance from = provenance_of(r->pinfo, r->is_produced ? &r->pinfo->dst : &r->pinfo->src);
    from.registry = wmem_strconcat(from.scratch, KAFKA_SCHEMAS_TOPIC, *from.server ? " at " : "", from.server, NULL);
    size_t room = kafka_schema_room();
    kafka_learn_confluent_entry(&from, root);
    kafka_note_schema_frame(r->pinfo, room);
    kafka_json_free(root);
    wmem_destroy_allocator(from.scratch);
    return kafka_schema_loss(KAFKA_SCHEMAS_OF_CAPTURE);
}

void
kafka_learn_schema_record(const kafka_reader *r, proto_tree *tree, const kafka_value *value)
{
    if (!r->topic || strcmp(r->topic, KAFKA_SCHEMAS_TOPIC) != 0)
        return;
    if (!PINFO_FD_VISITED(r->pinfo))
        kafka_ignore_schemas(r->pinfo, learn_record(r, value));
    kafka_show_ignored_schemas(tree, r->pinfo, r->tvb);
}
