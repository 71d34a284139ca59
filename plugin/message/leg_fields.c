/* leg_fields.c
 * The fields that tie the two legs of an exchange together
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "leg_fields.h"

#include "legs/forwarding.h"
#include "request_response.h"
#include "wireshark/builtin.h"
#include "wireshark/referenced.h"
#include "wireshark/registrar.h"

static int hf_second_leg = -1;
static int hf_first_leg_frame = -1;
static int hf_second_leg_frame = -1;
static int hf_gateway_time = -1;

static hf_register_info fields[] = {
    { &hf_second_leg,
      { "Second leg", "kafka.second_leg", FT_BOOLEAN, BASE_NONE, NULL, 0,
        "The connection repeats another one of the capture, after NAT or a proxy", HFILL } },
    { &hf_first_leg_frame,
      { "First leg in frame", "kafka.first_leg_frame", FT_FRAMENUM, BASE_NONE, NULL, 0,
        "This frame has the same message on the client's side of NAT or a gateway", HFILL } },
    { &hf_second_leg_frame,
      { "Second leg in frame", "kafka.second_leg_frame", FT_FRAMENUM, BASE_NONE, NULL, 0,
        "This frame has the same message on the broker's side of NAT or a gateway", HFILL } },
    { &hf_gateway_time,
      { "Time at the gateway", "kafka.time.gateway", FT_RELATIVE_TIME, BASE_NONE, NULL, 0,
        "How much of kafka.time a gateway or proxy has held the request and the response", HFILL } },
};

bool
kafka_leg_fields_are_referenced(const proto_tree *tree)
{
    for (unsigned i = 0; i < array_length(fields); i++)
        if (kafka_is_referenced(tree, *fields[i].p_id))
            return true;
    return false;
}

static void
show_link(tvbuff_t *tvb, proto_tree *tree, int hf, const kafka_twin *twin, bool is_request)
{
    kafka_show_frame_link(tree, tvb, hf, is_request ? twin->request_frame : twin->response_frame);
}

void
kafka_show_legs(tvbuff_t *tvb, proto_tree *tree, const kafka_message_summary *message)
{
    const kafka_exchange *exchange = message->exchange;

    if (message->is_second_leg)
        proto_item_set_generated(proto_tree_add_boolean(tree, hf_second_leg, tvb, 0, 0, true));
    if (!exchange || !exchange->twins)
        return;

    const kafka_twins *earlier = kafka_if_paired(kafka_earlier_twins(exchange), message->is_first_pass);
    const kafka_twins *later = kafka_if_paired(kafka_later_twins(exchange), message->is_first_pass);
    if (earlier && message->is_second_leg)
        show_link(tvb, tree, hf_first_leg_frame, &earlier->first, message->is_request);
    if (!later)
        return;
    show_link(tvb, tree, hf_second_leg_frame, &later->second, message->is_request);
    if (message->is_request || !kafka_is_referenced(tree, hf_gateway_time))
        return;

    int64_t added = kafka_gateway_time(message);
    if (added != KAFKA_ABSENT) {
        nstime_t duration = kafka_nstime(added);
        proto_item_set_generated(proto_tree_add_time(tree, hf_gateway_time, tvb, 0, 0, &duration));
    }
}

void
kafka_register_leg_fields(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
}
