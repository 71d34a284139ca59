/* install.c
 * Puts an overlay in place of the one before it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "install.h"

#include "conversation/apis.h"
#include "embedded/internal_topics.h"
#include "overlay_fields.h"
#include "value_names.h"
#include "wireshark/registrar.h"

static const kafka_layer *unexpanded;

/* The tables of an overlay are never freed, because open dialogs may still point into them. */
static void *
widen(const void *table, unsigned count, unsigned new_count, size_t size)
{
    void *copy = wmem_alloc0(wmem_epan_scope(), MAX(count, new_count) * size);

    return count > 0 ? memcpy(copy, table, count * size) : copy;
}

/* Returns what stands for the layer's message and for `known`, which keeps all other versions and may be NULL. */
static const kafka_message *
lay_over(const kafka_layer *layer, const kafka_message *known)
{
    const kafka_message *own = layer->message;

    if (!layer->continues || !known)
        return own;

    kafka_message *both = wmem_memdup(wmem_epan_scope(), own, sizeof *own);
    both->versions.first = MIN(known->versions.first, own->versions.first);
    both->versions.last = MAX(known->versions.last, own->versions.last);
    both->has_records |= known->has_records;
    both->tells_topics |= known->tells_topics;
    both->lacks_info &= known->lacks_info;

    size_t count = (size_t)both->versions.last + 1;
    const kafka_message **readers = wmem_alloc0_array(wmem_epan_scope(), const kafka_message *, count);
    kafka_header_version *headers = wmem_alloc_array(wmem_epan_scope(), kafka_header_version, count);
    both->by_version = readers;
    both->headers = headers;
    both->header_count = 0;
    for (int16_t version = 0; version <= both->versions.last; version++) {
        if (version <= own->versions.last && layer->reads[version])
            readers[version] = own;
        else if (kafka_has_version(known, version))
            readers[version] = known;
        if (readers[version] && own->header_count > 0)
            headers[both->header_count++] =
                (kafka_header_version){ version, kafka_header_of(readers[version], version) };
    }
    return both;
}

static bool
is_of_api(const kafka_layer *layer)
{
    return layer->kind == KAFKA_REQUEST_LAYER || layer->kind == KAFKA_RESPONSE_LAYER;
}

static void
add_to_api(kafka_api *api, const kafka_layer *layer)
{
    if (layer->kind == KAFKA_RESPONSE_LAYER) {
        api->response = lay_over(layer, api->response);
        return;
    }
    if (!layer->continues) {
        const char *name = layer->message->name;
        if (api->name)
            kafka_mark_replaced(&kafka_replaced_keys, layer->key);
        *api = (kafka_api){ .name = wmem_strndup(wmem_epan_scope(), name, strlen(name) - strlen("Request")),
                            .key = layer->key,
                            .is_private = true };
    }
    api->request = lay_over(layer, api->request);
}

static void
install_apis(const kafka_layer *layers)
{
    unsigned count = kafka_api_count;

    for (const kafka_layer *layer = layers; layer->message; layer++)
        if (is_of_api(layer))
            count = MAX(count, (unsigned)layer->key + 1);

    kafka_api *apis = widen(kafka_apis, kafka_api_count, count, sizeof *apis);
    kafka_replaced_keys = (kafka_replaced){ 0 };
    for (const kafka_layer *layer = layers; layer->message; layer++)
        if (is_of_api(layer))
            add_to_api(&apis[layer->key], layer);
    kafka_use_apis(apis, count);
}

static void
install_named(const kafka_layer *layers)
{
    kafka_forget_overlaid();
    for (const kafka_layer *layer = layers; layer->message; layer++) {
        const kafka_message *known =
            layer->kind == KAFKA_NAMED_LAYER ? kafka_generated_message(layer->message->name) : NULL;
        if (known)
            kafka_set_overlaid(known, lay_over(layer, known));
    }
}

/* `copies` has the tables that belong to this overlay, and so may be changed. */
static void
add_to_table(const kafka_message *const **table, unsigned *count, const kafka_layer *layer, GHashTable *copies)
{
    if ((unsigned)layer->key >= *count || !g_hash_table_contains(copies, *table)) {
        unsigned new_count = MAX(*count, 2 * ((unsigned)layer->key + 1));
        *table = widen(*table, *count, new_count, sizeof **table);
        *count = new_count;
        g_hash_table_add(copies, (void *)*table);
    }
    ((const kafka_message **)*table)[layer->key] = lay_over(layer, (*table)[layer->key]);
}

static void
install_records(const kafka_layer *layers, unsigned layer_count)
{
    g_autoptr(GHashTable) copies = g_hash_table_new(NULL, NULL);
    unsigned count = kafka_internal_topic_count;
    kafka_internal_topic *topics = widen(kafka_internal_topics, count, count + layer_count, sizeof *topics);

    for (const kafka_layer *layer = layers; layer->message; layer++) {
        if (!layer->topic)
            continue;

        kafka_internal_topic *topic = topics;
        while (topic < topics + count && strcmp(topic->topic, layer->topic) != 0)
            topic++;
        if (topic == topics + count) {
            topic->topic = layer->topic;
            topic->framing = layer->kind == KAFKA_RECORD_LAYER ? KAFKA_FRAMED_BY_VALUE : KAFKA_FRAMED_BY_KEY;
            count++;
        }
        if (layer->kind == KAFKA_KEY_LAYER)
            add_to_table(&topic->keys, &topic->key_count, layer, copies);
        else
            add_to_table(&topic->values, &topic->value_count, layer, copies);
    }
    kafka_use_internal_topics(topics, count);
}

void
kafka_install_overlay(const kafka_layer *layers, const value_string *errors)
{
    unsigned count = 0;

    kafka_return_fields(false); /* until the next capture applies kafka.use_plugin again */
    kafka_register_overlay_fields(layers);
    while (layers[count].message)
        count++;
    install_apis(layers);
    install_named(layers);
    install_records(layers, count);
    kafka_name_api_keys();
    kafka_name_error_codes(errors);
    kafka_add_builtin_value_names();
    unexpanded = layers;
}

void
kafka_expand_overlay(void)
{
    for (; unexpanded && unexpanded->message; unexpanded++)
        if (is_of_api(unexpanded))
            tree_expanded_set(*unexpanded->message->ett, true);
}
