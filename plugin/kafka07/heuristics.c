/* heuristics.c
 * Whether bytes decode as a message of Kafka 0.7
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "heuristics.h"

#include "message_set.h"
#include "messages.h"
#include "types/reader.h"
#include "types/text.h"
#include "wireshark/compat.h"

/* What was found; the context of the role callback. */
typedef struct {
    unsigned topics;
    unsigned messages;                  /* complete ones */
} findings;

static void
handle_request_role(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    findings *found = (findings *)r->context;

    if (role != KAFKA_TOPIC_NAME)
        return;
    found->topics++;
    if (value->length < 1 || !kafka_is_topic(tvb_get_ptr(r->tvb, (int)value->offset, value->length), value->length))
        kafka_fail(r, KAFKA_BAD_STRING_LENGTH);
}

static void
handle_response_role(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    findings *found = (findings *)r->context;

    if (role == KAFKA_LEGACY_MESSAGES) {
        unsigned whole = 0;
        if (!kafka_legacy_are_messages(tvb_get_ptr(r->tvb, (int)value->offset, value->length), (uint32_t)value->length,
                                       &whole) ||
            (whole == 0 && value->length > 0))
            kafka_fail(r, KAFKA_BAD_BATCH_LENGTH);
        found->messages += whole;
    } else if (role == KAFKA_LEGACY_SETS) {
        kafka_reader sets = *r;
        sets.offset = value->offset;
        sets.end = value->offset + (uint32_t)value->length;
        while (left(&sets) > 0 && sets.failure == KAFKA_FINE) {
            kafka_reader set = sets;
            if (kafka_legacy_limit(&sets, &set)) {
                kafka_read_fields(&set, NULL, &kafka_legacy_message_set);
                sets.offset = set.end;
                sets.failure = set.failure;
            } else
                sets.failure = KAFKA_TRUNCATED;
        }
        if (sets.failure != KAFKA_FINE || value->length == 0)
            kafka_fail(r, KAFKA_TRUNCATED);
    }
}

/* Do the bytes after the header decode as `body`, to the last byte? */
static bool
fits(tvbuff_t *tvb, packet_info *pinfo, const kafka_message *body, kafka_role_callback on_role, findings *found)
{
    kafka_reader r;

    kafka_reader_init(&r, tvb, pinfo);
    r.quiet = true;
    kafka_tell_roles(&r, on_role, found);
    r.offset = KAFKA_LEGACY_HEADER;
    kafka_read_fields(&r, NULL, body);
    return r.failure == KAFKA_FINE && r.offset == r.end;
}

static bool
is_whole(tvbuff_t *tvb)
{
    uint32_t length = tvb_reported_length(tvb);

    return length >= KAFKA_LEGACY_HEADER && tvb_captured_length(tvb) == length &&
           tvb_get_ntohl(tvb, 0) == length - KAFKA_LEGACY_LENGTH;
}

bool
kafka_legacy_request_fits(tvbuff_t *tvb, packet_info *pinfo)
{
    findings found = { 0 };

    if (!is_whole(tvb))
        return false;

    uint16_t type = tvb_get_ntohs(tvb, KAFKA_LEGACY_TYPE_OFFSET);
    return type < kafka_legacy_api_count &&
           fits(tvb, pinfo, kafka_legacy_apis[type].request, handle_request_role, &found) && found.topics > 0;
}

bool
kafka_legacy_cut_request_fits(tvbuff_t *tvb)
{
    enum { PRODUCE = 0, MULTIPRODUCE = 3, PARTITION_AND_LENGTH = 8 };
    uint32_t captured = tvb_captured_length(tvb), length = tvb_reported_length(tvb);

    if (captured == length || captured < KAFKA_LEGACY_HEADER + 4)
        return false;

    uint16_t type = tvb_get_ntohs(tvb, KAFKA_LEGACY_TYPE_OFFSET);
    uint32_t topic = KAFKA_LEGACY_HEADER + (type == MULTIPRODUCE ? 4 : 2);
    uint16_t topic_length = tvb_get_ntohs(tvb, (int)topic - 2);
    uint32_t messages = topic + topic_length + PARTITION_AND_LENGTH;

    if ((type != PRODUCE && type != MULTIPRODUCE) || topic_length == 0 || messages > captured ||
        !kafka_is_topic(tvb_get_ptr(tvb, (int)topic, topic_length), topic_length))
        return false;

    uint32_t size = tvb_get_ntohl(tvb, (int)messages - 4);
    bool has_one_set = type == PRODUCE || tvb_get_ntohs(tvb, KAFKA_LEGACY_HEADER) == 1;
    return has_one_set ? size == length - messages : size > 0 && size < length - messages;
}

bool
kafka_legacy_response_header_at(tvbuff_t *tvb, uint32_t offset)
{
    return tvb_captured_length(tvb) - offset >= KAFKA_LEGACY_HEADER &&
           try_val_to_str_ext((uint32_t)tvb_get_ntohis(tvb, (int)offset + KAFKA_LEGACY_LENGTH),
                              &kafka_legacy_error_values) != NULL;
}

/* The API whose response this is, if there is exactly one. */
static const kafka_api *
only_api(tvbuff_t *tvb, packet_info *pinfo, findings *found)
{
    const kafka_api *only = NULL;

    if (!is_whole(tvb) || !kafka_legacy_response_header_at(tvb, 0))
        return NULL;
    for (unsigned i = 0; i < kafka_legacy_api_count; i++) {
        const kafka_api *api = &kafka_legacy_apis[i];
        findings here = { 0 };

        if (!api->response || !fits(tvb, pinfo, api->response, handle_response_role, &here))
            continue;
        if (only)
            return NULL;
        only = api;
        *found = here;
    }
    return only;
}

const kafka_api *
kafka_legacy_api_of_response(tvbuff_t *tvb, packet_info *pinfo)
{
    findings found = { 0 };

    return only_api(tvb, pinfo, &found);
}

bool
kafka_legacy_message_at(tvbuff_t *tvb, packet_info *pinfo, uint32_t offset)
{
    uint32_t left_over = tvb_captured_length(tvb) - offset;

    if (left_over < KAFKA_LEGACY_HEADER || tvb_get_ntohl(tvb, (int)offset) > left_over - KAFKA_LEGACY_LENGTH)
        return false;

    /* A cheap test first: request types and error codes are in this range. */
    int16_t number = tvb_get_ntohis(tvb, (int)offset + KAFKA_LEGACY_TYPE_OFFSET);
    if (number < -1 || number > (int16_t)kafka_legacy_api_count)
        return false;

    tvbuff_t *message = tvb_new_subset_length(tvb, (int)offset,
                                              (int)(KAFKA_LEGACY_LENGTH + tvb_get_ntohl(tvb, (int)offset)));
    return kafka_legacy_request_fits(message, pinfo) || kafka_legacy_response_fits(message, pinfo);
}

bool
kafka_legacy_response_fits(tvbuff_t *tvb, packet_info *pinfo)
{
    findings found = { 0 };

    return only_api(tvb, pinfo, &found) && found.messages > 0;
}
