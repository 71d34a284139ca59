/* missed_parts.c
 * Whose traffic could not be read, so that a command can apply its selectors to that
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "missed_parts.h"

#include <epan/to_str.h>

#include "cluster/brokers.h"
#include "conversation/apis.h"
#include "observer/missed.h"
#include "types/endpoints.h"
#include "types/json_line.h"

constexpr unsigned MAX_COMPARED = 16; /* client IDs of a connection. A repeated one only costs memory. */

/* This outlasts its connection. The arrays are indexed by whether the client is the sender. */
typedef struct {
    const kafka_direction *client_side; /* when the names were taken; it is only compared */
    char *client, *broker;
    GPtrArray *client_ids; /* that have used it since the first miss. */
    unsigned kinds[2];
    uint32_t frames[2][KAFKA_MISSED_OVERSIZED + 1];
    uint64_t unread_apis[2];
} missed_connection;

typedef struct {
    kafka_missed kind;
    bool is_request;
    const kafka_api *api; /* of an unknown version; otherwise NULL */
} part;

static GTree *connections; /* by their IDs; streams without one count down from SIZE_MAX */

static int
compare_ids(const void *first, const void *second)
{
    return (first > second) - (first < second);
}

static missed_connection *
kept_for(size_t id)
{
    if (!connections)
        connections = g_tree_new(compare_ids);

    missed_connection *kept = g_tree_lookup(connections, GSIZE_TO_POINTER(id));
    if (!kept) {
        kept = g_new0(missed_connection, 1);
        kept->client_ids = g_ptr_array_new();
        g_tree_insert(connections, GSIZE_TO_POINTER(id), kept);
    }
    return kept;
}

void
kafka_add_missed_client(const kafka_connection *connection, const char *client_id)
{
    GPtrArray *known = kept_for(connection->id)->client_ids;

    if (!client_id)
        return;
    for (unsigned back = 1; back <= MIN(known->len, MAX_COMPARED); back++) {
        if (strcmp(known->pdata[known->len - back], client_id) == 0)
            return;
    }
    g_ptr_array_add(known, g_strdup(client_id));
}

void
kafka_add_encrypted_stream(uint32_t stream, const kafka_opening *opening, uint16_t server_port, uint32_t frame)
{
    const kafka_endpoints *ends = &opening->endpoints;
    bool is_from_client = ends->ports[1] == server_port;
    missed_connection *kept = kept_for(SIZE_MAX - stream);
    char host[MAX_ADDR_STR_LEN];

    address_to_str_buf(is_from_client ? &ends->destination : &ends->source, host, sizeof host);
    kept->client = address_to_str(nullptr, is_from_client ? &ends->source : &ends->destination);
    kept->broker = opening->target_host ? kafka_endpoint_label(nullptr, opening->target_host, opening->target_port)
                                        : kafka_endpoint_label(nullptr, host, server_port);
    kept->kinds[true] = 1U << KAFKA_MISSED_TLS;
    kept->frames[true][KAFKA_MISSED_TLS] = frame;
}

void
kafka_update_missed_parts(kafka_connection *connection)
{
    missed_connection *kept = kept_for(connection->id);

    if (!connection->has_missed_parts)
        kafka_add_missed_client(connection, connection->conversation.client_id);
    connection->has_missed_parts = true;
    if (kept->client_side != connection->from_client) { /* The side of the broker may at first be a wrong guess. */
        wmem_free(nullptr, kept->client);
        wmem_free(nullptr, kept->broker);
        kept->client_side = connection->from_client;
        kept->client = address_to_str(nullptr, &connection->from_client->source);
        kept->broker = kafka_label_broker_of(nullptr, connection);
    }
    memcpy(kept->unread_apis, connection->conversation.unread_apis, sizeof kept->unread_apis);
    for (unsigned is_request = 0; is_request < 2; is_request++) {
        const kafka_direction *sender = is_request ? connection->from_client : connection->from_broker;
        kept->kinds[is_request] = connection->is_second_leg ? 0 : kafka_missed_of(sender);
        for (kafka_missed kind = 0; kept->kinds[is_request] >> kind != 0; kind++) {
            if (kept->kinds[is_request] & 1U << kind)
                kept->frames[is_request][kind] = kafka_frame_of_missed(sender, kind);
        }
    }
}

static void
print_part(GHashTable *printed, const missed_connection *kept, const char *client_id, part one)
{
    const kafka_api *api = one.api;
    wmem_strbuf_t *line = kafka_new_typed_line("missed_part");

    kafka_add_json_text(line, "kind", kafka_missed_names[one.kind]);
    kafka_add_json_flag(line, "is_request", one.is_request);
    kafka_add_json_text(line, "client", kept->client);
    kafka_add_json_text(line, "client_id", client_id);
    kafka_add_json_text(line, "broker", kept->broker);
    kafka_add_json_text(line, "api", api ? api->name : nullptr);
    kafka_add_json_flag(line, "may_have_records", !api || api->request->has_records || api->response->has_records);
    if (!g_hash_table_add(printed, g_strdup(wmem_strbuf_get_str(line)))) {
        wmem_strbuf_destroy(line);
        return;
    }
    kafka_add_json_number(line, "frame", kept->frames[one.is_request][one.kind]);
    kafka_print_json_line(line);
}

static void
print_for_each_client(GHashTable *printed, const missed_connection *kept, part one)
{
    if (kept->client_ids->len == 0)
        print_part(printed, kept, nullptr, one);
    for (unsigned i = 0; i < kept->client_ids->len; i++)
        print_part(printed, kept, kept->client_ids->pdata[i], one);
}

static void
print_versions(GHashTable *printed, const missed_connection *kept)
{
    for (unsigned key = 0; key <= KAFKA_OTHER_UNREAD_API; key++) {
        const kafka_api *api = key < KAFKA_OTHER_UNREAD_API ? kafka_api_of((int16_t)key) : nullptr;
        if (kept->unread_apis[key / 64] & UINT64_C(1) << key % 64)
            print_for_each_client(printed, kept, (part){ KAFKA_MISSED_VERSIONS, true, api });
    }
}

static gboolean
print_connection(void *id _U_, void *value, void *printed)
{
    const missed_connection *kept = value;

    for (int is_request = 1; is_request >= 0; is_request--) {
        for (kafka_missed kind = 0; kind < KAFKA_MISSED_KINDS; kind++) {
            if (!(kept->kinds[is_request] & 1U << kind))
                continue;
            if (kind == KAFKA_MISSED_VERSIONS)
                print_versions(printed, kept);
            else
                print_for_each_client(printed, kept, (part){ kind, is_request, nullptr });
        }
    }
    return false;
}

void
kafka_print_missed_parts(void)
{
    g_autoptr(GHashTable) printed = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, nullptr);

    if (connections)
        g_tree_foreach(connections, print_connection, printed);
}
