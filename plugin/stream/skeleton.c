/* skeleton.c
 * The bytes of a message that spans segments, with or without its records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "skeleton.h"

#include "conversation/apis.h"
#include "conversation/heuristics.h"
#include "records/common.h"
#include "records/headers.h"

#define TRIAL_STEP     512  /* bytes that are added before the next trial */
#define UNKNOWN_PREFIX 1024 /* bytes that are kept of a large message without a schema */

/* Bookmarks cover arrays of structs only. A message whose other fields make trials quadratic is kept verbatim. */
#define FREE_TRIAL_COST     65536
#define TRIAL_COST_PER_BYTE 256

void
kafka_skeleton_init(kafka_skeleton *skeleton, uint32_t size)
{
    *skeleton = (kafka_skeleton){ .bytes = g_byte_array_new(), .size = size };
}

void
kafka_skeleton_free(kafka_skeleton *skeleton)
{
    g_byte_array_free(skeleton->bytes, true);
    if (skeleton->omissions)
        g_array_free(skeleton->omissions, true);
}

static uint32_t
keep(kafka_skeleton *s, const uint8_t *data, uint32_t length)
{
    g_byte_array_append(s->bytes, data, length);
    s->received += length;
    return length;
}

/* Takes back the kept bytes from `offset` on, and returns their number. */
static uint32_t
rewind_to(kafka_skeleton *s, uint32_t offset)
{
    uint32_t surplus = s->bytes->len - offset;

    g_byte_array_set_size(s->bytes, offset);
    s->received -= surplus;
    return surplus;
}

static uint32_t
omit(kafka_skeleton *s, uint32_t length)
{
    unsigned count = s->omissions->len;

    if (count == 0 || g_array_index(s->omissions, kafka_omission, count - 1).offset != s->bytes->len)
        g_array_set_size(s->omissions, ++count);
    s->received += length;
    s->omitted += length;
    g_array_index(s->omissions, kafka_omission, count - 1) =
        (kafka_omission){ s->bytes->len, s->omitted, s->hides_batches };
    return length;
}

/* ---------------------------------------------------------------------------------------------------------- batches */

static void
enter_batch(kafka_skeleton *s, uint32_t header_end, uint32_t batch_end)
{
    s->state = KAFKA_SKELETON_BATCH;
    s->header_end = MIN(header_end, batch_end);
    s->batch_end = batch_end;
    s->keep_until = s->keeps_records ? batch_end : s->header_end;
}

static void
expect_batch(kafka_skeleton *s)
{
    s->hides_batches = false;
    s->batch_start = s->bytes->len;
    s->header_end = s->received + KAFKA_MAGIC_OFFSET + 1;
    s->state = s->received < s->field_end ? KAFKA_SKELETON_BATCH_START : KAFKA_SKELETON_FIELDS;
    if (s->received < s->field_end && s->header_end > s->field_end)
        enter_batch(s, s->field_end, s->field_end);
}

/* A batch that the broker has cut, or one with an invalid length, extends to the end of the field. */
static void
measure_batch(kafka_skeleton *s)
{
    const uint8_t *batch = s->bytes->data + s->batch_start;
    uint32_t start = s->received - (KAFKA_MAGIC_OFFSET + 1), room = s->field_end - start;
    uint32_t header = kafka_batch_header_length((int8_t)batch[KAFKA_MAGIC_OFFSET]);
    uint64_t length = (uint64_t)KAFKA_BATCH_OVERHEAD + pntoh32(batch + KAFKA_BATCH_LENGTH_OFFSET);

    enter_batch(s, start + header, start + (length < header || length > room ? room : (uint32_t)length));
}

static void
advance(kafka_skeleton *s)
{
    if (s->state == KAFKA_SKELETON_BATCH_START && s->received == s->header_end)
        measure_batch(s);
    if (s->state == KAFKA_SKELETON_BATCH && s->received == s->batch_end)
        expect_batch(s);
}

/* ----------------------------------------------------------------------------------------------------------- fields */

/* Looks for the next records field in the kept bytes. Returns true if it needs more of them. */
static bool
walk(kafka_skeleton *s, packet_info *pinfo)
{
    tvbuff_t *tvb = tvb_new_real_data(s->bytes->data, s->bytes->len, (int)(s->size - s->omitted));
    kafka_omissions outer =
        kafka_set_omissions((kafka_omissions){ tvb, (const kafka_omission *)s->omissions->data, s->omissions->len });
    kafka_reader r;
    bool needs_more = kafka_walk_to_records(&r, tvb, pinfo, &s->layout, &s->walk);

    s->trial_cost += r.offset - MIN(s->walk.jumped, r.offset);
    kafka_set_omissions(outer);
    tvb_free(tvb);
    return needs_more;
}

