/* counts.c
 * Counts of requests, errors, records, clients and groups: tshark -z kafka,tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <epan/stats_tree.h>
#include <wsutil/to_str.h>

#include "cluster/groups.h"
#include "conversation/apis.h"
#include "copies.h"
#include "message/tap.h"
#include "messages.h"
#include "topic_counts.h"
#include "tree_rows.h"
#include "types/text.h"
#include "unanswered.h"

/* The nodes of the first level, in order: Wireshark sorts only those below them. */
enum {
    REQUESTS,
    RESPONSES,
    UNANSWERED,
    ERRORS,
    TOPICS,
    CLIENTS,
    GROUPS,
    MALFORMED,
    COPIES                              /* appears with the first one */
};

static const char *const names[] = { "Requests", "Responses",       "Requests without a response", "Errors", "Topics",
                                     "Clients",  "Consumer groups", "Malformed messages",          KAFKA_COPIES_TITLE,
                                     NULL };

static void
add_nodes(stats_tree *tree)
{
    kafka_reset_rows(tree, names);
    kafka_reset_copies(tree);
    for (unsigned i = 0; i < COPIES; i++)
        stats_tree_create_node(tree, names[i], 0, STAT_DT_INT, TRUE);
}

/* ----------------------------------------------------------------------------------------------------------- nodes */

/* Adds to a node of the first level and returns it. */
static int
add(stats_tree *tree, unsigned node, int count)
{
    return increase_stat_node(tree, names[node], 0, TRUE, count);
}

/* Adds to the node of this name below another one, and returns it; it may have nodes below. */
static int
add_below(stats_tree *tree, int parent, const char *name, int count)
{
    return increase_stat_node(tree, name, parent, TRUE, count);
}

/* The same for a node without others below. */
static void
add_last(stats_tree *tree, int parent, const char *name, int count)
{
    increase_stat_node(tree, name, parent, FALSE, count);
}

/* --------------------------------------------------------------------------------------------------------- counting */

static const char *
name_of(const kafka_api *api)
{
    return api ? api->name : "Unknown API";
}

static void
count_request(stats_tree *tree, wmem_allocator_t *pool, const kafka_message_summary *message)
{
    int16_t number = message->exchange->api_version;
    bool is_known =
        message->api && (kafka_has_version(message->api->request, number) || message->exchange->is_request_assumed);
    char digits[16] = "", *version = int_to_str_back(digits + sizeof digits - 1, number);

    *--version = 'v';
    add_last(tree, add_below(tree, add(tree, REQUESTS, 1), name_of(message->api), 1),
             message->is_legacy ? "Kafka 0.7" : is_known ? version : "unknown version", 1);

    const char *client = kafka_client_id_label(pool, message), *software = message->conversation->software;
    if (software)
        client = wmem_strconcat(pool, client, " (", software, ")", NULL);
    add_last(tree, add_below(tree, add(tree, CLIENTS, 1), kafka_row_name(tree, KAFKA_CLIENT_ROW, client), 1),
             name_of(message->api), 1);
}

/* The group in `field`, or else that of the exchange; NULL if there is none. */
static const char *
group_label(wmem_allocator_t *pool, const kafka_message_summary *message, const kafka_field *field)
{
    const char *id = kafka_parties_of(message->exchange)->group_id;

    if (!field && !id)
        return NULL;
    return kafka_span_label(pool, field ? kafka_span_of(message, field) : kafka_span_from(id), KAFKA_LONGEST_TOPIC);
}

/* What a broker forwards in an Envelope counts on the client's own connection. */
static void
count_errors(stats_tree *tree, wmem_allocator_t *pool, const kafka_message_summary *message)
{
    for (const kafka_error_row *error = message->errors; error; error = error->next) {
        if (error->is_forwarded)
            continue;
        const char *name = kafka_error_name(message, error->code);
        int api = add_below(tree, add_below(tree, add(tree, ERRORS, 1), name ? name : "unknown error code", 1),
                            name_of(message->api), 1);
        bool has_topic = error->topic && error->topic->origin == KAFKA_IN_BODY;
        const char *about = has_topic ? kafka_topic_label(pool, error->topic, KAFKA_LONGEST_TOPIC) : NULL;
        if (!about && message->exchange)
            about = group_label(pool, message, error->group);
        if (about)
            add_last(tree, api, kafka_row_name(tree, KAFKA_TOPIC_ROW, about), 1);
    }
}

/* What a request does in its group; NULL: nothing that is counted. */
static const char *
group_action(const kafka_message_summary *message)
{
    switch (message->exchange->api_key) {
    case KAFKA_API_JOIN_GROUP:
        return "Joins";
    case KAFKA_API_SYNC_GROUP:
        return "Syncs";
    case KAFKA_API_HEARTBEAT:
        return "Heartbeats";
    case KAFKA_API_CONSUMER_GROUP_HEARTBEAT:
    case KAFKA_API_SHARE_GROUP_HEARTBEAT:
    case KAFKA_API_STREAMS_GROUP_HEARTBEAT:
        return kafka_number_in(message, KAFKA_MEMBER_EPOCH, KAFKA_ABSENT) == 0 ? "Joins" : "Heartbeats";
    default:
        return NULL;
    }
}

/* A rebalance counts when the first member is told the new generation or, in the classic protocol, the leader is. */
static void
count_group(stats_tree *tree, wmem_allocator_t *pool, const kafka_message_summary *message)
{
    const char *action = message->is_request ? group_action(message) : NULL;
    unsigned members = message->is_request ? 0 : kafka_group_change_of(message->exchange).members;

    if (!action && members == 0)
        return;
    const char *name = kafka_row_name(tree, KAFKA_GROUP_ROW, group_label(pool, message, NULL));
    int group = add_below(tree, add(tree, GROUPS, action ? 1 : 0), name, action ? 1 : 0);
    if (action)
        add_last(tree, group, action, 1);
    if (members > 0) {
        add_last(tree, group, "Rebalances", 1);
        set_stat_node(tree, "Members", group, FALSE, (int)members);
    }
}

static void
change_unanswered(void *table, const kafka_exchange *exchange _U_, const kafka_api *api, int change)
{
    stats_tree *tree = (stats_tree *)table;

    add_last(tree, add(tree, UNANSWERED, change), name_of(api), change);
}

static tap_packet_status
add_message(stats_tree *tree, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    const kafka_message_summary *message = (const kafka_message_summary *)tapped;

    if (kafka_is_copy(tree, message)) {
        add_last(tree, add(tree, COPIES, 1), message->is_request ? "Copied requests" : "Copied responses", 1);
        return TAP_PACKET_REDRAW;
    }
    if (kafka_lacks_response(message))
        kafka_note_request(tree, message, change_unanswered);
    if (message->is_malformed) {
        add(tree, MALFORMED, 1);
        return TAP_PACKET_REDRAW;
    }
    if (message->is_request)
        count_request(tree, pinfo->pool, message);
    else if (!message->is_logged)
        add(tree, RESPONSES, 1);
    count_errors(tree, pinfo->pool, message);
    if (message->partitions)
        add(tree, TOPICS, (int)kafka_count_topics(tree, add(tree, TOPICS, 0), pinfo, message));
    if (message->exchange && kafka_parties_of(message->exchange)->group_id)
        count_group(tree, pinfo->pool, message);
    return TAP_PACKET_REDRAW;
}

void
kafka_register_counts(void)
{
    stats_tree_register_plugin("kafka", "kafka", "Kafka", 0, add_message, add_nodes, kafka_free_rows);
}
