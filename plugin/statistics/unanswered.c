/* unanswered.c
 * Counts requests without a response
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "unanswered.h"

#include <epan/tap.h>

#include "wireshark/passes.h"

#define FIRST_LIMIT 1000

typedef struct {
    const kafka_exchange *exchange;
    const kafka_api *api;
    bool is_counted; /* in the table */
} request;

/* A table and its requests without a response, and others that got theirs since it was last updated. */
typedef struct {
    kafka_change_unanswered change;
    wmem_array_t *requests; /* in the order of the file */
    unsigned limit;         /* the number of requests from which the table is updated, so that they don't pile up */
} waiting;

static wmem_map_t *tables; /* table -> waiting */

/* Drops the requests that have a response by now, and counts the others if `is_drawn`. */
static void
update(void *table, waiting *known, bool is_drawn)
{
    request *requests = (request *)wmem_array_get_raw(known->requests);
    unsigned count = wmem_array_get_count(known->requests), left = 0;
    wmem_array_t *others = wmem_array_sized_new(wmem_file_scope(), sizeof(request), MAX(count, 1));

    for (unsigned i = 0; i < count; i++) {
        request one = requests[i];
        bool counts = one.exchange->response_frame == 0 && (one.is_counted || is_drawn);
        if (counts != one.is_counted)
            known->change(table, one.exchange, one.api, counts ? 1 : -1);
        one.is_counted = counts;
        if (one.exchange->response_frame == 0) {
            wmem_array_append_one(others, one);
            left++;
        } else {
            kafka_release_exchange(one.exchange);
        }
    }
    wmem_destroy_array(known->requests);
    known->requests = others;
    known->limit = MAX(2 * left, FIRST_LIMIT);
}

static void
update_drawn(void *table, void *known, void *data _U_)
{
    update(table, (waiting *)known, true);
}

static void
draw(void *data _U_)
{
    wmem_map_foreach(tables, update_drawn, NULL);
}

static tap_packet_status
ask_to_draw(void *data _U_, packet_info *pinfo _U_, epan_dissect_t *edt _U_, const void *tapped _U_,
            tap_flags_t flags _U_)
{
    return TAP_PACKET_REDRAW;
}

/* Wireshark draws the youngest listener first: it must be this one, ahead of all tables. */
static void
listen(void)
{
    static bool listens;

    if (listens)
        remove_tap_listener(&listens);
    GString *error =
        register_tap_listener("frame", &listens, NULL, TL_IS_DISSECTOR_HELPER, NULL, ask_to_draw, draw, NULL);
    listens = !error;
    if (error)
        g_string_free(error, TRUE);
}

static void
wait_for_response(void *table, const kafka_message_summary *message, kafka_change_unanswered change)
{
    waiting *known = (waiting *)wmem_map_lookup(tables, table);

    if (!known) {
        known = wmem_new(wmem_file_scope(), waiting);
        *known = (waiting){ change, wmem_array_new(wmem_file_scope(), sizeof(request)), FIRST_LIMIT };
        wmem_map_insert(tables, table, known);
        listen();
    }
    request one = { message->exchange, message->api, false };
    kafka_hold_exchange(one.exchange);
    wmem_array_append_one(known->requests, one);
    if (wmem_array_get_count(known->requests) >= known->limit)
        update(table, known, false);
}

bool
kafka_lacks_response(const kafka_message_summary *message)
{
    return message->is_request && !message->is_malformed && message->exchange && !message->exchange->no_response &&
           message->exchange->response_frame == 0;
}

void
kafka_note_request(void *table, const kafka_message_summary *message, kafka_change_unanswered change)
{
    if (!message->is_first_pass)
        change(table, message->exchange, message->api, 1);
    else if (kafka_is_tshark())
        wait_for_response(table, message, change);
}

void
kafka_update_unanswered(void)
{
    draw(NULL);
}

void
kafka_register_unanswered(void)
{
    tables = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), g_direct_hash, g_direct_equal);
    register_cleanup_routine(kafka_update_unanswered);      /* `tshark -M` forgets requests before tables are drawn */
}
