/* registry_http.c
 * Listens to a registry's HTTP traffic
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "registry_http.h"

#include <epan/conversation.h>
#include <epan/dissectors/packet-http.h>

#include "conversation/sequence.h"
#include "ignored.h"
#include "registry.h"
#include "registry_evidence.h"
#include "schema_frames.h"
#include "schemas.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/http_requests.h"
#include "wireshark/internals.h"
#include "wireshark/passes.h"
#include "wireshark/dependencies.h"

#define MOST_BODIES (8 * (size_t)KAFKA_LONGEST_SCHEMA) /* bytes of requests without an answer yet */

/* The last request of a connection that has a body. In file scope, as long as it has no answer. */
typedef struct {
    const char *uri;                    /* HTTP's own copy */
    char *body;                         /* NULL: forgotten, since later ones needed the room */
    size_t length;
    GList place;                        /* in `pending` */
} pending_request;

static GQueue pending = G_QUEUE_INIT;   /* the oldest one first */
static size_t pending_length;           /* of their bodies */

/* The values of the preference kafka.registry_traffic */
enum {
    ALL_TRAFFIC,
    CAPTURED_TRAFFIC,
    NO_TRAFFIC
};
static int wanted_traffic = ALL_TRAFFIC;

/* A media type whose dissector the plugin calls, after it has looked at the body. */
typedef struct {
    const char *name;
    dissector_handle_t ours;
    dissector_handle_t theirs;          /* what HTTP calls without this plugin; NULL: the heuristics */
} shared_type;

static shared_type json_type = { .name = "application/json" };
static shared_type binary_type = { .name = "application/octet-stream" };
static shared_type protobuf_type = { .name = "application/x-protobuf" };
static shared_type *const shared_types[] = { &json_type, &binary_type, &protobuf_type };

/* Gives the body back, to be freed in file scope. */
static char *
take_body(pending_request *request)
{
    char *body = request->body;

    if (body) {
        g_queue_unlink(&pending, &request->place);
        pending_length -= request->length;
        request->body = NULL;
    }
    return body;
}

/* The body of the request that this is the answer to; NULL if it had none. To be freed, in file scope. */
static char *
take_request(conversation_t *conversation, const char *uri, const char **loss)
{
    pending_request *request = (pending_request *)conversation_get_proto_data(conversation, proto_kafka_values);

    if (!request)
        return NULL;
    char *body = take_body(request);
    if (request->uri != uri) {
        wmem_free(wmem_file_scope(), body);
        body = NULL;
    } else if (!body) {
        *loss = "Over 8 MiB of requests were waiting for a response";
    }
    wmem_free(wmem_file_scope(), request);
    conversation_delete_proto_data(conversation, proto_kafka_values);
    return body;
}

static void
keep_request(conversation_t *conversation, const char *uri, const char *body)
{
    pending_request *request = wmem_new0(wmem_file_scope(), pending_request);

    request->uri = uri;
    request->body = wmem_strdup(wmem_file_scope(), body);
    request->length = strlen(body);
    request->place.data = request;
    conversation_add_proto_data(conversation, proto_kafka_values, request);
    g_queue_push_tail_link(&pending, &request->place);
    for (pending_length += request->length; pending_length > MOST_BODIES;)
        wmem_free(wmem_file_scope(), take_body((pending_request *)g_queue_peek_head(&pending)));
}

static bool
is_active(void)
{
    return kafka_plugin_is_chosen() && proto_is_protocol_enabled(find_protocol_by_id(proto_kafka));
}

/* HTTP tells the URI only once it has reassembled the request. */
bool
kafka_is_registry_segment(packet_info *pinfo, const char *payload, size_t length)
{
    static wmem_map_t *known; /* a set of conversations */
    conversation_t *conversation = find_conversation_pinfo(pinfo, 0);
    const char *uri = length > 0 ? memchr(payload, ' ', MIN(length, sizeof "POST")) : NULL;
    const char *end = uri ? memchr(uri + 1, ' ', (size_t)(payload + length - uri - 1)) : NULL;
    bool needs_request;

    if (!known)
        known = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), g_direct_hash, g_direct_equal);
    if (conversation && end &&
        kafka_is_registry_uri(pinfo, wmem_strndup(pinfo->pool, uri + 1, (size_t)(end - uri - 1)), &needs_request))
        wmem_map_insert(known, conversation, NULL);
    return wmem_map_contains(known, conversation);
}