/* Returns the number of bytes that belong to fields other than records. */
static uint32_t
add_fields(kafka_skeleton *s, packet_info *pinfo, const uint8_t *data, uint32_t length)
{
    uint32_t previous = s->walk.records_offset, taken = keep(s, data, MIN(length, TRIAL_STEP));
    bool needs_more = walk(s, pinfo);

    if (s->trial_cost > FREE_TRIAL_COST + (uint64_t)TRIAL_COST_PER_BYTE * s->bytes->len ||
        (!needs_more && s->walk.records_offset == previous)) {
        s->state = KAFKA_SKELETON_VERBATIM;
    } else if (!needs_more) {
        taken -= rewind_to(s, s->walk.records_offset);
        s->field_end = s->received + s->walk.records_length;
        expect_batch(s);
    }
    return taken;
}

/* ------------------------------------------------------------------------------------------------------------------ */

static uint32_t
add_some(kafka_skeleton *s, packet_info *pinfo, const uint8_t *data, uint32_t length)
{
    switch (s->state) {
    case KAFKA_SKELETON_VERBATIM:
        return keep(s, data, length);
    case KAFKA_SKELETON_FIELDS:
        return add_fields(s, pinfo, data, length);
    case KAFKA_SKELETON_BATCH_START:
        return keep(s, data, MIN(length, s->header_end - s->received));
    case KAFKA_SKELETON_BATCH:
        if (s->received < s->keep_until)
            return keep(s, data, MIN(length, s->keep_until - s->received));
        return omit(s, MIN(length, s->batch_end - s->received));
    default:
        s->received += length;
        return length;
    }
}

void
kafka_skeleton_add(kafka_skeleton *skeleton, packet_info *pinfo, const uint8_t *data, uint32_t length)
{
    for (uint32_t done = 0; done < length; advance(skeleton))
        done += add_some(skeleton, pinfo, data + done, length - done);
}

void
kafka_skeleton_set_layout(kafka_skeleton *skeleton, packet_info *pinfo, kafka_layout layout, bool keeps_records)
{
    GByteArray *earlier = skeleton->bytes;

    skeleton->omissions = g_array_new(false, false, sizeof(kafka_omission));
    skeleton->layout = layout;
    skeleton->keeps_records = keeps_records;
    if (layout.body && !layout.body->has_records)
        return;
    if (!layout.body && (keeps_records || skeleton->size <= KAFKA_SIZE_LENGTH + KAFKA_MAX_GUESSED_SIZE))
        return;

    skeleton->bytes = g_byte_array_new();
    skeleton->received = 0;
    skeleton->state = KAFKA_SKELETON_FIELDS;
    if (!layout.body)
        enter_batch(skeleton, 0, skeleton->size);
    skeleton->keep_until = UNKNOWN_PREFIX;
    kafka_skeleton_add(skeleton, pinfo, earlier->data, earlier->len);
    g_byte_array_free(earlier, true);
}

bool
kafka_skeleton_skip(kafka_skeleton *skeleton, uint32_t length)
{
    bool is_loss = length > kafka_skeleton_unneeded(skeleton);
    uint32_t end = skeleton->received + length;

    while (skeleton->received < end &&
           (skeleton->state == KAFKA_SKELETON_BATCH_START || skeleton->state == KAFKA_SKELETON_BATCH)) {
        if (skeleton->received < skeleton->header_end) { /* only the field's length leads on */
            rewind_to(skeleton, skeleton->batch_start);
            enter_batch(skeleton, skeleton->received, skeleton->field_end);
            skeleton->hides_batches = true;
        }
        skeleton->keep_until = skeleton->received;
        omit(skeleton, MIN(end, skeleton->batch_end) - skeleton->received);
        advance(skeleton);
    }
    if (skeleton->received < end)
        skeleton->state = KAFKA_SKELETON_CUT;
    skeleton->received = end;
    return is_loss;
}

uint32_t
kafka_skeleton_unneeded(const kafka_skeleton *skeleton)
{
    if (skeleton->state == KAFKA_SKELETON_CUT)
        return skeleton->size - skeleton->received;
    if (skeleton->state == KAFKA_SKELETON_BATCH &&
        skeleton->received >= (skeleton->may_lack_records ? skeleton->header_end : skeleton->keep_until))
        return skeleton->batch_end - skeleton->received;
    return 0;
}
