/* common.h
 * What the message formats share: offset and timestamp, CRC, compression
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_COMMON_H
#define KAFKA_RECORDS_COMMON_H

#include "compression/decompress.h"
#include "types/line.h"
#include "types/reader.h"
#include "wireshark/compat.h"

extern int ett_kafka_decompressed;

extern kafka_pref_bool kafka_check_crc; /* a preference */
extern kafka_pref_bool kafka_headers_only; /* a preference: records are skipped */

/* The same in all formats, of batches and of messages. */
#define KAFKA_BATCH_LENGTH_OFFSET 8
#define KAFKA_BATCH_OVERHEAD 12         /* bytes in front of those that the length counts */
#define KAFKA_MAGIC_OFFSET 16
#define KAFKA_CODEC_MASK 7              /* of the compression type, in the last byte of the attributes */
#define KAFKA_NO_TIMESTAMP (-1)

#define KAFKA_MESSAGE_MIN_LENGTH 14     /* minimum size of a message */
#define KAFKA_MESSAGE_CODEC_OFFSET 17   /* of its attributes */
#define KAFKA_MESSAGE_KEY_OFFSET(magic) ((magic) == 0 ? 18U : 26U) /* Format 1 has a timestamp before the key. */

#define KAFKA_BATCH_FORMAT 2            /* its magic */
#define KAFKA_BATCH_CRC_OFFSET 17
#define KAFKA_BATCH_CODEC_OFFSET 22     /* of the byte with the compression type */
#define KAFKA_BATCH_LAST_DELTA_OFFSET 23 /* of the last record's offset, relative to the base offset */
#define KAFKA_BATCH_PRODUCER_OFFSET 43  /* of the producer's ID, its epoch and the first sequence number */
#define KAFKA_BATCH_SEQUENCE_OFFSET 53
#define KAFKA_BATCH_COUNT_OFFSET 57     /* of the number of records */
#define KAFKA_BATCH_MIN_LENGTH 49       /* minimum length of a batch */
#define KAFKA_RECORDS_OFFSET (KAFKA_BATCH_OVERHEAD + KAFKA_BATCH_MIN_LENGTH)    /* in a batch */

/* Bits of a batch's attributes. */
#define KAFKA_BATCH_HAS_LOG_APPEND_TIME 0x08
#define KAFKA_BATCH_IS_TRANSACTIONAL 0x10
#define KAFKA_BATCH_IS_CONTROL 0x20

/** A copy of `outer` for the bytes from `offset` to `end` of `tvb`, with another role callback. */
kafka_reader kafka_reader_inside(const kafka_reader *outer, tvbuff_t *tvb, uint32_t offset, uint32_t end,
                                 kafka_role_callback on_role, void *context);

/** Shows undecoded bytes from `offset` up to `end`, if there are any and records are not skipped. */
void kafka_show_record_data(kafka_reader *r, proto_tree *tree, uint32_t offset, uint32_t end);

/** Adds a note to the item of fetched bytes that end within their first batch or message. */
void kafka_mark_no_whole_batch(const kafka_reader *r, proto_item *item, uint32_t size);

/** Do the records that are read have offsets? In a request they have none before its response was seen. */
static inline bool
kafka_has_offsets(const kafka_reader *r)
{
    return !r->is_produced || r->assigned_offset != KAFKA_NO_OFFSET;
}

/** Adds the offset (if it has one) and timestamp (in ms since 1970) of a record as generated items. */
void kafka_show_record_position(kafka_reader *r, proto_tree *tree, int64_t offset, int64_t timestamp);

/** Appends "offset 5" to the line of records, in brackets if it was assigned later; false if they have none. */
bool kafka_append_record_offset(kafka_line *line, const kafka_reader *r, int64_t offset);

/** A key or value, for the line of its record. */
typedef struct {
    const kafka_value *value;           /* its length is -1 for null */
    const char *line;                   /* what it is by its schema; NULL: not known */
} kafka_described_part;

/** Sets the line of a record: what it begins with, then offset, key, value. */
void kafka_label_record(const kafka_reader *r, proto_item *item, kafka_line *line, int64_t offset,
                        kafka_described_part key, kafka_described_part value);

/**
 * Shows a part of a record, that with the role, under a filter name for text, too. It is empty if the part is no text or
 * longer than 1 MiB, so that tshark prints as many texts as there are records. In programs whose lines can be selected,
 * a text is shown in place of the item of its bytes.
 */
void kafka_show_record_text(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value);

/** Adds a header as "key=value", or as its key alone if the value is null. */
void kafka_show_header_pair(kafka_reader *r, proto_tree *tree, const kafka_value *key, const kafka_value *value);

/** Computes the checksum of `length` bytes. */
typedef uint32_t (*kafka_checksum)(const uint8_t *bytes, unsigned length);

/** The CRC-32 of the messages before format 2. */
uint32_t kafka_crc32(const uint8_t *bytes, unsigned length);

/** The CRC-32C of record batches and of producer snapshots. */
uint32_t kafka_crc32c(const uint8_t *bytes, unsigned length);

/**
 * Validates the checksum at `offset` for the bytes after it, up to r->end, and shows its status. It is only computed if
 * the preference allows it and the result is shown.
 */
void kafka_show_checksum(kafka_reader *r, proto_tree *tree, int hf, int hf_status, uint32_t offset,
                         kafka_checksum checksum);

/** The result of decompression. */
typedef struct {
    tvbuff_t *tvb;                      /* the decompressed data; NULL: none */
    proto_tree *tree;                   /* subtree for it */
    bool is_cut;                        /* the data is incomplete */
} kafka_opened;

/** Decompresses `length` bytes from `offset`, within the limits of budget.h. Errors are added to `item`. */
kafka_opened kafka_open_compressed(kafka_reader *r, proto_tree *tree, proto_item *item, unsigned codec, uint32_t offset,
                                   uint32_t length);

/** Registers these fields. */
void kafka_register_record_parts(void);

/** The name of a compression type. */
const char *kafka_codec_name(unsigned codec);

#endif
