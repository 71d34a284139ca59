/* recognition.c
 * Recognizes what a Kafka client sends, and takes over its connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "recognition.h"

#include "conversation/apis.h"
#include "conversation/heuristics.h"
#include "conversation/sequence.h"
#include "observer/broker_ports.h"
#include "opening/preamble.h"
#include "sasl/sasl.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"

#define MIN_LENGTH (KAFKA_SIZE_LENGTH + KAFKA_REQUEST_FIXED)

/* Are these requests, up to the end of the segment, the first of them beyond doubt? */
static bool
are_requests(tvbuff_t *tvb, packet_info *pinfo)
{
    uint32_t length = tvb_captured_length(tvb);

    if (!kafka_surely_request(tvb, pinfo, false))
        return kafka_surely_begins_request(tvb, pinfo);

    uint32_t offset = KAFKA_SIZE_LENGTH + tvb_get_ntohl(tvb, 0);
    while (offset < length && length - offset >= KAFKA_SIZE_LENGTH + KAFKA_REQUEST_FIXED) {
        kafka_fit fit = kafka_fit_request(tvb, pinfo, offset);
        if (fit != KAFKA_FITS)
            return fit == KAFKA_FITS_SO_FAR;
        offset += KAFKA_SIZE_LENGTH + tvb_get_ntohl(tvb, (int)offset);
    }
    return true;
}

static bool
has_client_id(tvbuff_t *tvb)
{
    return tvb_bytes_exist(tvb, MIN_LENGTH, 2) && tvb_get_ntohis(tvb, MIN_LENGTH) > 0;
}

static bool
is_kerberos_token(const uint8_t *bytes, uint32_t captured)
{
    return captured >= MIN_LENGTH && kafka_is_gssapi_token(bytes + KAFKA_SIZE_LENGTH, pntoh32(bytes));
}

/* Other protocols also begin with a size and a Kerberos token, so the port or the ticket's service must be Kafka's. */
static bool
is_kerberos_login(tvbuff_t *tvb, const packet_info *pinfo)
{
    static const char service[] = "\x1b\x05kafka"; /* the type and length of a GeneralString, and its text */
    uint32_t captured = tvb_captured_length(tvb);

    if (!is_kerberos_token(tvb_get_ptr(tvb, 0, MIN_LENGTH), captured))
        return false;

    const uint8_t *bytes = tvb_get_ptr(tvb, 0, (int)captured);
    for (uint32_t at = 0; at + strlen(service) <= captured; at++)
        if (memcmp(bytes + at, service, strlen(service)) == 0)
            return true;
    return kafka_may_be_broker(pinfo->destport);
}

bool
kafka_may_be_from_kafka_client(const uint8_t *bytes, uint32_t captured)
{
    if (captured < MIN_LENGTH)
        return false;
    return kafka_api_of((int16_t)pntoh16(bytes + KAFKA_SIZE_LENGTH)) || is_kerberos_token(bytes, captured);
}

bool
kafka_is_from_kafka_client(tvbuff_t *tvb, packet_info *pinfo, bool needs_client_id)
{
    uint32_t captured = tvb_captured_length(tvb);

    if (captured < MIN_LENGTH || !kafka_may_be_from_kafka_client(tvb_get_ptr(tvb, 0, MIN_LENGTH), captured))
        return false;
    if (is_kerberos_login(tvb, pinfo))
        return true;
    return (!needs_client_id || has_client_id(tvb)) && are_requests(tvb, pinfo);
}

bool
kafka_is_request_in_tls(tvbuff_t *tvb, packet_info *pinfo)
{
    uint32_t captured = tvb_captured_length(tvb);
    uint32_t preamble = captured > 0 ? kafka_inner_preamble_length(tvb_get_ptr(tvb, 0, (int)captured), captured) : 0;

    if (preamble >= captured)
        return false;
    return kafka_is_from_kafka_client(preamble > 0 ? tvb_new_subset_remaining(tvb, (int)preamble) : tvb, pinfo, false);
}

bool
kafka_has_heuristic_in_tls(void)
{
    return find_heur_dissector_by_unique_short_name("kafka_tls")->enabled;
}

void
kafka_adopt_connection(kafka_direction *direction, packet_info *pinfo, uint32_t sequence)
{
    const kafka_opening *opening = direction->connection->opening;
    bool has_lost_start = kafka_has_preamble(opening) && opening->has_gap && !opening->is_in_preamble;

    if (sequence != kafka_first_sequence(direction) && !has_lost_start)
        direction->has_syn = direction->peer->has_syn = false;                    /* earlier bytes have passed unseen */
    if (direction->peer->content == KAFKA_CONTENT_TLS && !direction->peer->inner) /* That was the value of a record. */
        direction->peer->content = KAFKA_CONTENT_KAFKA;
    direction->content = KAFKA_CONTENT_KAFKA;
    direction->connection->opening->is_left = false;
    kafka_set_tcp_dissector(pinfo, pinfo->num, kafka_handle());
}
