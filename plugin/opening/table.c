/* table.c
 * The openings of all TCP connections, by their endpoints
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "table.h"

static wmem_map_t *by_endpoints; /* The value is the record that was used last. NULL: there are none. */
static kafka_opening *last;      /* The next packet often has the same connection. */

static bool
has_endpoints_of(const kafka_opening *opening, const packet_info *pinfo)
{
    const kafka_endpoints *own = &opening->endpoints;
    unsigned direction = kafka_direction_index(pinfo);

    return own->ports[direction] == pinfo->srcport && own->ports[!direction] == pinfo->destport &&
           kafka_is_same_host(&own->source, direction == 0 ? &pinfo->src : &pinfo->dst) &&
           kafka_is_same_host(&own->destination, direction == 0 ? &pinfo->dst : &pinfo->src);
}

kafka_opening *
kafka_find_opening(const packet_info *pinfo)
{
    kafka_opening *found = last;

    if (!found || !has_endpoints_of(found, pinfo)) {
        const kafka_endpoints key = kafka_endpoints_of(pinfo);
        found = by_endpoints ? wmem_map_lookup(by_endpoints, &key) : NULL;
        if (!found)
            return NULL;
    }

    last = found;
    while (last->later && last->later->first_frame <= pinfo->num)
        last = last->later;
    while (last->earlier && last->first_frame > pinfo->num)
        last = last->earlier;
    if (last != found)
        wmem_map_insert(by_endpoints, &last->endpoints, last);
    return last;
}

kafka_opening *
kafka_begin_opening(const packet_info *pinfo, kafka_opening *earlier)
{
    const kafka_endpoints key = kafka_endpoints_of(pinfo);
    kafka_opening *opening = wmem_alloc(wmem_file_scope(), sizeof *opening + kafka_address_bytes(&key));

    *opening = (kafka_opening){ .first_frame = pinfo->num, .earlier = earlier };
    opening->endpoints = kafka_copy_endpoints(&key, opening->addresses);
    if (earlier)
        earlier->later = opening;
    if (!by_endpoints)
        by_endpoints = wmem_map_new(wmem_file_scope(), kafka_hash_endpoints, kafka_equal_endpoints);
    wmem_map_insert(by_endpoints, &opening->endpoints, opening);
    return last = opening;
}

void
kafka_clear_opening_table(void)
{
    by_endpoints = NULL;
    last = NULL;
}
