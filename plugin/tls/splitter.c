/* splitter.c
 * Cuts the bytes of a direction into records, and finds the next record after a hole
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "splitter.h"

#include "wireshark/tls_record.h"

#define TLS12_MINOR 3 /* All encrypted records of TLS 1.2 and 1.3 have the version 3.3. */

/* Where records go. */
typedef struct {
    kafka_tls_sink sink;
    void *context;
    bool is_from_client;
} receiver;

void
kafka_clear_splitter(kafka_tls_splitter *splitter)
{
    g_clear_pointer(&splitter->rest, g_byte_array_unref);
    g_clear_pointer(&splitter->frames, g_array_unref);
}

/* Describes the record whose header is at `bytes`, which are the last `available` ones that were received. */
static kafka_tls_piece
record_at(const kafka_tls_splitter *splitter, const uint8_t *bytes, uint32_t available)
{
    uint32_t length = kafka_tls_record_at(bytes, available).length;

    return (kafka_tls_piece){
        .bytes = bytes,
        .captured = MIN(length, available),
        .length = length,
        .skipped = splitter->end - available - splitter->record_end,
        .arrival = splitter->arrival,
        .frames = splitter->frames ? (const uint32_t *)splitter->frames->data : &splitter->arrival.frame,
        .frame_count = splitter->frames ? splitter->frames->len : 1,
        .follows_hole = splitter->has_hole,
    };
}

static void
pass_on(kafka_tls_splitter *splitter, kafka_tls_piece *record, const receiver *to)
{
    splitter->record_end += record->skipped + record->length;
    splitter->is_aligned = true;
    splitter->has_hole = false;
    record->is_from_client = to->is_from_client;
    to->sink(record, to->context);
}

/* One in 15 million places in ciphertext looks like a header. A real record is followed by another, or by nothing. */
static bool
is_credible(const uint8_t *bytes, uint32_t available, uint32_t length)
{
    return available - length < KAFKA_TLS_HEADER_LENGTH ||
           kafka_tls_record_at(bytes + length, available - length).type != KAFKA_TLS_NO_RECORD;
}

/* Passes on the whole records in the last bytes that were received. Returns how many bytes are used up. */
static uint32_t
split(kafka_tls_splitter *splitter, const uint8_t *bytes, uint32_t length, bool precedes_hole, const receiver *to)
{
    uint32_t at = 0;

    while (length - at >= KAFKA_TLS_HEADER_LENGTH) {
        uint32_t available = length - at;
        kafka_tls_record header = kafka_tls_record_at(bytes + at, available);
        bool is_header = header.type != KAFKA_TLS_NO_RECORD && (splitter->is_aligned || bytes[at + 2] == TLS12_MINOR);

        bool is_whole = header.length <= available;
        if (is_header && !is_whole && (splitter->is_aligned || !precedes_hole))
            break;
        if (is_header && is_whole && (splitter->is_aligned || is_credible(bytes + at, available, header.length))) {
            kafka_tls_piece record = record_at(splitter, bytes + at, available);
            pass_on(splitter, &record, to);
            at += header.length;
        } else {
            splitter->is_aligned = false;
            at++;
        }
    }
    return at;
}

bool
kafka_unfinished_record(const kafka_tls_splitter *splitter, kafka_tls_piece *record)
{
    if (!splitter->is_aligned || !splitter->rest || splitter->rest->len < KAFKA_TLS_HEADER_LENGTH)
        return false;
    *record = record_at(splitter, splitter->rest->data, splitter->rest->len);
    return true;
}

/* The bytes up to `position` are not captured. If they end within a record, the next one's place is still known. */
static void
lose_until(kafka_tls_splitter *splitter, uint64_t position, bool is_truncated, const receiver *to)
{
    kafka_tls_piece record;

    if (position <= splitter->end)
        return;
    if (kafka_unfinished_record(splitter, &record)) {
        record.is_truncated = is_truncated;
        pass_on(splitter, &record, to);
    } else if (splitter->rest) {
        split(splitter, splitter->rest->data, splitter->rest->len, true, to);
    }
    kafka_clear_splitter(splitter);
    splitter->end = MAX(position, splitter->record_end);
    if (position > splitter->record_end) {
        splitter->is_aligned = false;
        splitter->has_hole = true;
    }
}

static void
keep_rest(kafka_tls_splitter *splitter, const uint8_t *bytes, uint32_t length)
{
    splitter->rest = g_byte_array_append(g_byte_array_new(), bytes, length);
    splitter->frames = g_array_new(false, false, sizeof(uint32_t));
    g_array_append_val(splitter->frames, splitter->arrival.frame);
}

static void
add_bytes(kafka_tls_splitter *splitter, const uint8_t *bytes, uint32_t length, kafka_arrival arrival,
          const receiver *to)
{
    if (!splitter->rest || arrival.frame >= splitter->arrival.frame)
        splitter->arrival = arrival;
    splitter->end += length;
    if (!splitter->rest) {
        uint32_t used = split(splitter, bytes, length, false, to);
        if (used < length)
            keep_rest(splitter, bytes + used, length - used);
        return;
    }

    GByteArray *rest = g_byte_array_append(splitter->rest, bytes, length);
    g_array_append_val(splitter->frames, arrival.frame);
    g_byte_array_remove_range(rest, 0, split(splitter, rest->data, rest->len, false, to));
    if (rest->len == 0)
        kafka_clear_splitter(splitter);
    else if (rest->len <= length)
        g_array_remove_range(splitter->frames, 0, splitter->frames->len - 1);
    else if (rest->len < splitter->frames->len) /* Each frame has supplied at least one byte. */
        g_array_remove_range(splitter->frames, 0, splitter->frames->len - rest->len);
}

void
kafka_split_records(kafka_tls_splitter *splitter, uint64_t position, const kafka_tls_piece *segment,
                    kafka_tls_sink sink, void *context)
{
    const receiver to = { sink, context, segment->is_from_client };

    if (splitter->end == 0)
        splitter->end = splitter->record_end = position;
    lose_until(splitter, position, false, &to);
    if (splitter->end < position + segment->captured) {
        uint32_t known = (uint32_t)(splitter->end - position);
        add_bytes(splitter, segment->bytes + known, segment->captured - known, segment->arrival, &to);
    }
    lose_until(splitter, position + segment->length, true, &to);
}
