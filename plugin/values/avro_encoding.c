/* avro_encoding.c
 * Decides whether the Avro data after a schema ID is binary or JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "avro_encoding.h"

#include <string.h>
#include <wsutil/str_util.h>
#include <wsutil/to_str.h>

#include "avro/avro_json.h"
#include "avro_links.h"
#include "compression/budget.h"

#define MAX_PROOFS 100000
#define BOTH_FIT   " encoding, but the data fits both, and the topic's records so far do not show which one is used"

enum {
    BINARY = 1,
    JSON = 2
};

/* Adds the encodings in `proven` to those of the record's topic and schema ID, and returns them all. */
static unsigned
add_proof(const kafka_record_part_of *part, const kafka_schema_header *header, unsigned proven)
{
    static wmem_map_t *proofs;
    wmem_allocator_t *pool = part->reader->pinfo->pool;
    const char *topic = part->topic;

    if (!proofs)
        proofs = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), wmem_str_hash, g_str_equal);
    if (!*topic && part->reader->topic_id)
        topic = bytes_to_str(pool, part->reader->topic_id, GUID_LEN);

    char *key = wmem_strconcat(pool, part->is_key ? "key " : "value ", header->keys[0], " ", topic, NULL);
    unsigned known = GPOINTER_TO_UINT(wmem_map_lookup(proofs, key));
    if ((known | proven) != known && (known != 0 || wmem_map_size(proofs) < MAX_PROOFS))
        wmem_map_insert(proofs, wmem_strdup(wmem_file_scope(), key), GUINT_TO_POINTER(known | proven));
    wmem_free(pool, key);
    return known | proven;
}

static bool
fits_as_json(kafka_schema *schema, void *json)
{
    const kafka_avro_type *type = schema->kind == KAFKA_SCHEMA_AVRO ? kafka_schema_avro(schema) : NULL;

    return type && kafka_avro_json_fits(json, type);
}

/* Returns whether the text is JSON of one of the ID's schemas. Only then is `choice` valid. */
static bool
choose_as_json(const char *text, size_t length, const kafka_record_part_of *part, const kafka_schema_header *header,
               kafka_choice *choice)
{
    bool is_refused;
    size_t budget = kafka_budget_of(part->reader->pinfo)->bytes; /* only what is shown is taken from it */

    if (!kafka_json_is_valid(text, length))
        return false;
    kafka_json *json = kafka_json_parse_within(&budget, SIZE_MAX, text, length, &is_refused);
    if (is_refused)
        return false;
    kafka_choose_schema(choice, header, part, fits_as_json, json);
    kafka_json_free(json);
    return choice->fits;
}

const char *
kafka_choose_avro_encoding(const kafka_reader *data, const kafka_record_part_of *part, kafka_schema_header *header,
                           kafka_choice *choice)
{
    bool has_id = header->form == KAFKA_HEADER_ID || header->form == KAFKA_HEADER_LONG_ID;
    bool is_binary = choice->fits;

    if (!has_id || choice->count == 0 || left(data) == 0)
        return NULL;
    if (is_binary && (!choice->schema || choice->schema->kind != KAFKA_SCHEMA_AVRO))
        return NULL;

    /* Most binary data is ruled out by its first byte. An encoder writes no white space before its JSON. */
    const char *text = (const char *)tvb_get_ptr(data->tvb, (int)data->offset, (int)left(data));
    bool may_be_json = !is_binary || (*text != '\0' && strchr("{[\"tfn-0123456789", *text));
    kafka_choice as_json;
    if (!may_be_json || !choose_as_json(text, left(data), part, header, &as_json)) {
        if (is_binary)
            add_proof(part, header, BINARY);
        return NULL;
    }

    const char *doubt = NULL;
    if (is_binary) {
        unsigned proven = add_proof(part, header, 0);
        if (proven == BINARY)
            return NULL;
        if (proven != JSON && *text != '{') /* Binary data hardly spells the names of its fields. */
            return "Assumed Avro's binary" BOTH_FIT;
        if (proven != JSON)
            doubt = "Assumed Avro's JSON" BOTH_FIT;
    } else {
        add_proof(part, header, JSON);
        if (g_ascii_isdigit(*text) || *text == '-') /* Damaged data could look like this. */
            doubt = "Assumed Avro's JSON encoding, because the data is a number as text, and no binary Avro";
    }
    *choice = as_json;
    header->is_json = true;
    return doubt;
}
