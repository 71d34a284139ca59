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
#include "types/json_line.h"

/* This outlasts its connection. The arrays are indexed by whether the client is the sender. */
typedef struct {
    const kafka_direction *client_side; /* when the names were taken; it is only compared */
    char *client, *broker, *client_id;
    unsigned kinds[2];
    uint32_t frames[2][KAFKA_MISSED_OVERSIZED + 1];
    uint64_t unread_apis[2];
} missed_connection;

static GTree *connections; /* by their IDs */

static int
compare_ids(const void *first, const void *second)
{
    return (first > second) - (first < second);
}

static void
take_names(missed_connection *kept, const kafka_connection *connection)
{
    if (kept->client_side != connection->from_client) { /* The side of the broker may at first be a wrong guess. */
        wmem_free(nullptr, kept->client);
        wmem_free(nullptr, kept->broker);
        kept->client_side = connection->from_client;
        kept->client = address_to_str(nullptr, &connection->from_client->source);
        kept->broker = kafka_label_broker_of(nullptr, connection);
    }
    if (g_strcmp0(kept->client_id, connection->conversation.client_id) != 0) {
        g_free(kept->client_id);
        kept->client_id = g_strdup(connection->conversation.client_id);
    }
}

void
kafka_update_missed_parts(kafka_connection *connection)
{
    void *id = GSIZE_TO_POINTER(connection->id);

    if (!connections)
        connections = g_tree_new(compare_ids);

    missed_connection *kept = g_tree_lookup(connections, id);
    if (!kept) {
        kept = g_new0(missed_connection, 1);
        g_tree_insert(connections, id, kept);
    }
    connection->has_missed_parts = true;
    take_names(kept, connection);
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
print_part(GHashTable *printed, const missed_connection *kept, bool is_request, kafka_missed kind, const kafka_api *api)
{
    wmem_strbuf_t *line = kafka_new_typed_line("missed_part");

    kafka_add_json_text(line, "kind", kafka_missed_names[kind]);
    kafka_add_json_flag(line, "is_request", is_request);
    kafka_add_json_text(line, "client", kept->client);
    kafka_add_json_text(line, "client_id", kept->client_id);
    kafka_add_json_text(line, "broker", kept->broker);
    kafka_add_json_text(line, "api", api ? api->name : nullptr);
    if (!g_hash_table_add(printed, g_strdup(wmem_strbuf_get_str(line)))) {
        wmem_strbuf_destroy(line);
        return;
    }
    kafka_add_json_number(line, "frame", kept->frames[is_request][kind]);
    kafka_print_json_line(line);
}

static void
print_versions(GHashTable *printed, const missed_connection *kept)
{
    for (unsigned key = 0; key <= KAFKA_OTHER_UNREAD_API; key++) {
        if (kept->unread_apis[key / 64] & UINT64_C(1) << key % 64)
            print_part(printed, kept, true, KAFKA_MISSED_VERSIONS,
                       key < KAFKA_OTHER_UNREAD_API ? kafka_api_of((int16_t)key) : nullptr);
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
                print_part(printed, kept, is_request, kind, nullptr);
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
