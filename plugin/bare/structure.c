/* structure.c
 * Batches and other structures without a message around them
 *
 * python/kafkashark/pasted/capture.py writes each as "Exported PDU" packets, which are never stored. They begin with:
 *
 *   int8    flags: CONTINUES and OF_METADATA_LOG
 *   int8    how it is read: see `framing`
 *   int16   its version
 *   int16   the length of the name of its schema, followed by that name
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "structure.h"

#include <epan/exceptions.h>
#include <epan/packet.h>
#include <epan/reassemble.h>

#include "conversation/apis.h"
#include "conversation/topic_ids.h"
#include "embedded/embedded.h"
#include "embedded/group_protocols.h"
#include "embedded/internal_topics.h"
#include "kafka07/message_set.h"
#include "loading/overlay_fields.h"
#include "logs/log_packet.h"
#include "message/message_json.h"
#include "types/fields.h"
#include "types/item_facts.h"
#include "wireshark/builtin.h"

#define NAME_OFFSET     6
#define CONTINUES       1 /* the structure continues in the next packet */
#define OF_METADATA_LOG 2 /* its records are those of KAFKA_METADATA_TOPIC */

typedef enum {
    FIELDS_ALONE,
    AFTER_TYPE,
    AFTER_VERSION,
    AFTER_METADATA_FRAME,
    WITH_OWN_VERSION,
    RECORDS,
    LEGACY_MESSAGES
} framing;

static reassembly_table parts;

static void
handle_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    if (role == KAFKA_LEGACY_MESSAGES)
        kafka_legacy_show_messages(r, tree, value, &(kafka_legacy_origin){ NULL, KAFKA_NO_OFFSET, true });
    else
        kafka_group_protocol_field((kafka_group_protocol *)r->context, r, tree, role, value);
}

static void
show_fields(kafka_reader *r, proto_tree *tree, framing how, const kafka_message *message, int16_t version)
{
    if (how == AFTER_TYPE || how == AFTER_VERSION)
        kafka_int16(r, tree, how == AFTER_TYPE ? hf_kafka_content_type : hf_kafka_content_version, KAFKA_NO_ROLE);
    else if (how == AFTER_METADATA_FRAME)
        kafka_show_metadata_frame(r, tree);
    if (r->json)
        kafka_begin_json_part(r, true);
    kafka_read_message(r, tree, message, version);
    kafka_show_remaining(r, tree);
}

/* The JSON of a structure has no records, which -z kafka,records prints. */
static void
show_records(kafka_reader *r, proto_tree *tree, framing how)
{
    kafka_reader content = *r;

    content.json = NULL;
    if (how == RECORDS) {
        kafka_show_records(&content, tree, 0, r->end);
        kafka_report_logged_records(&content, NULL, r->topic, r->topic ? 0 : KAFKA_ABSENT);
    } else {
        handle_role(&content, tree, KAFKA_LEGACY_MESSAGES, &(kafka_value){ .length = (int32_t)r->end });
    }
    r->offset = r->end;
}

static void
show_structure(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, framing how, const kafka_message *message,
               int16_t version, const char *topic)
{
    kafka_group_protocol group = { .exchange = NULL };
    kafka_reader r;

    kafka_show_tree_for_facts(tree);
    kafka_reader_init(&r, tvb, pinfo);
    r.topic = topic;
    kafka_tell_roles(&r, handle_role, &group);
    kafka_begin_message_json(&r, false);
    kafka_begin_wire_view(tvb, tree, pinfo->num);

    proto_tree *subtree = proto_item_add_subtree(proto_tree_add_item(tree, proto_kafka, tvb, 0, -1, ENC_NA), ett_kafka);
    kafka_note_message(subtree, "Kafka");
    TRY
    {
        if (how == RECORDS || how == LEGACY_MESSAGES)
            show_records(&r, subtree, how);
        else
            show_fields(&r, subtree, how, message, version);
    }
    FINALLY
    {
        if (r.json)
            kafka_end_structure_json(&r, message, version);
        if (kafka_current_wire_view)
            kafka_end_wire_view(subtree);
    }
    ENDTRY;
}

/* Returns the schema with this name, also of an overlay; NULL if it lacks the version. */
static const kafka_message *
schema_of(const char *name, int16_t version)
{
    const kafka_message *message = kafka_find_record_schema(name);

    if (!message) {
        const kafka_message *generated = kafka_generated_message(name);
        message = generated ? kafka_current_message(generated) : NULL;
    }
    return message && kafka_has_version(message, version) ? kafka_in_version(message, version) : NULL;
}

static int
dissect_structure(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data _U_)
{
    unsigned length = tvb_reported_length(tvb);
    if (length < NAME_OFFSET || length - NAME_OFFSET < tvb_get_ntohs(tvb, 4))
        return 0;

    uint8_t flags = tvb_get_uint8(tvb, 0);
    bool continues = (flags & CONTINUES) != 0;
    const char *topic = (flags & OF_METADATA_LOG) != 0 ? KAFKA_METADATA_TOPIC : NULL;
    int16_t version = tvb_get_ntohis(tvb, 2);
    int name_length = tvb_get_ntohs(tvb, 4), start = NAME_OFFSET + name_length;
    const kafka_message *message =
        schema_of((const char *)tvb_get_string_enc(pinfo->pool, tvb, NAME_OFFSET, name_length, ENC_ASCII), version);
    if (!message)
        return 0;

    fragment_head *all = fragment_add_seq_next(&parts, tvb, start, pinfo, 0, NULL,
                                               (uint32_t)tvb_reported_length_remaining(tvb, start), continues);
    if (all && !continues) {
        tvbuff_t *whole = all->next ? tvb_new_chain(tvb, all->tvb_data) : tvb_new_subset_remaining(tvb, start);
        show_structure(whole, pinfo, tree, (framing)tvb_get_uint8(tvb, 1), message, version, topic);
    }
    return (int)tvb_captured_length(tvb);
}

void
kafka_register_bare_structures(void)
{
    reassembly_table_register(&parts, &addresses_reassembly_table_functions);
    register_dissector("kafkashark.structure", dissect_structure, proto_kafka);
}
