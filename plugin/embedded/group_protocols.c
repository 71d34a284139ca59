/* group_protocols.c
 * Metadata and assignments of group members: consumers, Connect, Streams
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "group_protocols.h"

#include "embedded.h"
#include "conversation/apis.h"
#include "types/json_writer.h"
#include "types/summary.h"
#include "types/text.h"
#include "wireshark/dependencies.h"

#define LONGEST_ASSIGNMENT 170          /* bytes in a label, which also has the names of the field and the structure */

/* What is known about a group, in file scope. Once it has another protocol, that is another one of these. */
struct kafka_group {
    const char *id;
    const char *type;                   /* protocol type; NULL: unknown */
    const char *name;                   /* name of the chosen protocol */
    uint32_t type_frame, name_frame;    /* where they were learned */
};

static wmem_map_t *groups;              /* group id -> kafka_group */

/* The structures that group members exchange, by protocol type. */
static const struct {
    const char *type;
    const kafka_message *metadata;
    const kafka_message *assignment;
} protocols[] = {
    { "consumer", &kafka_consumer_protocol_subscription, &kafka_consumer_protocol_assignment },
    { "connect", &kafka_connect_metadata, &kafka_connect_assignment },
};

/* The user data in a consumer's subscription or assignment, by the assignor's name. */
static const struct {
    const char *name;
    const kafka_message *subscription;
    const kafka_message *assignment;
    bool begins_with_version;           /* an int32, which is one of the fields */
} assignors[] = {
    { "stream", &kafka_subscription_info_data, &kafka_streams_assignment_info, true },
    { "sticky", &kafka_sticky_assignor_data, NULL, false },
    { "cooperative-sticky", &kafka_cooperative_sticky_assignor_data, NULL, false },
};

/* The partitions of an assignment, for its own line and that of its member. */
typedef struct {
    bool is_known;
    int64_t count;
    kafka_value topic;
    kafka_line names;
} assigned_partitions;

/* The context of the role callback for the content of a field. */
typedef struct {
    const char *name;                   /* name of the protocol; NULL: unknown */
    bool is_assignment;
    const kafka_group_protocol *message;
    assigned_partitions *assigned;      /* NULL: no line shows them */
    bool skips_user_data;
} payload_context;

void
kafka_register_group_protocols(void)
{
    groups = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), wmem_str_hash, g_str_equal);
}

/* ----------------------------------------------------------------------------------------------------------- groups */

/* The group that the message is about, as it was then; NULL if it is unknown. */
static kafka_group *
group_of(kafka_group_protocol *p, const kafka_reader *r)
{
    if (!p->has_group) {
        const char *id = kafka_name_text(&p->group_id, r);
        p->has_group = true;
        p->group = p->exchange && (!id || PINFO_FD_VISITED(r->pinfo)) ? p->exchange->group : NULL;
        if (!p->group && id)
            p->group = (kafka_group *)wmem_map_lookup(groups, id);
    }
    return p->group;
}

static void
set_group(kafka_group_protocol *p, const kafka_reader *r, const kafka_value *value)
{
    p->has_group = false;
    p->group_id = kafka_name_at(value, KAFKA_LONGEST_NAME);
    p->type = p->name = (kafka_name){ 0 };
    if (PINFO_FD_VISITED(r->pinfo) || !p->exchange || p->group_id.length == 0)
        return;

    int16_t api_key = p->exchange->api_key;
    bool unnamed_in_response = api_key == KAFKA_API_JOIN_GROUP || api_key == KAFKA_API_SYNC_GROUP;
    if (!p->is_request || !unnamed_in_response)
        return;
    if (!group_of(p, r)) {
        p->group = wmem_new0(wmem_file_scope(), kafka_group);
        p->group->id = wmem_strdup(wmem_file_scope(), kafka_name_text(&p->group_id, r));
        wmem_map_insert(groups, p->group->id, p->group);
    }
    p->exchange->group = p->group;
}

/* The message says the protocol's type, or its name. Earlier ones are about the group as it was. */
static void
remember(kafka_group_protocol *p, const kafka_reader *r, kafka_name *name)
{
    kafka_group *group = group_of(p, r);
    const char *said = group && !PINFO_FD_VISITED(r->pinfo) ? kafka_name_text(name, r) : NULL;
    const char *known = !said ? NULL : name == &p->type ? group->type : group->name;

    if (!said || (known && strcmp(known, said) == 0))
        return;
    if (p->is_credible && !p->is_credible(p->context))
        return;
    if (known) {
        p->group = group = (kafka_group *)wmem_memdup(wmem_file_scope(), group, sizeof *group);
        wmem_map_insert(groups, group->id, group);
        if (p->exchange)
            p->exchange->group = group;
    }
    *(name == &p->type ? &group->type : &group->name) = wmem_strdup(wmem_file_scope(), said);
    *(name == &p->type ? &group->type_frame : &group->name_frame) = r->pinfo->num;
}

