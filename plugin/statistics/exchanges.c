/* exchanges.c
 * A line for each request with its response: tshark -z kafka,exchanges
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <stdio.h>

#include <epan/packet.h>

#include "exchange_columns.h"
#include "wireshark/compat.h"

/*
 * `-T fields` has a line for each frame, and does not tell which value is of which of its messages. This has the values
 * of a request and of its response side by side, separated by tabs, below a line with the names of the columns. Lines
 * are written as responses come; requests without one follow at the end.
 *
 * Elements of lists are separated by commas. Control characters, backslashes, and commas in lists are \xNN. An empty
 * text is \e; where there is none, there is nothing between the tabs.
 */

typedef struct {
    GHashTable *waiting;        /* exchange -> kafka_exchange_row */
    uint64_t requests;          /* that have waited */
    bool counts_records;
    bool has_filter;
    bool matches;               /* does the filter match the current message? */
} listener;

static GSList *listeners;       /* one for each -z */

static void
print_row(kafka_exchange_row *row, const char *unpaired)
{
    row->unpaired = unpaired;
    if (row->is_selected)
        kafka_print_exchange_row(row);
}

/* The row of a request with acks=0 is printed at once, so a response to it gets a row of its own. */
static const char *
why_unpaired(const kafka_message_summary *message)
{
    if (message->is_request)
        return "no response expected";
    if (message->exchange && message->exchange->no_response)
        return "unexpected response";
    return "request not captured";
}

static tap_packet_status
add_message(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    listener *l = (listener *)data;
    const kafka_message_summary *message = (const kafka_message_summary *)tapped;
    const kafka_exchange *exchange = message->exchange;
    bool is_selected = !l->has_filter || l->matches;
    void *key, *found = NULL;

    l->matches = false;
    if (message->is_logged || (message->is_request && !exchange))       /* these have no header */
        return TAP_PACKET_DONT_REDRAW;

    if (!message->is_request && exchange)
        g_hash_table_steal_extended(l->waiting, exchange, &key, &found);
    kafka_exchange_row *row = found ? found : kafka_new_exchange_row(message);
    row->counts_records = l->counts_records;
    kafka_add_to_exchange_row(row, pinfo, message);
    row->is_selected |= is_selected;
    if (message->is_request && !exchange->no_response) {
        row->number = l->requests++;
        g_hash_table_insert(l->waiting, (void *)exchange, row);
        return TAP_PACKET_REDRAW;
    }
    print_row(row, found ? "" : why_unpaired(message));
    kafka_free_exchange_row(row);
    return TAP_PACKET_REDRAW;
}

static int
compare_requests(const void *a, const void *b)
{
    const kafka_exchange_row *one = a, *other = b;

    if (one->exchange->request_frame != other->exchange->request_frame)
        return one->exchange->request_frame < other->exchange->request_frame ? -1 : 1;
    return (one->number > other->number) - (one->number < other->number);
}

/* The requests that got no response. */
static void
print_waiting(void *data)
{
    listener *l = (listener *)data;
    GList *rows = g_list_sort(g_hash_table_get_values(l->waiting), compare_requests);

    for (const GList *row = rows; row; row = row->next)
        print_row(row->data, "response not captured");
    g_list_free(rows);
    g_hash_table_remove_all(l->waiting);
    fflush(stdout);
}

static void
forget(void *data)
{
    listener *l = (listener *)data;

    g_hash_table_remove_all(l->waiting);
}

/* The listeners have pointers to memory that ends with the file, and with `tshark -M` several times before that. */
static void
end_file(void)
{
    for (GSList *one = listeners; one; one = one->next) {
        print_waiting(one->data);
        forget(one->data);
    }
}

/* A filter may follow the first comma in `rest`. With the option "norecords", no records are counted. */
static void
start(const char *argument, const char *rest)
{
    listener *l = g_new0(listener, 1);

    l->counts_records = !kafka_take_prefix(&rest, ",norecords");

    const char *filter = strchr(rest, ',');
    l->waiting = g_hash_table_new_full(g_direct_hash, g_direct_equal, NULL, kafka_free_exchange_row);
    l->has_filter = filter != NULL;
    GString *error =
        register_tap_listener("kafka", l, NULL, TL_REQUIRES_NOTHING, forget, add_message, print_waiting, NULL);
    if (error)
        kafka_refuse_statistic(argument, error->str);
    if (filter)                 /* Wireshark calls the newest listener first */
        kafka_listen(argument, filter, "kafka", &l->matches, TL_REQUIRES_NOTHING, kafka_note_match, NULL);
    listeners = g_slist_append(listeners, l);
    kafka_print_exchange_header();
}

void
kafka_register_exchanges(void)
{
    static const kafka_statistic exchanges = { .name = "kafka,exchanges", .start = start, .reads_options = true };

    kafka_register_statistic(&exchanges);
    register_cleanup_routine(end_file);
}
