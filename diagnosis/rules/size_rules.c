/* size_rules.c
 * Checks that the size of a message counts only the bytes that follow it
 *
 * A size that is too large leaves the last message of a connection incomplete. Any other message takes the first bytes
 * of the next one.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "checks.h"

#include "conversation/apis.h"
#include "conversation/heuristics.h"
#include "summary/mistakes.h"
#include "types/omissions.h"
#include "violations.h"

/* In a response with header v0. */
#define HEADER_END     (KAFKA_SIZE_LENGTH + KAFKA_RESPONSE_FIXED)
#define ERROR_CODE_END (HEADER_END + sizeof(int16_t))

static const char *
kind_of(const kafka_dissection *m)
{
    return m->is_request ? "request" : "response";
}

/* ------------------------------------------------------------------------------------------------- the last message */

static void
report_excess_size(kafka_dissection *m)
{
    const kafka_message_summary *message = &m->builder.summary;
    uint32_t excess = kafka_wire_length(m->reader.tvb, m->reader.offset, m->reader.end);

    KAFKA_VIOLATION(m, KAFKA_RULE_SIZE, NULL, 0, "the size of a complete %s %s is %d instead of %u%s",
                    message->api->name, kind_of(m), message->size, (uint32_t)message->size - excess,
                    excess == KAFKA_SIZE_LENGTH ? ": it counts its own 4 bytes" : "");
}

/* A message lacks exactly 4 bytes. May it be a valid one that a close or the end of the capture has cut off? */
static bool
may_be_cut_off(const kafka_dissection *m)
{
    const kafka_message_summary *message = &m->builder.summary;
    const kafka_message *body = m->is_request ? message->api->request : message->api->response;
    const kafka_reader *r = &m->reader;
    int16_t version = m->exchange->api_version;
    bool is_known = kafka_has_version(body, version);
    bool is_refusal = body->fallback >= 0 && r->captured >= ERROR_CODE_END && pntoh16(r->data + HEADER_END) != 0;

    /* Here the schema proves little. But a broker sends so few bytes at once, so that a close cannot cut them off. */
    if ((!is_known || is_refusal) && !m->is_request && r->captured <= ERROR_CODE_END)
        return message->incomplete != KAFKA_INCOMPLETE_CLOSED;
    if (is_refusal && kafka_can_be_completed(message, r, body, body->fallback)) /* KIP-511 */
        return true;
    if (!is_known)
        return !is_refusal;
    return r->failure == KAFKA_FINE &&
           (kafka_wire_offset(r->tvb, r->captured) > r->captured || kafka_can_be_completed(message, r, body, version));
}

static void
check_last_message(kafka_dissection *m)
{
    const kafka_message_summary *message = &m->builder.summary;
    const kafka_reader *r = &m->reader;

    if (m->has_excess_size)
        report_excess_size(m);
    else if (message->api && kafka_wire_offset(r->tvb, r->captured) == (uint32_t)message->size && !may_be_cut_off(m))
        KAFKA_VIOLATION(m, KAFKA_RULE_SIZE, NULL, 0,
                        "the size of the %s %s is %d where %d bytes follow: it counts its own 4 bytes%s",
                        message->api->name, kind_of(m), message->size, message->size - KAFKA_SIZE_LENGTH,
                        r->captured < ERROR_CODE_END ? ", and the body is missing" : "");
}

/* ------------------------------------------------------------------------------------ a message that others follow */

static bool
ends_with_size(const kafka_reader *r)
{
    int32_t size = (int32_t)pntoh32(r->data + r->captured - KAFKA_SIZE_LENGTH);

    return size >= KAFKA_RESPONSE_FIXED && !kafka_impossible_size(size);
}

/* Is what was read as the size really the field after it: an API key and version, or an awaited correlation ID? */
static bool
begins_after_size(kafka_dissection *m, bool has_request)
{
    const kafka_message_summary *message = &m->builder.summary;
    uint32_t field = (uint32_t)message->size;

    if (!m->is_request)
        return !has_request && kafka_waiting(m->conversation, message->size, NULL, NULL);

    const kafka_api *api = kafka_api_of((int16_t)(field >> 16));
    return field != 0 && api && kafka_has_version(api->request, (int16_t)field) &&
           (!has_request || message->incomplete || kafka_is_misfit(&m->reader));
}

bool
kafka_check_previous_size(kafka_dissection *m, bool has_request)
{
    uint32_t frame = m->conversation->overrun_frames[m->is_request];

    m->conversation->overrun_frames[m->is_request] = 0;
    if (!begins_after_size(m, has_request))
        return false;
    KAFKA_VIOLATION(m, KAFKA_RULE_SIZE, NULL, 0,
                    "the size of the %s in frame %u is too large: it counts its own 4 bytes, so the next %s is misread",
                    kind_of(m), frame, kind_of(m));
    m->conversation->is_out_of_step = true;
    return true;
}

/* ------------------------------------------------------------------------------------------------------------------ */

void
kafka_check_size(kafka_dissection *m)
{
    const kafka_message_summary *message = &m->builder.summary;

    if (message->incomplete == KAFKA_INCOMPLETE_CLOSED || message->incomplete == KAFKA_INCOMPLETE_CAPTURE_END)
        check_last_message(m);
    else if (!message->incomplete && ends_with_size(&m->reader))
        m->conversation->overrun_frames[m->is_request] = message->last_segment.frame;
}
