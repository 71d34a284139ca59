/* links.c
 * What a message shows of its request or response: API, version, frame, time
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "links.h"

#include "conversation/assumed_response.h"
#include "conversation/api_versions.h"
#include "conversation/apis.h"
#include "messages.h"
#include "request_response.h"
#include "types/aliases.h"
#include "types/number_items.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/registrar.h"

static int hf_api_key = -1;             /* the request's, in its response */
static int hf_api_version = -1;
static int hf_request_key = -1;         /* the built-in dissector's names; hidden */
static int hf_request_version = -1;
static int hf_response_key = -1;
static int hf_response_version = -1;

static hf_register_info fields[] = {
    { &hf_api_key,
      { "request_api_key", "kafka.api_key", FT_INT16, BASE_DEC | BASE_EXT_STRING, &kafka_api_values, 0,
        "API key of the request", HFILL } },
    { &hf_api_version,
      { "request_api_version", "kafka.api_version", FT_INT16, BASE_DEC, NULL, 0,
        "API version of the request", HFILL } },
    { &hf_request_key,
      { "API Key", "kafka.request_key", FT_INT16, BASE_DEC | BASE_EXT_STRING, &kafka_api_values, 0,
        "API key, in requests only", HFILL } },
    { &hf_request_version,
      { "API Version", "kafka.request.version", FT_INT16, BASE_DEC, NULL, 0, "API version, in requests only",
        HFILL } },
    { &hf_response_key,
      { "API Key", "kafka.response_key", FT_INT16, BASE_DEC | BASE_EXT_STRING, &kafka_api_values, 0,
        "API key, in responses only", HFILL } },
    { &hf_response_version,
      { "API Version", "kafka.response.version", FT_INT16, BASE_DEC, NULL, 0, "API version, in responses only",
        HFILL } },
};

/* API key and version under the built-in dissector's filter names that are for requests or responses alone. */
static void
show_aliases(kafka_dissection *m, int hf_key, int hf_version, uint32_t offset, uint32_t length)
{
    kafka_alias(m->tree, hf_key, m->reader.tvb,
                &(kafka_value){ offset, (int32_t)length, kafka_sent_key(m->exchange), NULL, hf_key });
    kafka_alias(m->tree, hf_version, m->reader.tvb,
                &(kafka_value){ offset + length, (int32_t)length, m->exchange->api_version, NULL, hf_version });
}

static void
show_generated(kafka_dissection *m, int hf, int16_t value)
{
    if (kafka_is_referenced(m->tree, hf))
        proto_item_set_generated(kafka_add_int(m->tree, hf, m->reader.tvb, 0, 0, value));
}

/* Says how the API and version of a response without a request were found. */
static const char *
origin_of_api(const kafka_exchange *exchange)
{
    if (kafka_assume_response(&(int16_t){ 0 }, &(int16_t){ 0 }))
        return "taken from kafka.assume_response";
    if (exchange->is_probable)
        return "inferred from the connection's other requests, but the bytes also fit another API";
    if (exchange->is_inferred)
        return "inferred from the connection's other requests";
    return "determined from the response";
}

void
kafka_show_links(kafka_dissection *m)
{
    kafka_reader *r = &m->reader;
    kafka_exchange *exchange = m->exchange;

    if (!exchange || (!m->tree && exchange->request_frame != 0))
        return;
    if (m->is_request) {
        show_aliases(m, hf_request_key, hf_request_version, KAFKA_SIZE_LENGTH, sizeof exchange->api_key);
        kafka_show_frame_link(m->tree, m->reader.tvb, hf_kafka_response_frame, exchange->response_frame);
        if (exchange->first_of_api)
            kafka_show_broker_versions(m->tree, r->tvb, exchange->broker_versions, exchange->api_key);
        return;
    }
    show_generated(m, hf_api_key, kafka_sent_key(exchange));
    show_generated(m, hf_api_version, exchange->api_version);
    show_aliases(m, hf_response_key, hf_response_version, 0, 0);
    if (exchange->request_frame != 0) {
        kafka_show_frame_link(m->tree, m->reader.tvb, hf_kafka_request_frame, exchange->request_frame);
        kafka_show_time(m->tree, m->reader.tvb, m->reader.pinfo, m->exchange);
        kafka_show_time_parts(m->tree, r->tvb, &m->builder.summary);
    } else {
        kafka_add_expert_info(m->tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_NO_REQUEST,
                              "%s; API and version %s", kafka_missing_request(m->conversation),
                              origin_of_api(exchange));
    }
}

void
kafka_register_links(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
}