void
kafka_depend_on_group(packet_info *pinfo, const kafka_exchange *exchange)
{
    if (!exchange->group || exchange->api_key == KAFKA_API_JOIN_GROUP) /* that exchange names both itself */
        return;
    kafka_depend_on(pinfo, exchange->group->type_frame);
    kafka_depend_on(pinfo, exchange->group->name_frame);
}

static void
set_type(kafka_group_protocol *p, const kafka_reader *r, const kafka_value *value)
{
    p->type = kafka_name_at(value, KAFKA_LONGEST_NAME);
    remember(p, r, &p->type);
}

static void
set_name(kafka_group_protocol *p, const kafka_reader *r, const kafka_value *value)
{
    bool is_proposal = p->is_request && p->exchange && p->exchange->api_key == KAFKA_API_JOIN_GROUP;

    p->name = kafka_name_at(value, KAFKA_LONGEST_NAME);
    if (!is_proposal)
        remember(p, r, &p->name);
}

/* The protocol type, from the message or from earlier ones of the group; NULL if it is unknown. */
static const char *
type_of(kafka_group_protocol *p, const kafka_reader *r)
{
    const char *type = kafka_name_text(&p->type, r);

    return type ? type : group_of(p, r) ? group_of(p, r)->type : NULL;
}

static const char *
name_of(kafka_group_protocol *p, const kafka_reader *r)
{
    const char *name = kafka_name_text(&p->name, r);

    return name ? name : group_of(p, r) ? group_of(p, r)->name : NULL;
}

/* -------------------------------------------------------------------------------------------------------- user data */

/* Versions of structures without a version field are distinguished by their length. */
static bool
show_user_data(kafka_embedded *p, const kafka_message *message, bool begins_with_version, kafka_certainty certainty)
{
    message = kafka_current_message(message);

    int16_t first = message->versions.first, last = message->versions.last;

    if (begins_with_version) {
        int32_t version = p->value->length >= 4 ? tvb_get_ntohil(p->reader.tvb, (int)p->value->offset) : -1;
        if (version < first || version > last)
            last = -1;
        else
            first = last = (int16_t)version;
    }
    for (int16_t version = last; version >= first; version--) {
        if (kafka_embedded_fits(p, message, version)) {
            kafka_embedded_add_subtree(p);
            kafka_embedded_show(p, message, version);
            return true;
        }
    }
    if (certainty == KAFKA_CERTAIN)
        kafka_embedded_unknown(p, "Does not decode as any known version of %s", message->name);
    return false;
}

static void
show_user_data_of(kafka_embedded *p, const payload_context *context)
{
    kafka_certainty certainty = context->name ? KAFKA_CERTAIN : KAFKA_GUESSED;

    for (unsigned i = 0; i < array_length(assignors); i++) {
        const kafka_message *message = context->is_assignment ? assignors[i].assignment : assignors[i].subscription;
        bool may_be = context->name ? strcmp(context->name, assignors[i].name) == 0 : assignors[i].begins_with_version;

        if (message && may_be && show_user_data(p, message, assignors[i].begins_with_version, certainty))
            return;
    }
    kafka_show_text(p->item, &p->reader, p->value);
}

static void
add_assigned(assigned_partitions *assigned, const kafka_reader *r, kafka_role role, const kafka_value *value)
{
    assigned->is_known |= role == KAFKA_ASSIGNED_PARTITIONS;
    if (role == KAFKA_TOPIC_NAME)
        assigned->topic = *value;
    if (role != KAFKA_PARTITION)
        return;
    if (assigned->names.length < KAFKA_LONGEST_LINE) {
        kafka_append(&assigned->names, assigned->count > 0 ? ", " : "");
        kafka_append(&assigned->names, assigned->topic.length > 0 ? kafka_string_of(r, &assigned->topic) : "");
        kafka_append_number(&assigned->names, "-", value->number);
    }
    assigned->count++;
}

/* "2 partitions (orders-0, orders-1)" */
static void
summarize_assigned(assigned_partitions *assigned, kafka_embedded *p, const kafka_reader *r)
{
    kafka_line line;

    kafka_begin_line(&line, assigned->count == 0 ? "no partitions" : "");
    if (assigned->count > 0) {
        kafka_append_digits(&line, assigned->count);
        kafka_append(&line, assigned->count == 1 ? " partition (" : " partitions (");
        kafka_append(&line, kafka_line_text(&assigned->names));
        kafka_append(&line, ")");
    }
    kafka_embedded_describe(p, kafka_escape(r, kafka_line_text(&line), LONGEST_ASSIGNMENT));
    if (r->summary && !r->summary->is_for_info)
        kafka_summarize_text(r->summary, r, KAFKA_MEMBER_ASSIGNMENT, kafka_line_text(&line));
}

