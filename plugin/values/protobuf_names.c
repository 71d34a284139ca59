/* protobuf_names.c
 * The name of a message type in Wireshark's Protobuf search path
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "protobuf_names.h"

#include <string.h>
#include <wsutil/str_util.h>

#include "protobuf_links.h"
#include "report.h"
#include "wireshark/output.h"

#define KEY_MESSAGE "message %s"
#define FETCH       "Run kafkashark fetch-schemas again"
#define REBUILD     "Run kafkashark fetch-schemas --offline on the schema folder"

void
kafka_claim_protobuf_names(kafka_schema *schema)
{
    const kafka_message_types *types = kafka_schema_messages(schema);
    const char *name;

    for (uint32_t i = 0; (name = kafka_message_type_numbered(types, i)); i++)
        kafka_schema_set_key(schema, KEY_MESSAGE, name);
}

/* Versions of one subject are compatible, so they agree on what a field number means. */
static bool
is_related(const kafka_schema *owner, const kafka_schema *schema, const char *topic)
{
    if (owner->digest == schema->digest || !owner->subject)
        return true;
    if (schema->subject)
        return strcmp(owner->subject, schema->subject) == 0;
    return g_str_has_prefix(owner->subject, topic) && strrchr(owner->subject, '-') == owner->subject + strlen(topic);
}

/* Does a filter, a column or -e name a field of Wireshark's dissector? Lists of records take nothing from those. */
static bool
has_named_fields(proto_tree *tree)
{
    if (!tree || kafka_current_report)
        return false;
    if (is_visible(tree))
        kafka_mark_printed_fields(tree);
    return kafka_is_named(proto_get_id_by_filter_name("protobuf"));
}

kafka_protobuf_source
kafka_find_protobuf_source(const kafka_reader *r, proto_tree *tree, kafka_schema *schema, const char *message,
                           const char *topic)
{
    wmem_allocator_t *pool = r->pinfo->pool;
    const char *prefix = schema->protobuf_prefix;
    kafka_protobuf_source source = { .declared = kafka_find_declared_type(schema, message),
                                     .argument =
                                         wmem_strconcat(pool, "message,", prefix ? prefix : "", message, NULL) };

    if (prefix)
        return source;

    kafka_schema *owner = kafka_schema_find(KAFKA_SCHEMAS_OF_FOLDER, wmem_strdup_printf(pool, KEY_MESSAGE, message));
    bool is_foreign = owner && !is_related(owner, schema, topic);
    bool is_other = owner && !kafka_have_same_fields(kafka_schema_messages(owner), kafka_schema_messages(schema));
    const char *remedy = schema->source == KAFKA_SCHEMAS_OF_FOLDER ? REBUILD : FETCH;

    /* Where the names and types come from the schema itself, only filters on the dissector's fields are in doubt. */
    bool is_lacking = is_foreign || is_other || (!owner && schema->is_left_out);
    bool is_in_doubt = is_lacking && (!source.declared || has_named_fields(tree));

    source.is_other_version = source.declared && is_other;
    if (is_foreign || (is_other && !is_in_doubt)) /* The dissector might find faults in valid data. */
        source.argument = NULL;
    if (!is_in_doubt)
        return source;
    if (is_foreign)
        kafka_add_doubt(r, tree, KAFKA_AMBIGUOUS_SCHEMA, "No field names: %s and %s both define %s. %s", schema->origin,
                        owner->origin, message, remedy);
    else if (is_other)
        kafka_add_doubt(r, tree, KAFKA_ASSUMED_SCHEMA, "Field names are from %s, another version of %s. %s",
                        owner->origin, message, remedy);
    else
        kafka_add_doubt(r, tree, KAFKA_IGNORED_SCHEMA,
                        "The folder's Protobuf search path lacks the field names of %s. %s", schema->origin, remedy);
    return source;
}
