/* evidence.c
 * What shows that the beginning of a request is Kafka's
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "evidence.h"

#include <wsutil/pint.h>

#include "apis.h"
#include "wireshark/compat.h"

#define ENOUGH_POINTS  3 /* such as a client ID, a topic and a partition */
#define BATCH_POINTS   2 /* for its length and its magic byte */
#define ACKS_ALL       (-1)
#define MAX_PARTITION  100000
#define MAX_TIMEOUT_MS 3600000

/* All formats of records have these fields at the same offsets. */
enum {
    BATCH_LENGTH_AT = 8,
    BATCH_CONTENT_AT = 12,
    MAGIC_AT = 16,
    MAX_MAGIC = 2,
    MIN_BATCH_LENGTH = 14
};

bool
kafka_is_name(const uint8_t *text, int32_t length)
{
    for (int32_t i = 0; i < length; i++) {
        if (g_ascii_iscntrl(text[i]))
            return false;
    }
    return g_utf8_validate((const char *)text, length, NULL);
}

static bool
begins_with_batch(const kafka_reader *r, const kafka_value *records)
{
    if (records->offset + MAGIC_AT >= r->captured)
        return false;

    const uint8_t *batch = r->data + records->offset;
    int64_t length = pntoh32(batch + BATCH_LENGTH_AT);
    return length >= MIN_BATCH_LENGTH && BATCH_CONTENT_AT + length <= records->number && batch[MAGIC_AT] <= MAX_MAGIC;
}

void
kafka_add_to_evidence(kafka_evidence *evidence, const kafka_reader *r, kafka_role role, const kafka_value *value)
{
    switch (role) {
    case KAFKA_CLIENT_ID:
    case KAFKA_TOPIC_NAME:
    case KAFKA_GROUP_ID:
    case KAFKA_MEMBER_ID:
    case KAFKA_TRANSACTIONAL_ID:
    case KAFKA_PROTOCOL_TYPE:
    case KAFKA_COORDINATOR_KEY:
    case KAFKA_CONFIG_RESOURCE_NAME:
    case KAFKA_ACL_RESOURCE_NAME:
        evidence->points += value->length > 0 && value->offset + (uint32_t)value->length <= r->captured &&
                            kafka_is_name(r->data + value->offset, value->length);
        break;
    case KAFKA_ACKS:
        evidence->acks = value->number;
        evidence->points += value->number == ACKS_ALL;
        break;
    case KAFKA_TIMEOUT: /* a 1 alone is too common */
        evidence->points += evidence->acks == 1 && value->number > 0 && value->number <= MAX_TIMEOUT_MS;
        break;
    case KAFKA_PARTITION: /* even 0 shows something, because two arrays that are not empty lead to it */
        evidence->points += value->number >= 0 && value->number <= MAX_PARTITION &&
                            !(evidence->has_partition && value->number == evidence->partition);
        evidence->has_partition = true;
        evidence->partition = value->number;
        break;
    case KAFKA_RECORDS:
        evidence->points += begins_with_batch(r, value) ? BATCH_POINTS : 0;
        break;
    default:
        break;
    }
}

/* In a frame of HTTP/2, the correlation ID would begin with the last byte of an odd stream ID. */
static bool
has_usual_header(tvbuff_t *tvb)
{
    return tvb_get_ntohis(tvb, KAFKA_SIZE_LENGTH + 2) > 0 && tvb_get_uint8(tvb, KAFKA_SIZE_LENGTH + 4) == 0;
}

/* A snapshot length cuts every request, so waiting for a whole one would not help. */
bool
kafka_is_enough_evidence(const kafka_evidence *evidence, tvbuff_t *tvb)
{
    bool is_cut = tvb_captured_length(tvb) < tvb_reported_length(tvb);
    bool fills_segment = KAFKA_SIZE_LENGTH + tvb_get_ntohl(tvb, 0) == tvb_reported_length(tvb);

    return evidence->points + is_cut + (fills_segment || (is_cut && has_usual_header(tvb))) >= ENOUGH_POINTS;
}
