/* lag.c
 * The field kafka.lag, and the totals of a message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "lag.h"

#include "summary/wrapped_records.h"
#include "types/summary.h"
#include "types/text.h"
#include "wireshark/registrar.h"

static int hf_lag = -1;
static int hf_partition = -1;
static int hf_total = -1;
int hf_kafka_records_total = -1;

static hf_register_info fields[] = {
    { &hf_lag,
      { "Lag", "kafka.lag", FT_INT64, BASE_DEC, NULL, 0,
        "Offsets between the last record of the response and the high watermark: what is still to be fetched",
        HFILL } },
    { &hf_partition,
      { "Partition of the lag", "kafka.lag.partition", FT_STRING, BASE_NONE, NULL, 0,
        "Topic and partition of a lag, such as orders-0: there are as many as lags", HFILL } },
};

static hf_register_info message_fields[] = {
    { &hf_total,
      { "Total lag", "kafka.lag.total", FT_INT64, BASE_DEC, NULL, 0, "Sum of the lags in a Fetch response", HFILL } },
    { &hf_kafka_records_total,
      { "Total records", "kafka.records_total", FT_INT64, BASE_DEC, NULL, 0,
        "Records in the complete batches of a message, without transaction markers", HFILL } },
};

void
kafka_show_lag(const kafka_reader *r, proto_tree *tree, kafka_summary_builder *builder, uint32_t at)
{
    const kafka_partition_row *row = builder->partition;

    if (row->lag == KAFKA_ABSENT || !(kafka_is_referenced(tree, hf_lag) || kafka_wants_hidden(tree, hf_partition)) ||
        !kafka_is_credible(builder, r))
        return;
    proto_item_set_generated(proto_tree_add_int64(tree, hf_lag, r->tvb, (int)at, 0, row->lag));
    if (r->summary && row->lag > 0)
        kafka_summarize_lag(r->summary, row->lag);
    if (!kafka_wants_hidden(tree, hf_partition))
        return;

    const char *topic = kafka_topic_in_tree(r->pinfo->pool, row->topic, KAFKA_LONGEST_TOPIC);
    const char *name = wmem_strdup_printf(r->pinfo->pool, "%s-%d", topic, row->partition);
    proto_item_set_hidden(proto_tree_add_string(tree, hf_partition, r->tvb, (int)at, 0, name));
}

static void
show_total_records(proto_tree *tree, tvbuff_t *tvb, const kafka_message_summary *message)
{
    packet_info *pinfo = PTREE_DATA(tree)->pinfo;
    int64_t total = 0;

    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        if (row->records)
            total += kafka_delivered_records(row->records) + kafka_wrapped_records(row->records, pinfo);
    if (total > 0)
        proto_item_set_hidden(proto_tree_add_int64(tree, hf_kafka_records_total, tvb, 0, 0, total));
}

void
kafka_show_totals(proto_tree *tree, tvbuff_t *tvb, const kafka_message_summary *message)
{
    int64_t total = 0;
    bool has_lag = false;

    if (tree && kafka_is_named(hf_kafka_records_total))
        show_total_records(tree, tvb, message);
    if (!kafka_wants_hidden(tree, hf_total))
        return;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        if (row->lag == KAFKA_ABSENT)
            continue;
        total += MIN(row->lag, INT64_MAX - total);
        has_lag = true;
    }
    if (has_lag)
        proto_item_set_hidden(proto_tree_add_int64(tree, hf_total, tvb, 0, 0, total));
}

void
kafka_register_lag(void)
{
    kafka_adopt_fields(proto_kafka, message_fields, array_length(message_fields));
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
    kafka_add_common_fields(fields, array_length(fields));
}
