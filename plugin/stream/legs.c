/* legs.c
 * Connections that a capture has twice: before and after NAT or a proxy
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "legs.h"

#include <epan/exceptions.h>

#include "conversation/apis.h"
#include "conversation/server.h"
#include "records/headers.h"
#include "records/record_batch.h"
#include "types/walk.h"

#define RECENT_BITS   12
#define WAYS          4   /* requests that share a slot of the table */
#define KEY_LENGTH    12  /* size, API key, version and correlation ID */
#define HASHED_LENGTH 256 /* of a request without records */
#define MAX_DELAY_MS  1000
#define MIN_NESTED    2

typedef struct {
    uint64_t hash;
    const kafka_direction *direction; /* NULL: none */
    unsigned number;                  /* of the request in its connection */
    uint32_t sequence;
    double time_ms;
} request;

typedef struct kafka_leg {
    request twin; /* of the last request that had one, until the response arrives */
    uint32_t correlation_id;
    unsigned twins;
    unsigned nested;
    bool is_proven;  /* by a request */
    bool is_refuted; /* as a proxy: the first leg was once answered first */
} kafka_leg;

static request *recent; /* by hash; a new request displaces the oldest one of its slot */

/* The offset of the first records in a request; 0 if there are none. */
static uint32_t
find_records(tvbuff_t *tvb, packet_info *pinfo, const kafka_message *body, int16_t version, kafka_walk *walk)
{
    kafka_reader r;

    kafka_reader_init(&r, tvb, pinfo);
    r.quiet = true;
    r.offset = KAFKA_SIZE_LENGTH;
    r.walk = walk;
    TRY
    {
        kafka_read_message(&r, NULL, &kafka_request_header, kafka_header_of(body, version));
        kafka_read_message(&r, NULL, body, version);
    }
    CATCH_BOUNDS_ERRORS
    {
        walk->records_offset = 0;
    }
    ENDTRY;
    return walk->records_offset;
}

/* A request with records is hashed up to the CRC of its first batch, which is there even if records are omitted. */
static uint64_t
hash_request(tvbuff_t *tvb, packet_info *pinfo, const uint8_t **batch)
{
    uint32_t captured = tvb_captured_length(tvb);
    const uint8_t *bytes = tvb_get_ptr(tvb, 0, (int)captured);
    const kafka_api *api = kafka_api_of((int16_t)pntoh16(bytes + KAFKA_SIZE_LENGTH));
    int16_t version = (int16_t)pntoh16(bytes + KAFKA_SIZE_LENGTH + 2);
    uint32_t length = MIN(captured, HASHED_LENGTH);
    uint64_t hash = 0;

    *batch = NULL;
    if (api && api->request->has_records && kafka_has_version(api->request, version)) {
        uint32_t records = find_records(tvb, pinfo, api->request, version, &(kafka_walk){ .depth = 0 });
        if (records > 0 && records + KAFKA_BATCH_CODEC_OFFSET <= captured) {
            length = records + KAFKA_BATCH_CODEC_OFFSET;
            if (records + kafka_batch_header_length((int8_t)bytes[records + KAFKA_MAGIC_OFFSET]) <= captured)
                *batch = bytes + records;
        }
    }
    for (uint32_t at = 0; at < length; at += sizeof hash) {
        hash = (hash ^ pntoh64(bytes + MIN(at, length - sizeof hash))) * UINT64_C(0x9e3779b97f4a7c15);
        hash ^= hash >> 32;
    }
    return hash;
}

static bool
is_unanswered(const request *earlier)
{
    return earlier->direction->conversation->answered < earlier->number;
}

static bool
is_twin(const request *earlier, const request *later)
{
    const kafka_direction *a = earlier->direction, *b = later->direction;

    if (!a || earlier->hash != later->hash || ABS(later->time_ms - earlier->time_ms) > MAX_DELAY_MS)
        return false;
    return !a->is_closed && !a->peer->is_closed && is_unanswered(earlier) &&
           !(addresses_equal(&a->source, &b->source) && addresses_equal(&a->peer->source, &b->peer->source) &&
             a->peer->source_port == b->peer->source_port);
}

/* An application that writes to two clusters sends equal batches too, but from one address and without a producer ID.
 */
static bool
is_proof(const request *twin, const request *later, const uint8_t *batch)
{
    if (twin->sequence == later->sequence && twin->direction->source_port == later->direction->source_port)
        return true;
    return batch &&
           (!addresses_equal(&twin->direction->source, &later->direction->source) ||
            (batch[KAFKA_MAGIC_OFFSET] == KAFKA_BATCH_FORMAT && (int8_t)batch[KAFKA_BATCH_PRODUCER_OFFSET] >= 0));
}

static void
compare_request(kafka_direction *direction, tvbuff_t *tvb, packet_info *pinfo, uint64_t position)
{
    const uint8_t *batch;
    request later = { hash_request(tvb, pinfo, &batch), direction, direction->conversation->requests + 1,
                      direction->inner && direction->tcp ? direction->tcp->base_seq : (uint32_t)position,
                      nstime_to_msec(&pinfo->abs_ts) };

    if (!recent)
        recent = g_new0(request, WAYS << RECENT_BITS);

    request *slot = &recent[WAYS * (later.hash >> (64 - RECENT_BITS))], *twin = slot;
    while (twin < slot + WAYS && !is_twin(twin, &later))
        twin++;
    if (twin < slot + WAYS) {
        if (!direction->leg)
            direction->leg = direction->peer->leg = wmem_new0(wmem_file_scope(), kafka_leg);
        direction->leg->twin = *twin;
        direction->leg->correlation_id = tvb_get_ntohl(tvb, KEY_LENGTH - sizeof(uint32_t));
        direction->leg->twins++;
        if (is_proof(twin, &later, batch))
            direction->leg->is_proven = true;
    }
    memmove(slot + 1, slot, (WAYS - 1) * sizeof *slot);
    *slot = later;
}

static void
compare_response(kafka_leg *leg, tvbuff_t *tvb)
{
    if (!leg || !leg->twin.direction || tvb_get_ntohl(tvb, KAFKA_SIZE_LENGTH) != leg->correlation_id)
        return;
    leg->nested = is_unanswered(&leg->twin) ? leg->nested + 1 : 0;
    leg->is_refuted = leg->is_refuted || leg->nested == 0;
    leg->twin.direction = NULL;
}

void
kafka_compare_legs(kafka_direction *direction, tvbuff_t *tvb, packet_info *pinfo, uint64_t position)
{
    if (tvb_captured_length(tvb) < KEY_LENGTH)
        return;
    if (kafka_goes_to_server(direction->conversation, tvb, pinfo, 0))
        compare_request(direction, tvb, pinfo, position);
    else
        compare_response(direction->leg, tvb);
}

bool
kafka_is_second_leg(const kafka_direction *direction)
{
    const kafka_leg *leg = direction->leg;

    return leg && (leg->is_proven || (leg->nested >= MIN_NESTED && !leg->is_refuted)) &&
           leg->twins > direction->conversation->requests / 2;
}

void
kafka_forget_legs(void)
{
    g_clear_pointer(&recent, g_free);
}