/* The role callback for the content of a field. */
static void
handle_payload_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    const payload_context *context = (const payload_context *)r->context;
    payload_context in_user_data = { NULL, false, context->message, NULL, false };
    kafka_embedded p;

    switch (role) {
    case KAFKA_USER_DATA:
        if (context->skips_user_data || !kafka_embedded_open(&p, r, tree, value))
            break;
        kafka_tell_roles(&p.reader, handle_payload_role, &in_user_data);
        show_user_data_of(&p, context);
        break;
    case KAFKA_CONNECT_ALLOCATION:
        if (kafka_embedded_open(&p, r, tree, value))
            kafka_embedded_show_versioned(&p, &kafka_connect_assignment, KAFKA_LENIENT);
        break;
    case KAFKA_TEXT_BYTES:
        kafka_show_text(value->item, r, value);
        break;
    case KAFKA_ASSIGNED_PARTITIONS:
    case KAFKA_SUBSCRIBED_TOPIC:
    case KAFKA_TOPIC_NAME:
    case KAFKA_PARTITION:
        if (context->assigned)
            add_assigned(context->assigned, r, role, value);
        if (context->message->on_topic)
            context->message->on_topic(context->message->context, r, role, value, context->is_assignment);
        break;
    default:
        break;
    }
}

/* ----------------------------------------------------------------------------------------- metadata and assignments */

/* Members may exchange any bytes. Those that end before the version and the first count deserve no leniency. */
static bool
show_as(kafka_embedded *p, unsigned protocol, bool is_assignment, kafka_certainty certainty)
{
    if (certainty == KAFKA_LENIENT && left(&p->reader) < sizeof(int16_t) + sizeof(int32_t))
        certainty = KAFKA_CERTAIN;
    return kafka_embedded_show_versioned(
        p, is_assignment ? protocols[protocol].assignment : protocols[protocol].metadata, certainty);
}

static void
show_of_member(kafka_group_protocol *e, kafka_reader *r, proto_tree *tree, const kafka_value *value, bool is_assignment)
{
    const char *type = type_of(e, r);
    bool has_line = is_assignment && is_visible(tree);
    assigned_partitions *assigned = has_line ? wmem_new0(r->pinfo->pool, assigned_partitions) : NULL;
    payload_context context = { name_of(e, r), is_assignment, e, assigned,
                                !is_assignment && !tree && !e->reads_subscriptions && !e->json };
    kafka_embedded p;

    if (!kafka_embedded_open(&p, r, tree, value))
        return;
    kafka_tell_roles(&p.reader, handle_payload_role, &context);
    if (e->json) {
        p.reader.json = e->json;
        kafka_attach_json(&p.reader);
    }
    for (unsigned i = 0; i < array_length(protocols); i++) {
        bool certain = type && strcmp(type, protocols[i].type) == 0;
        if (certain || !type) {
            bool is_shown = show_as(&p, i, is_assignment, certain ? KAFKA_LENIENT : KAFKA_GUESSED);
            if (is_shown && assigned && assigned->is_known && p.reader.failure == KAFKA_FINE)
                summarize_assigned(assigned, &p, r);
            if (is_shown || certain)
                return;
        }
    }
    kafka_show_text(p.item, r, value);
}

const char *
kafka_missing_member_fields(kafka_group_protocol *e, const kafka_reader *r, const kafka_value *metadata)
{
    const char *type = type_of(e, r);
    kafka_embedded p;

    for (unsigned i = 0; type && i < array_length(protocols); i++)
        if (strcmp(type, protocols[i].type) == 0 && kafka_embedded_open(&p, r, NULL, metadata))
            return kafka_embedded_missing_fields(&p, protocols[i].metadata);
    return NULL;
}

void
kafka_group_protocol_field(kafka_group_protocol *e, kafka_reader *r, proto_tree *tree, kafka_role role,
                           const kafka_value *value)
{
    kafka_embedded p;

    switch (role) {
    case KAFKA_GROUP_ID:
        set_group(e, r, value);
        break;
    case KAFKA_PROTOCOL_TYPE:
        set_type(e, r, value);
        break;
    case KAFKA_PROTOCOL_NAME:
        set_name(e, r, value);
        break;
    case KAFKA_PROTOCOL_METADATA:
    case KAFKA_MEMBER_METADATA:
        if (tree || e->reads_subscriptions || e->json || e->reads_first_topics)
            show_of_member(e, r, tree, value, false);
        e->reads_first_topics = false;
        break;
    case KAFKA_MEMBER_ASSIGNMENT:
        if (tree || e->on_topic || e->json)
            show_of_member(e, r, tree, value, true);
        break;
    case KAFKA_USER_DATA: /* of a subscription or assignment that is not within a message */
    case KAFKA_CONNECT_ALLOCATION: {
        kafka_reader member = *r;
        member.context = &(payload_context){ .message = e, .is_assignment = r->message == protocols[0].assignment };
        handle_payload_role(&member, tree, role, value);
        break;
    }
    case KAFKA_EMBEDDED_PRINCIPAL:
        /* Brokers can have another serializer (principal.builder.class). */
        if (tree && kafka_embedded_open(&p, r, tree, value))
            kafka_embedded_show_versioned(&p, &kafka_default_principal_data, KAFKA_GUESSED);
        break;
    case KAFKA_TEXT_BYTES:
        kafka_show_text(value->item, r, value);
        break;
    default:
        break;
    }
}
