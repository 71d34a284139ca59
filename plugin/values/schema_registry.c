/* schema_registry.c
 * The header that schema registries put in front of keys and values
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "schema_registry.h"

#include "types/lengths.h"
#include "types/numbers.h"
#include "types/reader.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/item_limit.h"
#include "wireshark/registrar.h"

#define MAGIC        0
#define MAGIC_AND_ID 5  /* length of both */
#define MOST_INDEXES 32 /* that can name a type: no one has types so deep in each other */

static int hf_magic = -1;
static int hf_schema_id = -1;
static int hf_index_count = -1;
static int hf_index = -1;

static hf_register_info registry_fields[] = {
    { &hf_magic,
      { "magic", "kafka.registry.magic", FT_INT8, BASE_DEC, NULL, 0,
        "Magic byte of the schema registry header", HFILL } },
    { &hf_schema_id,
      { "schemaId", "kafka.registry.schema_id", FT_INT32, BASE_DEC, NULL, 0,
        "ID of the schema in the registry", HFILL } },
    { &hf_index_count,
      { "messageIndexes", "kafka.registry.message_index.count", FT_INT32, BASE_DEC, NULL, 0,
        "Number of message indexes that follow; 0: the first message type in the schema", HFILL } },
    { &hf_index,
      { "messageIndex", "kafka.registry.message_index", FT_INT32, BASE_DEC, NULL, 0,
        "Index of a message type in the schema or in its parent type", HFILL } },
};

void
kafka_register_registry(void)
{
    kafka_adopt_fields(proto_kafka_values, registry_fields, array_length(registry_fields));
}

void
kafka_show_magic(kafka_reader *r, proto_tree *tree)
{
    kafka_int8(r, tree, hf_magic, KAFKA_NO_ROLE);
}

const char *
kafka_show_message_indexes(kafka_reader *r, proto_tree *tree)
{
    uint32_t count, length, raw;

    if (!peek_uvarint(r, tree, hf_index_count, &count, &length))
        return NULL;

    int32_t indexes = zigzag(count);
    if (indexes < 0 || (uint32_t)indexes > left(r)) {
        kafka_fail(r, KAFKA_BAD_ARRAY_LENGTH);
        return NULL;
    }
    kafka_varint(r, tree, hf_index_count, KAFKA_NO_ROLE);
    wmem_strbuf_t *text = wmem_strbuf_new(r->pinfo->pool, indexes == 0 ? "0" : "");
    for (int32_t i = 0; i < indexes && peek_uvarint(r, tree, hf_index, &raw, &length); i++) {
        if (i < MOST_INDEXES)
            wmem_strbuf_append_printf(text, "%s%d", i > 0 ? "," : "", zigzag(raw));
        kafka_varint(r, kafka_tree_is_crowded(tree) ? NULL : tree, hf_index, KAFKA_NO_ROLE);
    }
    return r->failure == KAFKA_FINE ? wmem_strbuf_get_str(text) : NULL;
}

void
kafka_show_registry_header(kafka_reader *r, proto_tree *tree, kafka_registry_header header)
{
    if (header == KAFKA_NO_REGISTRY_HEADER)
        return;
    kafka_show_magic(r, tree);
    kafka_int32(r, tree, hf_schema_id, KAFKA_NO_ROLE);
    if (header == KAFKA_SCHEMA_ID_AND_INDEXES)
        kafka_show_message_indexes(r, tree);
}

bool
kafka_has_registry_header(const kafka_reader *r, kafka_registry_header header)
{
    kafka_reader trial = *r;

    if (header == KAFKA_NO_REGISTRY_HEADER)
        return true;
    if (left(r) < MAGIC_AND_ID || tvb_get_uint8(r->tvb, (int)r->offset) != MAGIC)
        return false;
    trial.quiet = true;
    kafka_tell_roles(&trial, NULL, NULL);
    kafka_show_registry_header(&trial, NULL, header);
    return trial.failure == KAFKA_FINE;
}
