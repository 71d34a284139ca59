/* request_response.c
 * Links between a request and its response
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "request_response.h"

#include <epan/proto_data.h>
#include <epan/unit_strings.h>

#include "types/compact_tree.h"
#include "types/fields.h"
#include "types/line.h"
#include "wireshark/builtin.h"
#include "wireshark/registrar.h"

#define COLUMN_KEY UINT32_C(0xffffffe0) /* key of the packet data */

int hf_kafka_request_frame = -1;
int hf_kafka_response_frame = -1;
int hf_kafka_no_response = -1;
static int hf_time = -1;
static int hf_time_ms = -1;
static int hf_column_fraction = -1;
static int hf_column_whole = -1;
static int hf_parts[KAFKA_TIME_PARTS] = { -1, -1, -1, -1, -1 };

static const unit_name_string no_tenths = { ".0", NULL };

static hf_register_info fields[] = {
    { &hf_kafka_request_frame,
      { "Request in frame", "kafka.request_frame", FT_FRAMENUM, BASE_NONE, FRAMENUM_TYPE(FT_FRAMENUM_REQUEST), 0,
        "The request to this response is in this frame", HFILL } },
    { &hf_kafka_response_frame,
      { "Response in frame", "kafka.response_frame", FT_FRAMENUM, BASE_NONE, FRAMENUM_TYPE(FT_FRAMENUM_RESPONSE), 0,
        "The response to this request is in this frame", HFILL } },
    { &hf_time,
      { "Time from request", "kafka.time", FT_RELATIVE_TIME, BASE_NONE, NULL, 0,
        "Time between the request and the response", HFILL } },
    { &hf_time_ms,
      { "Response time (ms)", "kafka.time_ms", FT_DOUBLE, BASE_NONE, NULL, 0,
        "kafka.time in milliseconds, rounded to one decimal", HFILL } },
    { &hf_column_fraction,
      { "Response time (ms), with tenths", "kafka.column.ms", FT_DOUBLE, BASE_NONE, NULL, 0,
        "For a column: the first kafka.time_ms of the frame, unless it is a whole number", HFILL } },
    { &hf_column_whole,
      { "Response time (ms), whole", "kafka.column.whole_ms", FT_INT64, BASE_DEC | BASE_UNIT_STRING, &no_tenths, 0,
        "For a column: the first kafka.time_ms of the frame, if it is a whole number", HFILL } },
    { &hf_parts[KAFKA_SEND_TIME],
      { "Time to send the request", "kafka.time.send", FT_RELATIVE_TIME, BASE_NONE, NULL, 0,
        "Time from the first to the last segment of the request; not part of kafka.time", HFILL } },
    { &hf_parts[KAFKA_QUEUE_TIME],
      { "Time behind earlier requests", "kafka.time.queue", FT_RELATIVE_TIME, BASE_NONE, NULL, 0,
        "Time from the request until the previous response of the connection was sent", HFILL } },
    { &hf_parts[KAFKA_BROKER_TIME],
      { "Time at the broker", "kafka.time.broker", FT_RELATIVE_TIME, BASE_NONE, NULL, 0,
        "Time from then until the first segment of the response", HFILL } },
    { &hf_parts[KAFKA_RECEIVE_TIME],
      { "Time to receive the response", "kafka.time.receive", FT_RELATIVE_TIME, BASE_NONE, NULL, 0,
        "Time from the first to the last segment of the response", HFILL } },
    { &hf_parts[KAFKA_RETRANSMIT_TIME],
      { "Time lost to retransmissions", "kafka.time.retransmit", FT_RELATIVE_TIME, BASE_NONE, NULL, 0,
        "How much of the other times the exchange waited for TCP to repeat lost segments", HFILL } },
    { &hf_kafka_no_response,
      { "No response expected", "kafka.no_response", FT_BOOLEAN, BASE_NONE, NULL, 0,
        "The client expects no response to this request (acks=0)", HFILL } },
};

void
kafka_register_request_response(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
}

void
kafka_show_frame_link(proto_tree *tree, tvbuff_t *tvb, int hf, uint32_t frame)
{
    if (frame != 0 && kafka_is_referenced(tree, hf))
        proto_item_set_generated(proto_tree_add_uint(tree, hf, tvb, 0, 0, frame));
}

/*
 * Wireshark drops the decimal of 4.0, and sorts a column with a custom format as text. It accepts a unit, so whole
 * numbers have a field with the unit ".0". A column of both fields would list two values, so a frame has only one.
 */
