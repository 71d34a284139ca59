/* budget.c
 * Limits on decompressed data and records per packet
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "budget.h"

#include <epan/prefs.h>
#include <epan/proto_data.h>

#include "wireshark/builtin.h"
#include "wireshark/log_once.h"

#define BUDGET_KEY          UINT32_C(0xfffffffe) /* key of the packet data */
#define RECORDS_OF_PACKET   1000000     /* Wireshark's default limit for the items in a tree */
#define SNAPSHOTS_OF_PACKET 1
#define SOURCES_OF_PACKET 1000
#define VALUES_OF_PACKET 100000
#define MEBI                ((size_t)1 << 20)
#define MAX_RATIO 1000                  /* beyond a MiB: gzip reaches it, real data does not */
#define MAX_LIMIT       1024 /* in MiB; upper limit of the preference */

kafka_pref_bool kafka_decompress_records = true;
unsigned kafka_decompress_limit = 32;

static size_t
limit_of_preference(void)
{
    return MIN(kafka_decompress_limit, MAX_LIMIT) * MEBI;
}

/* For a field with `length` compressed bytes. */
static size_t
limit_of_field(size_t length)
{
    return MIN(limit_of_preference(), MAX(length * MAX_RATIO, MEBI));
}

kafka_budget *
kafka_budget_of(packet_info *pinfo)
{
    kafka_budget *budget = (kafka_budget *)p_get_proto_data(pinfo->pool, pinfo, proto_kafkashark, BUDGET_KEY);

    if (!budget) {
        budget = wmem_new(pinfo->pool, kafka_budget);
        *budget = (kafka_budget){ .bytes = KAFKA_LIMITS_OF_PACKET * limit_of_preference(),
                                  .records = MAX(RECORDS_OF_PACKET, prefs.gui_max_tree_items),
                                  .snapshots = SNAPSHOTS_OF_PACKET, .sources = SOURCES_OF_PACKET,
                                  .values = VALUES_OF_PACKET };
        budget->counted_bytes = budget->bytes;
        p_add_proto_data(pinfo->pool, pinfo, proto_kafkashark, BUDGET_KEY, budget);
    }
    return budget;
}

static void
warn_of_limit(const packet_info *pinfo)
{
    KAFKA_LOG_ONCE("Frame %u exceeds the decompression limit: some data is left out of filters and output, possibly in "
                   "later frames too. Raise kafka.decompress_limit (now %u MiB)",
                   pinfo->num, kafka_decompress_limit);
}

static kafka_codec_result
decompress_within(size_t *remaining, const packet_info *pinfo, kafka_codec codec, const uint8_t *data, size_t length,
                  kafka_decompressed *out)
{
    kafka_codec_result result = kafka_decompress(codec, data, length, MIN(limit_of_field(length), *remaining), out);

    *remaining -= out->length;
    if (result == KAFKA_TOO_LARGE)
        warn_of_limit(pinfo);
    return result;
}

kafka_codec_result
kafka_decompress_in_packet(packet_info *pinfo, kafka_codec codec, const uint8_t *data, size_t length,
                           kafka_decompressed *out)
{
    return decompress_within(&kafka_budget_of(pinfo)->bytes, pinfo, codec, data, length, out);
}

kafka_codec_result
kafka_decompress_to_count(packet_info *pinfo, kafka_codec codec, const uint8_t *data, size_t length,
                          kafka_decompressed *out)
{
    return decompress_within(&kafka_budget_of(pinfo)->counted_bytes, pinfo, codec, data, length, out);
}

void
kafka_add_data_source(packet_info *pinfo, tvbuff_t *tvb, const char *name)
{
    kafka_budget *budget = kafka_budget_of(pinfo);

    if (budget->sources == 0)
        return;
    budget->sources--;
    add_new_data_source(pinfo, tvb, name);
}
