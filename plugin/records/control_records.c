/* control_records.c
 * Keys and values of control records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "control_records.h"

#include "conversation/newer_versions.h"
#include "embedded/embedded.h"
#include "embedded/internal_topics.h"
#include "messages.h"

/* Types with the version in front of the schema's fields (KIP-98); in others it is the first field. */
enum { ABORT, COMMIT };

#define KEY_LENGTH 4
#define VERSION_LENGTH 2

static void
handle_role(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    if (role == KAFKA_CONTROL_RECORD_TYPE)
        *(int32_t *)r->context = (int32_t)value->number;
}

int32_t
kafka_show_control_key(kafka_reader *r, proto_tree *tree, const kafka_value *key)
{
    int32_t type = KAFKA_NO_CONTROL_TYPE;
    kafka_embedded p;

    if (!kafka_embedded_open(&p, r, tree, key))
        return type;
    p.reader.is_stored = true;
    if (key->length < KEY_LENGTH) {
        kafka_embedded_unknown(&p, "Too short for the version and type in the key of a control record");
        return type;
    }
    kafka_tell_roles(&p.reader, handle_role, &type);
    kafka_embedded_add_subtree(&p);
    kafka_embedded_show(&p, &kafka_control_record_key, kafka_control_record_key.versions.last);
    return type;
}

const char *
kafka_marker_name(int32_t type)
{
    return type == COMMIT ? "COMMIT" : type == ABORT ? "ABORT" : NULL;
}

const char *
kafka_control_record_name(int32_t type)
{
    if (type < 0 || (uint32_t)type >= kafka_control_record_count || !kafka_control_records[type])
        return NULL;
    return kafka_marker_name(type) ? kafka_marker_name(type) : kafka_control_records[type]->name;
}

static void
show_unframed(kafka_embedded *p, const kafka_message *message)
{
    int16_t version = p->value->length < VERSION_LENGTH ? -1 : tvb_get_ntohis(p->reader.tvb, (int)p->reader.offset);
    int16_t layout = kafka_embedded_version(p, 0, message, version);

    if (layout < 0) {
        kafka_embedded_unknown(p, "Does not decode as %s v%d", message->name, version);
        return;
    }
    kafka_embedded_add_subtree(p);
    if (layout != version)
        kafka_show_assumed_version(&p->reader, p->tree, message->name, version, layout);
    kafka_embedded_show(p, message, layout);
}

void
kafka_show_control_value(kafka_reader *r, proto_tree *tree, int32_t type, const kafka_value *value)
{
    kafka_embedded p;

    if (type == KAFKA_NO_CONTROL_TYPE || !kafka_embedded_open(&p, r, tree, value))
        return;
    p.reader.is_stored = true;
    if (type < 0 || (uint32_t)type >= kafka_control_record_count || !kafka_control_records[type])
        kafka_embedded_unknown(&p, "Unknown control record type %d", type);
    else if (type == ABORT || type == COMMIT)
        kafka_embedded_show_versioned(&p, kafka_control_records[type], KAFKA_CERTAIN);
    else
        show_unframed(&p, kafka_current_message(kafka_control_records[type]));
}
