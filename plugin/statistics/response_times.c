/* response_times.c
 * Service response times: tshark -z kafka,srt
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <epan/srt_table.h>

#include "conversation/layout.h"
#include "copies.h"
#include "unanswered.h"
#include "wireshark/builtin.h"

/* The tables; those of the APIs that are used come behind them, in the order of their first response. */
enum {
    ALL_APIS,
    UNANSWERED,
    FIRST_API
};

static void
add_api_rows(srt_stat_table *table)
{
    for (const kafka_api *api = kafka_next_api(NULL); api; api = kafka_next_api(api))
        init_srt_table_row(table, api->key, api->name);
}

/* The index of a row is the API key, for its filter. An unknown API gets its row on first use. */
static int
row_of(srt_stat_table *table, const kafka_exchange *exchange)
{
    int key = kafka_sent_key(exchange);

    if (key >= table->num_procs || !table->procedures[key].procedure) {
        char name[sizeof "Unknown API -32768"];
        snprintf(name, sizeof name, "Unknown API %d", (int16_t)key);
        init_srt_table_row(table, key, name);
    }
    return key;
}

static void
add_tables(register_srt_t *srt _U_, GArray *tables)
{
    kafka_reset_copies(tables);
    add_api_rows(init_srt_table("Kafka", "All APIs", tables, (int)kafka_api_count, "API", "kafka.api_key", NULL));
    add_api_rows(init_srt_table(
        "Kafka requests without a response", "No response", tables, (int)kafka_api_count, "No response to",
        "kafka.request_header && !kafka.response_frame && !kafka.no_response && kafka.api_key", NULL));
}

static srt_stat_table *
find_table(GArray *tables, const void *subject)
{
    for (unsigned i = FIRST_API; i < tables->len; i++) {
        srt_stat_table *table = g_array_index(tables, srt_stat_table *, i);
        if (table->table_specific_data == subject)
            return table;
    }
    return NULL;
}

/* Kafka 0.7 has request types of its own, and so its own versions of the tables ALL_APIS and UNANSWERED. */
static srt_stat_table *
overview(GArray *tables, unsigned which, bool is_legacy)
{
    static const char *const legacy[][2] = {
        [ALL_APIS] = { "Kafka 0.7", "kafka.legacy.request_type" },
        [UNANSWERED] = { "No response to 0.7", "kafka.legacy.request_header && !kafka.response_frame && "
                                               "!kafka.no_response && kafka.legacy.request_type" },
    };
    const char *name = legacy[which][0];
    srt_stat_table *table = is_legacy ? find_table(tables, name) : g_array_index(tables, srt_stat_table *, which);

    if (!table) {
        table = init_srt_table(name, name, tables, (int)kafka_legacy_api_count, name, legacy[which][1], (void *)name);
        for (unsigned type = 0; type < kafka_legacy_api_count; type++)
            init_srt_table_row(table, (int)type, kafka_legacy_apis[type].name);
    }
    return table;
}

/* The table of the exchanges that the others leave out; created with the first one. */
static srt_stat_table *
table_of_copies(GArray *tables)
{
    static const char name[] = KAFKA_COPIES_TITLE;
    srt_stat_table *table = find_table(tables, name);

    if (!table) {
        table = init_srt_table(name, "Copies", tables, (int)kafka_api_count, "Copies of",
                               "kafka.second_leg && kafka.api_key", (void *)name);
        add_api_rows(table);
    }
    return table;
}

/* The table of an API with a row for each version; created when the API is seen for the first time. */
static srt_stat_table *
table_of(GArray *tables, const kafka_api *api)
{
    srt_stat_table *table = find_table(tables, api);

    if (table)
        return table;

    char *filter = g_strdup_printf("kafka.api_key == %u && kafka.api_version", (unsigned)api->key);
    int versions = api->response->versions.last + KAFKA_MAX_ASSUMED + 1;
    table = init_srt_table(api->name, api->name, tables, versions, api->name, filter, (void *)api);
    g_free(filter);
    for (int version = 0; version < versions; version++) {
        char name[16];
        snprintf(name, sizeof name, "v%d", version);
        init_srt_table_row(table, version, name);
    }
    return table;
}

static void
change_unanswered(void *table, const kafka_exchange *exchange, const kafka_api *api _U_, int change)
{
    int row = row_of((srt_stat_table *)table, exchange);

    ((srt_stat_table *)table)->procedures[row].stats.num += (unsigned)change;
}

static void
count_unanswered(srt_data_t *data, const kafka_message_summary *message)
{
    srt_stat_table *table = overview(data->srt_array, UNANSWERED, message->is_legacy);

    if (kafka_lacks_response(message))
        kafka_note_request(table, message, change_unanswered);
}

/*
 * If GCC 12 has compiled Wireshark 5.0, adding a time to a sum in place can overflow, and the sum then loses its
 * fraction of a second. So Wireshark adds to zero, and the earlier sum is added here.
 */
static void
add_time(srt_stat_table *table, int row, const nstime_t *sent, packet_info *pinfo)
{
    nstime_t *sum = &table->procedures[row].stats.tot;
    const nstime_t before = *sum;

    nstime_set_zero(sum);
    add_srt_table_data(table, row, sent, pinfo);

    const nstime_t added = *sum;
    nstime_sum(sum, &before, &added);
}

static tap_packet_status
add_message(void *tables, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    srt_data_t *data = (srt_data_t *)tables;
    const kafka_message_summary *message = (const kafka_message_summary *)tapped;

    bool is_copy = kafka_is_copy(data->srt_array, message);
    if (!message->api && (!message->exchange || message->is_legacy || message->exchange->api_key < 0))
        return TAP_PACKET_DONT_REDRAW;
    if (!is_copy)
        count_unanswered(data, message);

    const kafka_exchange *exchange = message->exchange;
    if (!message->has_times || message->is_malformed)
        return TAP_PACKET_REDRAW;

    const nstime_t *sent =
        nstime_cmp(&exchange->request_time, &pinfo->abs_ts) < 0 ? &exchange->request_time : &pinfo->abs_ts;
    srt_stat_table *all =
        is_copy ? table_of_copies(data->srt_array) : overview(data->srt_array, ALL_APIS, message->is_legacy);
    add_time(all, row_of(all, exchange), sent, pinfo);
    if (!is_copy && message->api && !message->is_legacy &&
        (kafka_has_version(message->api->response, exchange->api_version) || exchange->is_response_assumed))
        add_time(table_of(data->srt_array, message->api), exchange->api_version, sent, pinfo);
    return TAP_PACKET_REDRAW;
}

void
kafka_register_response_times(void)
{
    register_srt_table(proto_kafka, NULL, FIRST_API, add_message, add_tables, NULL);
}
