/* exported.h
 * Collects records for File → Export Objects and for -z kafka,records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_EXPORTED_H
#define KAFKA_RECORDS_EXPORTED_H

#include "decoded.h"

/** The tap that Wireshark registers for Export Objects of this protocol. */
#define KAFKA_EXPORT_TAP "kafka_eo"

/** A key, a value, or a part of a header. In packet scope. */
typedef struct {
    const uint8_t *bytes; /* NULL: null */
    uint32_t length;
    const kafka_decoded *decoded; /* NULL: it has no schema, or nobody lists records */
} kafka_exported_value;

typedef struct {
    kafka_exported_value key;
    kafka_exported_value value;
} kafka_exported_header;

/** A record. Its offset, timestamp and producer are -1 if they are unknown. */
typedef struct {
    kafka_exported_value key;
    kafka_exported_value value;
    kafka_value key_field; /* where the key is, which tells the type of the value in internal topics */
    wmem_array_t *headers; /* kafka_exported_header; NULL: none, or nobody lists records */
    int64_t offset;        /* in its partition; without meaning in a request */
    int64_t timestamp;     /* milliseconds since 1970 */
    int64_t producer_id;
    int32_t offset_delta; /* in its batch; -1 in the message formats that have no batches */
    int32_t control_type;
    bool is_control;
    bool is_transactional;
    bool is_like_mirror_record; /* Its key and value fit a record of MirrorMaker. Only outlines ask for this. */
    bool is_aborted; /* as far as is known at its frame, in a single pass */
    bool is_gap; /* not a record, but the place of an unknown number that could not be read */
} kafka_exported_record;

/** Does Export Objects listen? */
bool kafka_has_export_listener(void);

/** Are the records that `r` reads next exported, listed or written as JSON? Then they are read even without a tree. */
bool kafka_collects_records(const kafka_reader *r);

/** Begins a new list, for a records field; nothing if nobody exports. */
void kafka_begin_export(const kafka_reader *r);

/** The kafka_exported_records of the records field that was dissected last in the packet; NULL if nobody exports. */
wmem_array_t *kafka_exported_values(packet_info *pinfo);

/** For the role callback of a record: keeps the field that `r` has just read, if it is a key, value or header. */
void kafka_export_field(kafka_exported_record *record, kafka_reader *r, kafka_role role, const kafka_value *value);

/** Adds a gap to the current list, if there is one. */
void kafka_export_gap(packet_info *pinfo);

#endif
