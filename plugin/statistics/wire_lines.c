/* wire_lines.c
 * tshark -z kafka,wire: a JSON line for each message, with its bytes and a row for each of its items
 *
 * With the option rows=COUNT, a line has at most that many rows. If it has "more_rows":true, the next line continues
 * its `rows`.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <stdio.h>

#include <epan/expert.h>
#include <wsutil/strtoi.h>
#include <wsutil/to_str.h>

#include "conversation/apis.h"
#include "message/selection.h"
#include "message_lines.h"
#include "observer/observer.h"
#include "types/compact_tree.h"
#include "types/json_line.h"
#include "types/wire_rows.h"
#include "wireshark/log_once.h"
#include "wireshark/output.h"

#define FRAMES ",frames="
#define ROWS   ",rows="

typedef struct {
    kafka_frame_range frames;
    uint32_t max_rows; /* in a line */
} listener;

/* Prints and frees a part of a line, so that the rows of a large message are never all in memory. */
static void
print_part(wmem_strbuf_t *json)
{
    char *text = kafka_finish_json(NULL, json);

    fputs(text, stdout);
    wmem_free(NULL, text);
}

static void
print_run(const kafka_wire_view *view, uint32_t start, uint32_t end, bool is_first)
{
    char hex[2 * 1024];

    fprintf(stdout, "%s{\"offset\":%u,\"hex\":\"", is_first ? "" : ",", kafka_wire_offset(view->tvb, start));
    for (uint32_t length; start < end; start += length) {
        length = MIN(end - start, (uint32_t)sizeof hex / 2);
        bytes_to_hexstr(hex, tvb_get_ptr(view->tvb, (int)start, (int)length), length);
        fwrite(hex, 2, length, stdout);
    }
    fputs("\"}", stdout);
}

static void
print_bytes(const kafka_wire_view *view)
{
    kafka_omissions outer = kafka_set_omissions(view->omissions);
    uint32_t start = 0, captured = tvb_captured_length(view->tvb);

    fprintf(stdout, ",\"size\":%u,\"bytes\":[", kafka_wire_offset(view->tvb, tvb_reported_length(view->tvb)));
    for (unsigned i = 0; i <= view->omissions.count; i++) {
        uint32_t end = i < view->omissions.count ? MIN(view->omissions.runs[i].offset, captured) : captured;
        if (start < end)
            print_run(view, start, end, start == 0);
        start = end;
    }
    putchar(']');
    kafka_set_omissions(outer);
}

static void
add_field(wmem_strbuf_t *json, const kafka_wire_row *row)
{
    const header_field_info *field = PITEM_FINFO(row->item)->hfinfo;

    kafka_add_json_text(json, "name", row->name);
    kafka_add_json_text_if_any(json, "type", row->type);
    kafka_add_json_text_if_any(json, "value", row->value);
    if (field->id == hf_text_only)
        return;
    kafka_add_json_text(json, "field", field->abbrev);
    kafka_add_json_text_if_any(json, "description", field->blurb);
    if (field->type == FT_FRAMENUM)
        kafka_add_json_flag(json, "frame_link", true);
}

typedef struct {
    uint32_t max_rows;
    uint32_t rows;    /* in the current line */
    bool is_skipping; /* the current child of the message is about the exchange; only its expert infos count */
} row_list;

static void
print_row(const kafka_wire_row *row, void *data)
{
    row_list *list = (row_list *)data;

    if (row->depth == 1)
        list->is_skipping = row->is_computed && !row->severity;
    if ((list->is_skipping && !row->severity) || row->is_repeated)
        return;
    if (list->rows == list->max_rows) {
        fputs("],\"more_rows\":true}\n{\"rows\":[", stdout);
        list->rows = 0;
    }

    wmem_strbuf_t *json = wmem_strbuf_new(NULL, list->rows++ > 0 ? ",{" : "{");
    kafka_add_json_number(json, "depth", list->is_skipping ? 1 : row->depth);
    kafka_add_json_text(json, "label", row->label);
    if (row->severity)
        kafka_add_json_text(json, "severity", kafka_severity_name(row->severity));
    else
        add_field(json, row);
    if (row->is_malformed)
        kafka_add_json_flag(json, "malformed", true);
    kafka_add_json_text(json, "part", row->part);
    if (row->is_computed) {
        kafka_add_json_flag(json, "computed", true);
    } else {
        kafka_add_json_number(json, "offset", row->offset);
        kafka_add_json_number(json, "size", row->size);
    }
    if (row->is_decompressed)
        kafka_add_json_flag(json, "decompressed", true);
    wmem_strbuf_append_c(json, '}');
    print_part(json);
}

