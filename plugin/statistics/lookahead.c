/* lookahead.c
 * tshark -z kafka,ahead[,FILE]: tells one single pass the later requests that another one has found
 *
 * The internal statistic kafka,ahead prints the later requests that help to decode a response without its request, or
 * reads them from a file. SPECIFICATIONS.md has the rules, under "A first response and its API".
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "lookahead.h"

#include <stdio.h>

#include <wsutil/strtoi.h>

#include "conversation/first_responses.h"
#include "conversation/connection_table.h"
#include "legs/evidence.h"
#include "message/selection.h"
#include "statistics.h"
#include "types/json_line.h"
#include "wireshark/text_file.h"

/*
 * Without a file, it prints lines of these types:
 *
 *   unresolved_response  its `frame`, before any output on the earliest first response that lacks its API or client ID
 *   later_request        `request` is STREAM:KEY:VERSION:ID:CLIENT, for the first request of each API on the
 *                        connections of such responses
 *   later_leg            `leg` is leg:STREAM:FRAME, for the frame that proves a connection to be a second leg. If that
 *                        is refuted, another line follows with the frame 0
 *   lookahead_end        when it has read as far as it looks ahead
 *
 * CLIENT is the client ID with the escapes of a URI. After the first line, the other statistics are incomplete.
 * With a file that has such a `request` or `leg` on each line, it prints nothing, and those responses are decoded.
 */

#define MAX_FRAMES    50000
#define MAX_BYTES     50000000 /* of messages */
#define MAX_FILE_SIZE (1 << 30)
#define NUMBERS       4 /* in a line */
#define LEG_PREFIX    "leg:"

static GHashTable *printed; /* by TCP stream, the number of its requests that have a line; NULL: not begun */
static GHashTable *legs;    /* by TCP stream, the frame that proves it to be a second leg, or 0; NULL: there is none */

static uint32_t
proving_frame(uint32_t stream)
{
    return legs ? GPOINTER_TO_UINT(g_hash_table_lookup(legs, GUINT_TO_POINTER(stream))) : 0;
}

static void
set_proving_frame(uint32_t stream, uint32_t frame)
{
    if (!legs)
        legs = g_hash_table_new(nullptr, nullptr);
    g_hash_table_insert(legs, GUINT_TO_POINTER(stream), GUINT_TO_POINTER(frame));
}

bool
kafka_is_second_leg_in_hindsight(const kafka_message_summary *message)
{
    if (message->is_second_leg)
        return true;
    return message->conversation &&
           kafka_now.frame <= proving_frame(kafka_connection_of(message->conversation)->stream);
}

static void
watch(const kafka_connection *connection)
{
    if (!printed) {
        printed = g_hash_table_new(NULL, NULL);
        wmem_strbuf_t *line = kafka_new_typed_line("unresolved_response");
        kafka_add_json_number(line, "frame", kafka_now.frame);
        kafka_print_json_line(line);
        /* The rest of the output is discarded. Selecting no frames saves the decoding of their records. */
        kafka_selection.kinds |= 1U << KAFKA_BY_FRAMES;
    }
    if (!g_hash_table_contains(printed, GUINT_TO_POINTER(connection->stream)))
        g_hash_table_insert(printed, GUINT_TO_POINTER(connection->stream), NULL);
}

static void
print_requests(const kafka_connection *connection)
{
    const kafka_request_kinds *kinds = &connection->conversation.kinds;
    const char *client_id = connection->conversation.client_id;
    void *count;

    if (!printed || !g_hash_table_lookup_extended(printed, GUINT_TO_POINTER(connection->stream), NULL, &count))
        return;
    for (unsigned i = GPOINTER_TO_UINT(count); i < kinds->count; i++) {
        char *escaped = g_uri_escape_string(client_id ? client_id : "", NULL, false);
        wmem_strbuf_t *line = kafka_new_typed_line("later_request");
        wmem_strbuf_append_printf(kafka_add_json_name(line, "request"), "\"%u:%d:%d:%d:%s\"", connection->stream,
                                  kinds->all[i].api_key, kinds->all[i].api_version, kinds->all[i].correlation_id,
                                  escaped);
        kafka_print_json_line(line);
        g_free(escaped);
    }
    g_hash_table_insert(printed, GUINT_TO_POINTER(connection->stream), GUINT_TO_POINTER(kinds->count));
}

