/* topic_counts.c
 * The node "Topics" of kafka,tree: records and bytes, producers and consumers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "topic_counts.h"

#include <epan/to_str.h>

#include "messages.h"
#include "summary/wrapped_records.h"
#include "tree_rows.h"
#include "types/text.h"
#include "wireshark/stats_tree_rows.h"

#define MIB_SHIFT 20

typedef struct {
    const char *records, *bytes, *mib, *compressed_bytes, *compressed_mib;
} measures;

#define MEASURES(how) { "Records " how, "Bytes " how, "MiB " how, "Compressed bytes " how, "Compressed MiB " how }

/* Rows are by measure first, so that each percentage is one of the same measure. */
typedef struct {
    stats_tree *tree;
    int parent;
    const char *topic;
    const char *leaf; /* a partition or a client */
    const char *host; /* below a client; NULL below a partition */
} position;

/* Wireshark's counters are an int. */
static int
shown(uint64_t total, unsigned shift)
{
    return (int)MIN((total + ((UINT64_C(1) << shift) >> 1)) >> shift, INT_MAX);
}

/* Rows in MiB appear when they round to at least 1. */
static void
count(const position *at, const char *measure, int64_t amount, unsigned shift)
{
    const char *path[] = { measure, at->topic, at->leaf, at->host };
    unsigned levels = at->host ? 4 : 3;
    uint64_t *total = NULL;
    int node = at->parent;

    for (unsigned level = 0; level < levels; level++) {
        total = kafka_row_total(at->tree, total, path[level]);
        int before = shown(*total, shift);
        *total += (uint64_t)amount;
        int after = shown(*total, shift);
        if (after > 0 || shift == 0)
            node = increase_stat_node(at->tree, path[level], node, level + 1 < levels, after - before);
        if (level == 0 && after == INT_MAX && before < INT_MAX)
            zero_stat_node(at->tree, "(2147483647 means at least that: see the rows in MiB)", node, FALSE);
    }
}

/* The average over the records fields that were decompressed for the packet details or for a filter. */
static void
count_ratio(const position *at, float ratio)
{
    int all = stats_tree_manip_node_float(MN_AVERAGE, at->tree, "Compression ratio", at->parent, TRUE, ratio);
    int topic = stats_tree_manip_node_float(MN_AVERAGE, at->tree, at->topic, all, TRUE, ratio);

    stats_tree_manip_node_float(MN_AVERAGE, at->tree, at->leaf, topic, FALSE, ratio);
}

static void
count_records(const position *at, const kafka_message_summary *message, const kafka_record_counts *records,
              int64_t number)
{
    static const measures all[] = { MEASURES("fetched"), MEASURES("produced"), MEASURES("in logs") };
    const measures *names = &all[message->is_logged ? 2 : message->is_request];

    count(at, names->records, number, 0);
    count(at, names->bytes, records->bytes, 0);
    count(at, names->mib, records->bytes, MIB_SHIFT);
    if (records->compressed_bytes > 0) {
        count(at, names->compressed_bytes, records->compressed_bytes, 0);
        count(at, names->compressed_mib, records->compressed_bytes, MIB_SHIFT);
    }
    if (records->ratio > 0)
        count_ratio(at, (float)records->ratio);
}

/* What the client is to a topic of the message; NULL: it neither produces nor fetches. */
static const char *
relation_of(const kafka_message_summary *message, const kafka_topic_row *topic)
{
    if (!message->api || !message->exchange)
        return NULL;

    bool has_records = topic->partitions->records != NULL;
    if (message->is_request && has_records)
        return "Producers (records)";
    if (!has_records && (message->is_legacy || (message->exchange->api_key != KAFKA_API_FETCH &&
                                                message->exchange->api_key != KAFKA_API_SHARE_FETCH)))
        return NULL;
    return message->exchange->is_of_follower ? "Followers (records)" : "Consumers (records)";
}

/* Records are counted by client ID first, because its addresses depend on the point of capture. */
static void
count_client(position at, packet_info *pinfo, const kafka_message_summary *message, const char *relation,
             int64_t records)
{
    const char *id = kafka_client_id_label(pinfo->pool, message);
    const char *host = address_to_str(pinfo->pool, message->is_request ? &pinfo->src : &pinfo->dst);

    at.leaf = kafka_row_name(at.tree, KAFKA_CLIENT_ID_ROW, id);
    at.host = kafka_row_name(at.tree, KAFKA_HOST_ROW, wmem_strconcat(pinfo->pool, id, " at ", host, NULL));
    count(&at, relation, records, 0);
}

unsigned
kafka_count_topics(stats_tree *tree, int topics, packet_info *pinfo, const kafka_message_summary *message)
{
    unsigned new_topics = 0;

    if (kafka_is_private(message->api)) /* its records are neither produced nor fetched */
        return 0;
    for (const kafka_topic_row *topic = message->topics; topic; topic = topic->next) {
        if (topic->origin != KAFKA_IN_BODY || topic->is_forgotten || !topic->partitions)
            continue;
        const char *relation = relation_of(message, topic);
        if (!relation && !topic->partitions->has_records_field && !topic->partitions->records)
            continue;
        const char *name = kafka_topic_label(pinfo->pool, topic, KAFKA_LONGEST_TOPIC);
        name = name ? name : "(unknown topic)";
        position at = { tree, topics, kafka_row_name(tree, KAFKA_TOPIC_ROW, name), NULL, NULL };
        int64_t records = 0;
        for (const kafka_partition_row *row = topic->partitions; row && row->topic == topic; row = row->next) {
            if (!row->records)
                continue;
            at.leaf = kafka_row_name(tree, KAFKA_PARTITION_ROW,
                                     wmem_strdup_printf(pinfo->pool, "%s-%d", name, row->partition));
            int64_t number = kafka_delivered_records(row->records) + kafka_wrapped_records(row->records, pinfo);
            count_records(&at, message, row->records, number);
            records += number;
        }
        if (relation)
            count_client(at, pinfo, message, relation, records);
        if ((relation || at.leaf) && (*kafka_row_total(tree, NULL, at.topic))++ == 0)
            new_topics++;
    }
    kafka_omit_percentages(tree, topics); /* records and bytes are no share of the number of topics */
    return new_topics;
}
