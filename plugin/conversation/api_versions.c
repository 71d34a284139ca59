/* api_versions.c
 * The API versions that a broker supports
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "api_versions.h"

#include "apis.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/expert.h"
#include "wireshark/registrar.h"

#define API_LENGTH 6                    /* of its key, oldest and newest version */

#define PRODUCE_OF_KAFKA_4 12           /* no earlier release offers this version */
#define OLDEST_PRODUCE_OF_KAFKA_4 3

static int hf_first = -1;
static int hf_last = -1;

static wmem_map_t *kept;               /* a set of kafka_broker_versions */

static hf_register_info fields[] = {
    { &hf_first,
      { "Oldest version supported by the broker", "kafka.offered.min_version", FT_INT16, BASE_DEC, NULL, 0,
        "Minimum version of this API in the broker's ApiVersions response", HFILL } },
    { &hf_last,
      { "Newest version supported by the broker", "kafka.offered.max_version", FT_INT16, BASE_DEC, NULL, 0,
        "Maximum version of this API in the broker's ApiVersions response", HFILL } },
};

static unsigned
hash_versions(const void *versions)
{
    return wmem_strong_hash((const uint8_t *)versions, sizeof(kafka_broker_versions));
}

static gboolean
equal_versions(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(kafka_broker_versions)) == 0;
}

/* Other traffic fails at the first comparisons. */
uint32_t
kafka_greeting_id_length(const kafka_tcp_segment *segment)
{
    enum { API_KEY_AT = 4, VERSION_AT = 6, ID_LENGTH_AT = 12, MAX_VERSION = 31, MAX_SIZE = 1024 };
    const uint8_t *bytes = segment->payload;

    if (segment->captured < KAFKA_CLIENT_ID_AT || segment->length > MAX_SIZE ||
        pntoh32(bytes) != segment->length - sizeof(int32_t) || pntoh16(bytes + API_KEY_AT) != KAFKA_API_API_VERSIONS ||
        pntoh16(bytes + VERSION_AT) > MAX_VERSION)
        return 0;

    uint32_t length = pntoh16(bytes + ID_LENGTH_AT);
    bool is_whole = KAFKA_CLIENT_ID_AT + length <= segment->captured;
    return is_whole && g_utf8_validate((const char *)bytes + KAFKA_CLIENT_ID_AT, length, NULL) ? length : 0;
}

void
kafka_register_api_versions(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
    kept = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), hash_versions, equal_versions);
}

static bool
is_remembered(int16_t api_key)
{
    return api_key >= 0 && api_key < KAFKA_OFFERED_APIS;
}

kafka_broker_versions *
kafka_read_broker_versions(const kafka_reader *r, const kafka_value *apis)
{
    kafka_broker_versions *versions = wmem_new0(r->pinfo->pool, kafka_broker_versions);
    kafka_reader api = *r;

    api.offset = apis->offset;
    api.end = MIN(r->end, r->captured); /* what the capture lacks is missed when the fields are read */
    api.quiet = true;
    api.listening = 0;
    for (int64_t i = 0; i < apis->number && kafka_holds(&api, API_LENGTH); i++) {
        const uint8_t *at = kafka_next_bytes(&api, API_LENGTH);
        int16_t key = kafka_as_held(&kafka_replaced_keys, (int16_t)pntoh16(at)), last = (int16_t)pntoh16(at + 4);
        const kafka_api *known = kafka_api_of(key);
        versions->has_unknown |= !known || last > known->request->versions.last;
        if (is_remembered(key))
            versions->apis[key] = (kafka_offered_range){ true, (int16_t)pntoh16(at + 2), last };
        api.offset += API_LENGTH;
        kafka_tagged_fields(&api, NULL, NULL);
    }
    return versions;
}

const kafka_broker_versions *
kafka_keep_broker_versions(const kafka_broker_versions *broker_versions)
{
    static kafka_broker_versions *known;        /* the last ones: most connections of a file have the same */

    if (wmem_map_size(kept) > 0 && equal_versions(known, broker_versions))
        return known;
    known = (kafka_broker_versions *)wmem_map_lookup(kept, broker_versions);
    if (!known) {
        known = (kafka_broker_versions *)wmem_memdup(wmem_file_scope(), broker_versions, sizeof *broker_versions);
        wmem_map_insert(kept, known, known);
    }
    return known;
}

kafka_offered_range
kafka_accepted_versions(const kafka_broker_versions *broker_versions, int16_t api_key)
{
    kafka_offered_range range = is_remembered(api_key) ? broker_versions->apis[api_key] : (kafka_offered_range){ 0 };

    if (api_key == KAFKA_API_PRODUCE && range.last >= PRODUCE_OF_KAFKA_4)
        range.first = MAX(range.first, OLDEST_PRODUCE_OF_KAFKA_4);
    return range;
}

void
kafka_show_broker_versions(proto_tree *tree, tvbuff_t *tvb, const kafka_broker_versions *broker_versions,
                           int16_t api_key)
{
    if (!tree || !broker_versions || !is_remembered(api_key) || !broker_versions->apis[api_key].offered)
        return;
    proto_item_set_generated(proto_tree_add_int(tree, hf_first, tvb, 0, 0, broker_versions->apis[api_key].first));
    proto_item_set_generated(proto_tree_add_int(tree, hf_last, tvb, 0, 0, broker_versions->apis[api_key].last));
}

void
kafka_check_broker_versions(proto_tree *tree, packet_info *pinfo, tvbuff_t *tvb,
                            const kafka_broker_versions *broker_versions, int16_t api_key, int16_t api_version)
{
    if (!broker_versions || !is_remembered(api_key))
        return;

    const kafka_offered_range *api = &broker_versions->apis[api_key];
    const kafka_api *known = kafka_api_of(api_key);
    const char *name = known ? known->name : "This API";
    if (!api->offered)
        kafka_add_expert_info(tree, pinfo, tvb, 0, 0, KAFKA_NOT_OFFERED, "%s is not supported by the broker",
                              name);
    else if (api_version < api->first || api_version > api->last)
        kafka_add_expert_info(tree, pinfo, tvb, 0, 0, KAFKA_NOT_OFFERED,
                              "%s v%d is not supported by the broker, only v%d to v%d", name, api_version, api->first,
                              api->last);
}