void
kafka_dissect_as_http(packet_info *pinfo)
{
    conversation_set_dissector(find_or_create_conversation(pinfo), find_dissector("http-over-tcp"));
}

/* Does the preference allow learning schemas from this packet? */
static bool
is_wanted(const packet_info *pinfo)
{
    kafka_tcp_segment segment;

    if (wanted_traffic == CAPTURED_TRAFFIC)
        return !kafka_find_tcp_segment(pinfo, &segment) || !kafka_is_recorded_registry_segment(&segment);
    return wanted_traffic == ALL_TRAFFIC;
}

/* NULL if the body can be read. */
static const char *
why_unreadable(tvbuff_t *tvb)
{
    if (tvb_reported_length(tvb) > KAFKA_MAX_REGISTRY_BODY)
        return "The HTTP body is longer than 16 MiB";
    return tvb_captured_length(tvb) < tvb_reported_length(tvb) ? "The HTTP body was not captured in full" : NULL;
}

/* Other services have paths such as /artifacts/NAME too, and their downloads are no schemas. */
static bool
begins_like_json(tvbuff_t *tvb)
{
    return tvb_captured_length(tvb) > 0 && (tvb_get_uint8(tvb, 0) == '{' || tvb_get_uint8(tvb, 0) == '[');
}

/* Learns schemas from a body of HTTP: a request and its answer together name a schema. */
static void
learn_body(tvbuff_t *tvb, packet_info *pinfo, bool has_own_type)
{
    conversation_t *conversation = find_conversation_pinfo(pinfo, 0);
    const http_conv_t *http = kafka_http_of(conversation);
    kafka_http_target target = kafka_last_http_target(http);
    const char *uri = target.uri;
    bool needs_request;

    if (!KAFKA_USES_INTERNALS && has_own_type && is_wanted(pinfo))
        kafka_warn_of_missing_feature("the schemas in the HTTP traffic of registries");
    if (!uri || !kafka_is_registry_uri(pinfo, uri, &needs_request) || !is_wanted(pinfo))
        return;

    const char *problem = why_unreadable(tvb), *loss = NULL;
    unsigned length = tvb_reported_length(tvb);
    if (needs_request && (problem || length > KAFKA_LONGEST_SCHEMA) && !begins_like_json(tvb))
        return;

    /* Wireshark 4.0 does not tell heuristic dissectors whether a body is a response's. */
    bool is_response = http->req_res_tail->res_framenum == pinfo->num;
    bool is_needed = is_response ? KAFKA_HTTP_LAST(http)->response_code / 100 == 2 : needs_request;
    char *request = take_request(conversation, uri, &loss);
    if (is_needed && problem) {
        loss = problem;
    } else if (is_needed) {
        const char *text = (const char *)tvb_get_string_enc(pinfo->pool, tvb, 0, (int)length, ENC_UTF_8);
        if (is_response) {
            kafka_depend_on(pinfo, http->req_res_tail->req_framenum);
            problem = kafka_learn_answer(pinfo, target.host, uri, request, text);
            loss = problem ? problem : loss;
        } else {
            keep_request(conversation, uri, text);
        }
    }
    wmem_free(wmem_file_scope(), request);
    if (kafka_is_evident_registry(pinfo, is_response, uri, tvb, has_own_type))
        kafka_ignore_schemas(pinfo, loss);
}

static void
look_at_body(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, bool has_own_type)
{
    if (!PINFO_FD_VISITED(pinfo) && is_active())
        learn_body(tvb, pinfo, has_own_type);
    kafka_show_ignored_schemas(tree, pinfo, tvb);
}

/* Whether Kafka is enabled or not, the body is dissected as ever. */
static int
pass_on(const shared_type *type, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    look_at_body(tvb, pinfo, tree, false);
    pinfo->can_desegment = pinfo->saved_can_desegment;
    return call_dissector_only(type->theirs, tvb, pinfo, tree, data);
}

static int
dissect_json_body(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    return pass_on(&json_type, tvb, pinfo, tree, data);
}

/* Apicurio 3 returns the schema of a content ID as application/octet-stream. */
static int
dissect_binary_body(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    return pass_on(&binary_type, tvb, pinfo, tree, data);
}

/* Apicurio sends the text of .proto files as application/x-protobuf. */
static int
dissect_protobuf_body(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    return pass_on(&protobuf_type, tvb, pinfo, tree, data);
}

