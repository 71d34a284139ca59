/* apis.c
 * The current APIs and headers: the generated ones, or those of an overlay
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "apis.h"

const kafka_api *kafka_overlay_apis;
const kafka_message *kafka_current_headers[2] = { &kafka_response_header, &kafka_request_header };

static unsigned key_count;           /* of kafka_overlay_apis */
static const kafka_api **successors; /* by API key: the API with the next higher key; NULL without an overlay */
static GHashTable *overlaid;         /* generated message -> what stands for it */

void
kafka_use_apis(const kafka_api *apis, unsigned count)
{
    const kafka_api *next = NULL;

    kafka_overlay_apis = apis;
    key_count = count;
    successors = g_renew(const kafka_api *, successors, count);
    for (unsigned key = count; key-- > 0;) {
        successors[key] = next;
        next = apis[key].name ? &apis[key] : next;
    }
}

const kafka_api *
kafka_overlay_api_of(int16_t key)
{
    unsigned sent = (uint16_t)kafka_as_sent(&kafka_replaced_keys, key);

    return sent < key_count && kafka_overlay_apis[sent].name ? &kafka_overlay_apis[sent] : NULL;
}

const kafka_api *
kafka_next_api(const kafka_api *previous)
{
    if (previous && successors)
        return successors[previous->key];
    for (unsigned key = previous ? (unsigned)previous->key + 1 : 0; key < kafka_api_count; key++)
        if (kafka_api_of((int16_t)key))
            return kafka_api_of((int16_t)key);
    return NULL;
}

const kafka_message *
kafka_current_message(const kafka_message *generated)
{
    const kafka_message *current = overlaid ? g_hash_table_lookup(overlaid, generated) : NULL;

    return current ? current : generated;
}

static void
update_headers(void)
{
    kafka_current_headers[false] = kafka_current_message(&kafka_response_header);
    kafka_current_headers[true] = kafka_current_message(&kafka_request_header);
}

void
kafka_set_overlaid(const kafka_message *generated, const kafka_message *current)
{
    if (!overlaid)
        overlaid = g_hash_table_new(NULL, NULL);
    g_hash_table_insert(overlaid, (void *)generated, (void *)current);
    update_headers();
}

void
kafka_forget_overlaid(void)
{
    g_clear_pointer(&overlaid, g_hash_table_unref);
    update_headers();
}
