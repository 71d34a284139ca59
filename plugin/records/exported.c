/* exported.c
 * Collects records for File → Export Objects and for -z kafka,records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "exported.h"
#include "types/json_writer.h"
#include "embedded/mirror_records.h"
#include "wireshark/needs.h"

#include <epan/proto_data.h>
#include <epan/tap.h>

#define VALUES_KEY UINT32_C(0xfffffffd) /* key of the packet data */

bool
kafka_has_export_listener(void)
{
    static int tap;

    if (tap == 0)
        tap = find_tap_id(KAFKA_EXPORT_TAP);
    return have_tap_listener(tap);
}

bool
kafka_collects_records(const kafka_reader *r)
{
    return kafka_current_json || (kafka_statistic_needs(KAFKA_NEEDS_RECORDS) && !r->is_unselected) ||
           kafka_has_export_listener();
}

void
kafka_begin_export(const kafka_reader *r)
{
    packet_info *pinfo = r->pinfo;
    bool collects = kafka_collects_records(r);

    if (collects || r->is_unselected)   /* the list of a selected field must not get the records of this one */
        p_remove_proto_data(pinfo->pool, pinfo, proto_kafkashark, VALUES_KEY);
    if (collects)
        p_add_proto_data(pinfo->pool, pinfo, proto_kafkashark, VALUES_KEY,
                         wmem_array_new(pinfo->pool, sizeof(kafka_exported_record)));
}

wmem_array_t *
kafka_exported_values(packet_info *pinfo)
{
    return (wmem_array_t *)p_get_proto_data(pinfo->pool, pinfo, proto_kafkashark, VALUES_KEY);
}

static kafka_exported_value
bytes_of(const kafka_reader *r, const kafka_value *value)
{
    if (value->length <= 0)
        return (kafka_exported_value){ .bytes = value->length < 0 ? NULL : (const uint8_t *)"" };
    return (kafka_exported_value){ kafka_bytes_at(r, value->offset, value->length), (uint32_t)value->length, NULL };
}

static void
add_header_field(kafka_exported_record *record, const kafka_reader *r, kafka_role role, const kafka_value *value)
{
    if (!record->headers)
        record->headers = wmem_array_new(r->pinfo->pool, sizeof(kafka_exported_header));

    unsigned count = wmem_array_get_count(record->headers);
    if (role == KAFKA_RECORD_HEADER_KEY)
        wmem_array_append(record->headers, &(kafka_exported_header){ .key = bytes_of(r, value) }, 1);
    else if (count > 0)
        ((kafka_exported_header *)wmem_array_index(record->headers, count - 1))->value = bytes_of(r, value);
}

/* An outline has no keys and values, except for those of transaction markers. */
static bool
needs_decoding(const kafka_exported_record *record, const kafka_reader *r)
{
    if (kafka_statistic_needs(KAFKA_NEEDS_RECORDS))
        return true;
    return r->json && (record->is_control || !kafka_statistic_needs(KAFKA_NEEDS_OUTLINES));
}

void
kafka_export_field(kafka_exported_record *record, kafka_reader *r, kafka_role role, const kafka_value *value)
{
    if (role == KAFKA_RECORD_KEY || role == KAFKA_RECORD_VALUE) {
        kafka_exported_value *part = role == KAFKA_RECORD_KEY ? &record->key : &record->value;
        if (role == KAFKA_RECORD_KEY)
            record->key_field = *value;
        *part = bytes_of(r, value);
        if (role == KAFKA_RECORD_VALUE && record->key.bytes && kafka_statistic_needs(KAFKA_NEEDS_OUTLINES))
            record->is_like_mirror_record = kafka_is_like_mirror_record(r, &record->key_field, value);
        if (needs_decoding(record, r))
            part->decoded = kafka_decode_part(r, role, value, record->key.bytes ? &record->key_field : NULL,
                                              record->is_control ? &record->control_type : NULL);
    } else if ((kafka_statistic_needs(KAFKA_NEEDS_RECORDS) || r->json) &&
               (role == KAFKA_RECORD_HEADER_KEY || role == KAFKA_RECORD_HEADER_VALUE)) {
        add_header_field(record, r, role, value);
    }
}

void
kafka_export_gap(packet_info *pinfo)
{
    wmem_array_t *records = kafka_exported_values(pinfo);

    if (kafka_current_json)
        kafka_current_json->lacks_records = true;
    if (records)
        wmem_array_append(records, &(kafka_exported_record){ .is_gap = true }, 1);
}
