/* headers.c
 * The headers of batches and messages, without what is in them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "headers.h"

#include "common.h"
#include "types/omissions.h"

#define BATCH_TIMESTAMPS_OFFSET  27 /* of the first timestamp, which the maximum follows */
#define MESSAGE_TIMESTAMP_OFFSET 18

uint32_t
kafka_batch_header_length(int8_t magic)
{
    if (magic == KAFKA_BATCH_FORMAT)
        return KAFKA_BATCH_OVERHEAD + KAFKA_BATCH_MIN_LENGTH;
    return KAFKA_BATCH_OVERHEAD + KAFKA_MESSAGE_MIN_LENGTH;
}

bool
kafka_next_batch(const kafka_reader *r, uint32_t *offset, uint32_t end, kafka_batch_header *header)
{
    uint32_t start = *offset, present = MAX(MIN(end, r->captured), start) - start;

    if (present <= KAFKA_MAGIC_OFFSET)
        return false;

    const uint8_t *batch = kafka_bytes_at(r, start, KAFKA_MAGIC_OFFSET + 1);
    uint32_t length = pntoh32(batch + KAFKA_BATCH_LENGTH_OFFSET);
    int8_t magic = (int8_t)batch[KAFKA_MAGIC_OFFSET];
    bool is_batch = magic == KAFKA_BATCH_FORMAT;
    if (length > kafka_wire_length(r->tvb, start, end) - KAFKA_BATCH_OVERHEAD ||
        present < kafka_batch_header_length(magic) ||
        length < (uint32_t)(is_batch ? KAFKA_BATCH_MIN_LENGTH : KAFKA_MESSAGE_MIN_LENGTH))
        return false;

    *header = (kafka_batch_header){ .offset = start, .length = KAFKA_BATCH_OVERHEAD + length, .magic = magic };
    header->base_offset = (int64_t)pntoh64(batch);
    if (is_batch) {
        batch = kafka_bytes_at(r, start, KAFKA_BATCH_OVERHEAD + KAFKA_BATCH_MIN_LENGTH);
        header->crc = pntoh32(batch + KAFKA_BATCH_CRC_OFFSET);
        header->attributes = batch[KAFKA_BATCH_CODEC_OFFSET];
        header->codec = header->attributes & KAFKA_CODEC_MASK;
        header->is_control = (header->attributes & KAFKA_BATCH_IS_CONTROL) != 0;
        header->declared_records = (int32_t)pntoh32(batch + KAFKA_BATCH_COUNT_OFFSET);
        header->records = MAX(header->declared_records, 0);
        header->last_offset_delta = (int32_t)pntoh32(batch + KAFKA_BATCH_LAST_DELTA_OFFSET);
        header->last_offset = (int64_t)((uint64_t)header->base_offset + (uint32_t)header->last_offset_delta);
        header->producer = (kafka_producer){ (int64_t)pntoh64(batch + KAFKA_BATCH_PRODUCER_OFFSET),
                                             (int16_t)pntoh16(batch + KAFKA_BATCH_PRODUCER_OFFSET + sizeof(int64_t)),
                                             (int32_t)pntoh32(batch + KAFKA_BATCH_SEQUENCE_OFFSET) };
        header->first_timestamp = (int64_t)pntoh64(batch + BATCH_TIMESTAMPS_OFFSET);
        header->max_timestamp = (int64_t)pntoh64(batch + BATCH_TIMESTAMPS_OFFSET + sizeof(int64_t));
    } else {
        batch = kafka_bytes_at(r, start, KAFKA_BATCH_OVERHEAD + KAFKA_MESSAGE_MIN_LENGTH);
        header->crc = pntoh32(batch + KAFKA_BATCH_OVERHEAD);
        header->producer = (kafka_producer){ -1, -1, -1 };
        header->first_timestamp = magic == 1 ? (int64_t)pntoh64(batch + MESSAGE_TIMESTAMP_OFFSET) : KAFKA_NO_TIMESTAMP;
        header->max_timestamp = header->first_timestamp;
        header->last_offset = header->base_offset;
        header->codec = batch[KAFKA_MESSAGE_CODEC_OFFSET] & KAFKA_CODEC_MASK;
        header->records = header->codec != 0 ? -1 : 1;
    }
    header->is_compressed = header->codec != 0;
    *offset = start + kafka_kept_length(r->tvb, start, header->length);
    return true;
}

bool
kafka_lacks_first_batch(const kafka_reader *r, uint32_t offset, uint32_t size)
{
    const uint32_t start = KAFKA_MAGIC_OFFSET + 1;

    if (size < KAFKA_BATCH_OVERHEAD + KAFKA_MESSAGE_MIN_LENGTH)
        return size > 0;
    if (r->captured < offset + start || kafka_kept_length(r->tvb, offset, start) < start)
        return false;

    uint32_t length = pntoh32(r->data + offset + KAFKA_BATCH_LENGTH_OFFSET);
    uint8_t magic = r->data[offset + KAFKA_MAGIC_OFFSET];
    return length > size - KAFKA_BATCH_OVERHEAD || magic > KAFKA_BATCH_FORMAT ||
           KAFKA_BATCH_OVERHEAD + length < kafka_batch_header_length((int8_t)magic);
}

bool
kafka_is_partial_batch(const kafka_reader *r, uint32_t offset, uint32_t end)
{
    if (offset >= end)
        return false;

    uint32_t size = kafka_wire_length(r->tvb, offset, end);
    if (size <= KAFKA_MAGIC_OFFSET)
        return true;
    if (MIN(end, r->captured) < offset + KAFKA_BATCH_OVERHEAD)
        return false;

    int32_t length = (int32_t)pntoh32(r->data + offset + KAFKA_BATCH_LENGTH_OFFSET);
    return length >= KAFKA_MESSAGE_MIN_LENGTH && (uint32_t)length > size - KAFKA_BATCH_OVERHEAD;
}

int64_t
kafka_count_records(const kafka_reader *r, uint32_t offset, uint32_t length, int64_t *markers)
{
    uint32_t end = offset + length;
    kafka_batch_header header;
    int64_t count = 0;

    *markers = 0;
    while (kafka_next_batch(r, &offset, end, &header)) {
        if (header.records < 0)
            return -1;
        if (header.is_control)
            *markers += header.records;
        else
            count += header.records;
    }
    return count;
}