static void
print_title(const kafka_message_summary *message)
{
    const kafka_api *api = message->api;
    const kafka_message *body = !api ? NULL : message->is_request ? api->request : api->response;
    bool has_header = body && !message->is_legacy;
    wmem_strbuf_t *json = wmem_strbuf_new(NULL, ",\"title\":");

    kafka_append_json_string(json, body ? body->name : message->is_request ? "Request" : "Response");
    kafka_add_json_number_or_null(json, "header_version", message->header_version, has_header);
    print_part(json);
}

static void
add_finding(void *json, const char *cause, int severity, const char *text)
{
    kafka_add_json(json, NULL, "{");
    kafka_add_json_text(json, "cause", cause);
    kafka_add_json_text(json, "severity", kafka_severity_name(severity));
    kafka_add_json_text(json, "summary", text);
    wmem_strbuf_append_c(json, '}');
}

static void
print_frame_findings(const packet_info *pinfo, const kafka_message_summary *message)
{
    wmem_strbuf_t *json = wmem_strbuf_new(NULL, ",\"frame_findings\":[");

    if (message->last_segment.frame == pinfo->num) /* an incomplete message is dissected in a later frame */
        KAFKA_NOTIFY(visit_frame_findings, pinfo, add_finding, json);
    wmem_strbuf_append_c(json, ']');
    print_part(json);
}

/* The rows are read from the ordinary tree, and a frame has only one. */
static void
warn_of_ignored_preferences(const kafka_wire_view *view)
{
    if (!view->was_visible || !(kafka_has_compact_tree || kafka_has_wire_tree))
        return;
    KAFKA_LOG_ONCE(
        "Beside -z kafka,wire, the packet details ignore kafka.compact_tree and kafka.wire_tree. Run it separately.");
}

static void
end_line(const listener *self, const kafka_wire_view *view)
{
    warn_of_ignored_preferences(view);
    print_bytes(view);
    fputs(",\"rows\":[", stdout);
    kafka_read_wire_rows(view, print_row, &(row_list){ .max_rows = self->max_rows });
    puts("]}");
}

static tap_packet_status
print_structure(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    const listener *self = data;
    const kafka_message_json *message = tapped;

    if (!message->wire_view)
        return TAP_PACKET_DONT_REDRAW;

    wmem_strbuf_t *line = wmem_strbuf_new(pinfo->pool, "{");
    kafka_add_json_number(line, "frame", pinfo->num);
    kafka_add_json_text(line, "title", message->structure->name);
    kafka_add_json_number(line, "structure_version", message->structure_version);
    kafka_add_json_text_if_any(line, "schema_file", message->structure->file);
    kafka_print_members(line, pinfo->pool, message->text, NULL);
    end_line(self, message->wire_view);
    kafka_flush_lines();
    return TAP_PACKET_DONT_REDRAW;
}

static tap_packet_status
print_messages(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    const listener *self = data;

    for (const kafka_message_json *message = tapped; message; message = message->next) {
        uint32_t frame = message->summary.last_segment.frame;
        if (frame < self->frames.first || frame > self->frames.last || !kafka_select_message(pinfo->pool, message) ||
            !message->wire_view)
            continue;
        kafka_begin_message_line(pinfo, message, false);
        print_title(&message->summary);
        print_frame_findings(pinfo, &message->summary);
        end_line(self, message->wire_view);
    }
    kafka_flush_lines();
    return TAP_PACKET_DONT_REDRAW;
}

void
kafka_start_wire_lines(const char *argument, const char *rest)
{
    listener *self = wmem_new(wmem_epan_scope(), listener);

    *self = (listener){ { 1, UINT32_MAX }, UINT32_MAX };
    if (g_str_has_prefix(rest, FRAMES) && !(rest = kafka_parse_frames(rest + strlen(FRAMES), &self->frames)))
        kafka_refuse_statistic(argument, "the frames are not of the form FIRST-LAST");
    if (g_str_has_prefix(rest, ROWS) && !(ws_strtou32(rest + strlen(ROWS), &rest, &self->max_rows) && self->max_rows))
        kafka_refuse_statistic(argument, "the count of rows is not a positive number");
    if (*rest != '\0' && *rest != ',')
        kafka_refuse_statistic(argument, "the form is kafka,wire[,frames=FIRST-LAST][,rows=COUNT][,FILTER]");
    kafka_listen(argument, rest, KAFKA_JSON_TAP, self, TL_REQUIRES_PROTO_TREE, print_messages, NULL);
    /* Wireshark identifies a listener by its data, so the second one gets a copy. */
    kafka_listen(argument, rest, KAFKA_STRUCTURE_TAP, wmem_memdup(wmem_epan_scope(), self, sizeof *self),
                 TL_REQUIRES_PROTO_TREE, print_structure, NULL);
    kafka_request_wire_views(self->frames.first, self->frames.last);
}