/* A registry's own media types, which Wireshark does not know: with Kafka disabled, they stay unknown. */
static int
dissect_registry_body(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    if (!is_active() || !json_type.theirs)
        return 0;
    look_at_body(tvb, pinfo, tree, true);
    return call_dissector_only(json_type.theirs, tvb, pinfo, tree, data);
}

/* Sees all bodies that no other dissector takes, and takes none. */
static kafka_heuristic_result
look_at_other_body(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data _U_)
{
    look_at_body(tvb, pinfo, tree, false);
    return false;
}

/*
 * HTTP calls one dissector for a media type, and taps do not run on every first pass. So the plugin takes that
 * dissector's place, unless the user has chosen it in Decode As.
 *
 * Most programs do so only while a capture is open. The window does so once, before it loads any script, because Reload
 * Lua Plugins would free a script's handle. A script that passes a body on then calls ours.
 */
static void
intercept_types(void)
{
    dissector_table_t table = find_dissector_table("media_type");

    for (unsigned i = 0; i < array_length(shared_types); i++) {
        shared_type *type = shared_types[i];
        dissector_handle_t present = dissector_get_default_string_handle("media_type", type->name);

        if (present == type->ours)
            continue;
        type->theirs = present;
        if (present && present == dissector_get_string_handle(table, type->name))
            dissector_add_string("media_type", type->name, type->ours);
    }
}

static void
restore_types(void)
{
    dissector_table_t table = find_dissector_table("media_type");

    for (unsigned i = 0; i < array_length(shared_types); i++) {
        const shared_type *type = shared_types[i];

        if (type->theirs && dissector_get_string_handle(table, type->name) == type->ours)
            dissector_add_string("media_type", type->name, type->theirs);
    }
}

static void
forget_schemas(void)
{
    kafka_schemas_clear(KAFKA_SCHEMAS_OF_CAPTURE);
    kafka_forget_schema_frames();
    g_queue_init(&pending);             /* what is in it has file scope */
    pending_length = 0;
}

void
kafka_register_registry_preference(module_t *module)
{
    static const enum_val_t choices[] = {
        { "all", "all", ALL_TRAFFIC },
        { "captured", "captured", CAPTURED_TRAFFIC },
        { "none", "none", NO_TRAFFIC },
        { NULL, NULL, 0 },
    };

    prefs_register_enum_preference(module, "registry_traffic", "Registry traffic to learn record schemas from",
                                   "Which HTTP traffic of schema registries is used to decode keys and values; "
                                   "\"captured\" excludes the connections that kafkashark run has recorded",
                                   &wanted_traffic, choices, false);
}

void
kafka_register_registry_traffic(void)
{
    register_cleanup_routine(forget_schemas);
}

/* The handle has no protocol: nothing can disable it, and packets get no layer from it. */
static dissector_handle_t
create_handle(dissector_t dissector, const char *description)
{
    return create_dissector_handle_with_name_and_description(dissector, -1, NULL, description);
}

void
kafka_handoff_registry_traffic(void)
{
    static const char *const own_types[] = {
        "application/vnd.schemaregistry.v1+json",
        "application/vnd.schemaregistry+json",
        "application/create.extended+json",     /* Apicurio 2: a schema with references */
        "application/get.extended+json",
    };
    dissector_table_t table = find_dissector_table("media_type");
    dissector_handle_t own_handle = create_handle(dissect_registry_body, "JSON of Kafka's registries");

    if (!table || proto_get_id_by_filter_name("http") <= 0)
        return;
    json_type.ours = create_handle(dissect_json_body, "JSON, maybe with schemas of Kafka's registries");
    binary_type.ours = create_handle(dissect_binary_body, "Binary data, or a Kafka schema");
    protobuf_type.ours = create_handle(dissect_protobuf_body, "Protobuf, or a Kafka schema");
    for (unsigned i = 0; i < array_length(own_types); i++)
        if (!dissector_get_string_handle(table, own_types[i]))
            dissector_add_string("media_type", own_types[i], own_handle);
    heur_dissector_add("http", look_at_other_body, "Schemas of a registry over HTTP", "kafka_registry_http",
                       proto_kafka, HEURISTIC_ENABLE);
    if (kafka_has_gui()) {
        intercept_types();
    } else {
        register_init_routine(intercept_types);
        register_cleanup_routine(restore_types);
    }
}