static void
print_leg(const kafka_connection *connection)
{
    if (!printed || !connection)
        return;

    bool was_proven = proving_frame(connection->stream) != 0;
    if (kafka_repeats_connection(connection, connection->conversation.requests) == was_proven)
        return;

    uint32_t frame = was_proven ? 0 : kafka_now.frame;
    set_proving_frame(connection->stream, frame);

    wmem_strbuf_t *line = kafka_new_typed_line("later_leg");
    wmem_strbuf_append_printf(kafka_add_json_name(line, "leg"), "\"" LEG_PREFIX "%u:%u\"", connection->stream, frame);
    kafka_print_json_line(line);
}

/* A response on the first leg is evidence about the second. */
static void
print_legs(const kafka_message_summary *message)
{
    const kafka_twins *twins = message->exchange ? kafka_later_twins(message->exchange) : nullptr;

    print_leg(kafka_connection_of(message->conversation));
    if (twins)
        print_leg(kafka_connection_with_id(twins->second_id));
}

static tap_packet_status
look_at_message(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    const kafka_message_summary *message = tapped;
    uint64_t *bytes = data;

    if (!kafka_on_unresolved_response)
        return TAP_PACKET_DONT_REDRAW;
    if (message->conversation) { /* a batch from a broker's log has none */
        print_requests(kafka_connection_of(message->conversation));
        print_legs(message);
    }
    *bytes += (uint32_t)MAX(message->size, 0);
    if (pinfo->num > MAX_FRAMES || *bytes > MAX_BYTES) {
        kafka_on_unresolved_response = NULL;
        kafka_print_json_line(kafka_new_typed_line("lookahead_end"));
        fflush(stdout);
    }
    return TAP_PACKET_DONT_REDRAW;
}

static void
foresee(const char *argument, const char *line)
{
    int32_t numbers[NUMBERS];

    for (unsigned i = 0; i < NUMBERS; i++, line++)
        if (!ws_strtoi32(line, &line, &numbers[i]) || *line != ':')
            kafka_refuse_statistic(argument, "each line must be STREAM:KEY:VERSION:ID:CLIENT");

    char *client_id = g_uri_unescape_string(line, NULL);
    kafka_request_kind kind = { (int16_t)numbers[1], (int16_t)numbers[2], numbers[3], 0 };
    kafka_foresee_request((uint32_t)numbers[0], kind, client_id ? client_id : "");
    g_free(client_id);
}

static void
foresee_leg(const char *argument, const char *text)
{
    uint32_t stream, frame;

    if (ws_strtou32(text, &text, &stream) && *text == ':' && ws_strtou32(text + 1, nullptr, &frame))
        set_proving_frame(stream, frame);
    else
        kafka_refuse_statistic(argument, "the line of a leg must be " LEG_PREFIX "STREAM:FRAME");
}

static void
read_requests(const char *argument, const char *path)
{
    char *error, *text = kafka_read_text_file(path, MAX_FILE_SIZE, &error);

    if (error)
        kafka_refuse_statistic(argument, error);

    char **lines = g_strsplit_set(text, "\r\n", -1);
    for (char **line = lines; *line; line++) {
        if (g_str_has_prefix(*line, LEG_PREFIX))
            foresee_leg(argument, *line + strlen(LEG_PREFIX));
        else if (**line)
            foresee(argument, *line);
    }
    g_strfreev(lines);
    g_free(text);
}

void
kafka_start_lookahead(const char *argument, const char *rest)
{
    static uint64_t bytes;

    if (*rest) {
        read_requests(argument, rest + 1);
        return;
    }
    kafka_on_unresolved_response = watch;
    kafka_listen(argument, "", "kafka", &bytes, TL_REQUIRES_NOTHING, look_at_message, NULL);
}
