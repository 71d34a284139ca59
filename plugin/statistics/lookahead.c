/* lookahead.c
 * tshark -z kafka,ahead: tells one single pass the later requests that another one has found
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <stdio.h>

#include <wsutil/strtoi.h>

#include "conversation/first_responses.h"
#include "summary/message_summary.h"

/*
 * Without a parameter, it prints lines {"ahead":TEXT}. The text is:
 *
 *   "begin"                       before any output on the earliest first response that stays undecoded
 *   "STREAM:KEY:VERSION:ID"       for the first request of each API on the connections of such responses
 *   "end"                         when it has read as far as it looks ahead
 *
 * With texts of the second kind as its parameters, it prints nothing, and those responses are decoded.
 */

#define MAX_FRAMES 50000
#define MAX_BYTES  50000000 /* of messages */
#define NUMBERS    4        /* in a parameter */

static GHashTable *printed; /* by TCP stream, the number of its requests that have a line; NULL: not begun */

static void
watch(const kafka_connection *connection)
{
    if (!printed) {
        printed = g_hash_table_new(NULL, NULL);
        puts("{\"ahead\":\"begin\"}");
    }
    if (!g_hash_table_contains(printed, GUINT_TO_POINTER(connection->stream)))
        g_hash_table_insert(printed, GUINT_TO_POINTER(connection->stream), NULL);
}

static void
print_requests(const kafka_connection *connection)
{
    const kafka_request_kinds *kinds = &connection->conversation.kinds;
    void *count;

    if (!printed || !g_hash_table_lookup_extended(printed, GUINT_TO_POINTER(connection->stream), NULL, &count))
        return;
    for (unsigned i = GPOINTER_TO_UINT(count); i < kinds->count; i++)
        fprintf(stdout, "{\"ahead\":\"%u:%d:%d:%d\"}\n", connection->stream, kinds->all[i].api_key,
                kinds->all[i].api_version, kinds->all[i].correlation_id);
    g_hash_table_insert(printed, GUINT_TO_POINTER(connection->stream), GUINT_TO_POINTER(kinds->count));
}

static tap_packet_status
look_at_message(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    const kafka_message_summary *message = tapped;
    uint64_t *bytes = data;

    if (!kafka_on_undecoded_response)
        return TAP_PACKET_DONT_REDRAW;
    print_requests(kafka_connection_of(message->conversation));
    *bytes += (uint32_t)MAX(message->size, 0);
    if (pinfo->num > MAX_FRAMES || *bytes > MAX_BYTES) {
        kafka_on_undecoded_response = NULL;
        puts("{\"ahead\":\"end\"}");
        fflush(stdout);
    }
    return TAP_PACKET_DONT_REDRAW;
}

void
kafka_start_lookahead(const char *argument, const char *rest)
{
    static uint64_t bytes;

    if (!*rest) {
        kafka_on_undecoded_response = watch;
        kafka_listen(argument, "", "kafka", &bytes, TL_REQUIRES_NOTHING, look_at_message, NULL);
    }
    while (*rest) {
        int32_t numbers[NUMBERS];
        for (unsigned i = 0; i < NUMBERS; i++)
            if (*rest != (i == 0 ? ',' : ':') || !ws_strtoi32(rest + 1, &rest, &numbers[i]))
                kafka_refuse_statistic(argument, "each parameter must be STREAM:KEY:VERSION:ID");
        kafka_foresee_request((uint32_t)numbers[0],
                              (kafka_request_kind){ (int16_t)numbers[1], (int16_t)numbers[2], numbers[3] });
    }
}
