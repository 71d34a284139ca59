/* other_protocols.c
 * Other protocols on the ports of Kafka
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "other_protocols.h"

#include "conversation/apis.h"
#include "conversation/heuristics.h"
#include "conversation/sequence.h"
#include "wireshark/compat.h"
#include "wireshark/tvb_search.h"

/* In the first line of the text protocols that are recognized without a SYN. */
static const char *const protocols[] = { "HTTP/", "SSH-" };

static bool
is_text(tvbuff_t *tvb)
{
    for (int i = 0; i < KAFKA_SIZE_LENGTH; i++) {
        uint8_t c = tvb_get_uint8(tvb, i);
        if (!g_ascii_isprint(c) && !g_ascii_isspace(c))
            return false;
    }
    return true;
}

/* Without a SYN, a segment may begin with text of a Kafka message: this wants a whole line that names its protocol. */
static bool
has_known_beginning(tvbuff_t *tvb)
{
    int captured = (int)tvb_captured_length(tvb), end = kafka_find_byte(tvb, captured, '\r');

    if (end < 0 || end + 1 >= captured || tvb_get_uint8(tvb, end + 1) != '\n')
        return false;
    for (unsigned i = 0; i < array_length(protocols); i++) {
        int length = (int)strlen(protocols[i]), last = end - length - (int)strlen("1.1");
        if (tvb_strneql(tvb, 0, protocols[i], (size_t)length) == 0 ||
            (last >= 0 && tvb_strneql(tvb, last, protocols[i], (size_t)length) == 0))
            return true;
    }
    return false;
}

/* If only the other side's SYN is captured, the first segment that is seen need not be the first that was sent. */
static bool
is_at_start(const kafka_direction *direction, uint32_t sequence)
{
    return (direction->has_sent_syn || !direction->connection->begins_with_syn) &&
           kafka_follows_syn(direction, sequence);
}

bool
kafka_is_text_protocol(kafka_direction *direction, tvbuff_t *tvb, packet_info *pinfo, uint32_t sequence)
{
    if (!PINFO_FD_VISITED(pinfo) && direction->content == KAFKA_CONTENT_UNKNOWN &&
        tvb_captured_length(tvb) >= KAFKA_SIZE_LENGTH && is_text(tvb) && kafka_impossible_size(tvb_get_ntohil(tvb, 0)) &&
        (has_known_beginning(tvb) || is_at_start(direction, sequence)))
        direction->content = KAFKA_CONTENT_TEXT;
    return direction->content == KAFKA_CONTENT_TEXT;
}