static void
show_time_for_column(proto_tree *tree, tvbuff_t *tvb, packet_info *pinfo, double milliseconds, bool is_whole)
{
    if (p_get_proto_data(pinfo->pool, pinfo, proto_kafkashark, COLUMN_KEY))
        return;
    p_add_proto_data(pinfo->pool, pinfo, proto_kafkashark, COLUMN_KEY, pinfo);
    proto_item_set_hidden(is_whole ? proto_tree_add_int64(tree, hf_column_whole, tvb, 0, 0, (int64_t)milliseconds)
                                   : proto_tree_add_double(tree, hf_column_fraction, tvb, 0, 0, milliseconds));
}

void
kafka_show_time(proto_tree *tree, tvbuff_t *tvb, const packet_info *pinfo, const kafka_exchange *exchange)
{
    nstime_t delta;

    if (kafka_clock_steps_between(exchange->request_frame, pinfo->num)) {
        kafka_add_expert_info(tree, (packet_info *)pinfo, tvb, 0, 0, KAFKA_CLOCK_STEP,
                              "The response time is unknown: the capture's clock steps between request and response");
        return;
    }

    bool is_in_column = tree && (kafka_is_named(hf_column_fraction) || kafka_is_named(hf_column_whole));
    if (!is_in_column && !kafka_is_referenced(tree, hf_time) && !kafka_is_referenced(tree, hf_time_ms))
        return;
    nstime_delta(&delta, &pinfo->abs_ts, &exchange->request_time);
    if (delta.secs < 0 || delta.nsecs < 0) /* frames of different interfaces may be slightly out of order */
        nstime_set_zero(&delta);

    int tenths = (delta.nsecs + 50000) / 100000;
    double milliseconds = ((double)delta.secs * 10000 + tenths) / 10;
    if (kafka_is_named(hf_time_ms))
        proto_item_set_hidden(proto_tree_add_double(tree, hf_time_ms, tvb, 0, 0, milliseconds));
    if (is_in_column)
        show_time_for_column(tree, tvb, (packet_info *)pinfo, milliseconds, tenths % 10 == 0 && delta.secs < INT32_MAX);
    proto_item_set_generated(proto_tree_add_time(tree, hf_time, tvb, 0, 0, &delta));
}

/* Appends "broker 238.091 ms", without trailing zeros. */
static void
append_part(kafka_line *line, unsigned part, const nstime_t *duration)
{
    const char *name = strrchr(proto_registrar_get_abbrev(hf_parts[part]), '.') + 1;
    char milliseconds[48];

    snprintf(milliseconds, sizeof milliseconds, " %" PRId64 ".%06d",
             (int64_t)duration->secs * 1000 + duration->nsecs / 1000000, abs(duration->nsecs % 1000000));
    kafka_append(line, line->length > 0 ? ", " : "");
    kafka_append(line, name);
    kafka_append(line, milliseconds);
    while (line->text[line->length - 1] == '0')
        line->length--;
    line->length -= line->text[line->length - 1] == '.';
    kafka_append(line, " ms");
}

void
kafka_show_time_parts(proto_tree *tree, tvbuff_t *tvb, const kafka_message_summary *message)
{
    const int64_t *times = message->times;
    bool is_split = times[KAFKA_SEND_TIME] > 0 || times[KAFKA_QUEUE_TIME] > 0 || times[KAFKA_RECEIVE_TIME] > 0;
    proto_item *total = kafka_is_compact(tree) ? tree->last_child : NULL;
    bool folds = total && PITEM_FINFO(total)->hfinfo->id == hf_time;
    kafka_line parts;

    parts.length = 0;
    if (folds)
        tree = proto_item_add_subtree(total, ett_kafka_folded);
    for (unsigned part = 0; part < KAFKA_TIME_PARTS && tree && message->has_times; part++) {
        bool is_hidden = times[part] == 0 || (part != KAFKA_RETRANSMIT_TIME && !is_split);
        if (times[part] == KAFKA_ABSENT ||
            !(is_hidden ? kafka_wants_hidden(tree, hf_parts[part]) : kafka_is_referenced(tree, hf_parts[part])))
            continue;
        nstime_t duration = kafka_nstime(times[part]);
        proto_item *item = proto_tree_add_time(tree, hf_parts[part], tvb, 0, 0, &duration);
        proto_item_set_generated(item);
        if (is_hidden)
            proto_item_set_hidden(item);
        else if (folds)
            append_part(&parts, part, &duration);
    }
    if (parts.length > 0) {
        proto_item_append_text(total, " (%s)", kafka_line_text(&parts));
        kafka_fold_item(total);
    }
}
