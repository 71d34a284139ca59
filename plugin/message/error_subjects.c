/* error_subjects.c
 * The topics, partitions and groups that error codes apply to: kafka.error.topic, .partition and .group
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "error_subjects.h"

#include "conversation/topic_ids.h"
#include "types/ascii.h"
#include "types/labels.h"
#include "types/line.h"
#include "wireshark/item_limit.h"
#include "wireshark/referenced.h"
#include "wireshark/registrar.h"

/* The search for all error codes of a message ends after this many steps. Each topic that it looks at is one. */
#define MAX_STEPS     50000000
#define SUBJECT_STEPS 50 /* for each subject that it finds, so there are at most a million */

static int hf_topic = -1;
static int hf_partition = -1;
static int hf_group = -1;

static hf_register_info fields[] = {
    { &hf_topic,
      { "Topic of the error", "kafka.error.topic", FT_STRING, BASE_NONE, NULL, 0,
        "Topic that an error code applies to, or its ID if the name is unknown", HFILL } },
    { &hf_partition,
      { "Partition of the error", "kafka.error.partition", FT_STRING, BASE_NONE, NULL, 0,
        "Topic and partition that an error code applies to, such as orders-3", HFILL } },
    { &hf_group,
      { "Group of the error", "kafka.error.group", FT_STRING, BASE_NONE, NULL, 0, "Group that an error code applies to",
        HFILL } },
};

#define NO_POSITION (-1)

/* A topic, or without a name and an ID, a group that is the resource of an ACL or of settings. */
typedef struct {
    kafka_span name, group;
    const uint8_t *id; /* NULL: none */
    const int32_t *partitions;
    unsigned partition_count;
    int32_t acl_position; /* The results of CreateAcls and DeleteAcls are in the order of the request. */
} requested_topic;

/* One allocation, in which the partitions and then the texts follow the topics. */
struct kafka_requested {
    unsigned count;
    requested_topic topics[];
};

bool
kafka_wants_error_subjects(const proto_tree *tree)
{
    return tree && (kafka_is_referenced(tree, hf_topic) || kafka_is_referenced(tree, hf_partition) ||
                    kafka_is_referenced(tree, hf_group));
}

/* --------------------------------------------------------------------------------------------------------- requests */

/* The topics within the bytes that classic members exchange mean nothing to the broker. */
static bool
is_requested(const kafka_topic_row *topic)
{
    return (topic->origin == KAFKA_IN_BODY || topic->origin == KAFKA_IN_ENVELOPE) && !topic->is_forgotten &&
           (topic->name.length > 0 || topic->id);
}

static bool
is_resource_group(const kafka_field *field)
{
    return field->role == KAFKA_GROUP_ID && field->first_role != KAFKA_NO_ROLE && field->entry != 0;
}

static int32_t
acl_position(unsigned first_role, int32_t position)
{
    return first_role == KAFKA_ACL_RESOURCE_NAME ? position : NO_POSITION;
}

static const char *
copy_bytes(char **end, const void *bytes, size_t length)
{
    *end += length;
    return length > 0 ? memcpy(*end - length, bytes, length) : "";
}

static kafka_span
copy_span(char **end, kafka_span span)
{
    return (kafka_span){ copy_bytes(end, span.bytes, span.length), span.length, 0 };
}

/* NULL if the message names no topic. A group is copied once for all of its topics. */
static struct kafka_requested *
copy_requested(wmem_allocator_t *scope, const kafka_message_summary *message)
{
    const kafka_field *group = NULL;
    size_t topics = 0, partitions = 0, bytes = 0;

    for (const kafka_topic_row *topic = message->topics; topic; group = topic->group, topic = topic->next) {
        topics += is_requested(topic);
        bytes +=
            topic->name.length + GUID_LEN + (topic->group != group ? kafka_span_of(message, topic->group).length : 0);
    }
    for (const kafka_field *field = message->fields; field; field = field->next) {
        topics += is_resource_group(field);
        bytes += is_resource_group(field) ? kafka_span_of(message, field).length : 0;
    }
    if (topics == 0)
        return NULL;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        partitions++;

    struct kafka_requested *kept =
        wmem_alloc(scope, sizeof *kept + topics * sizeof(requested_topic) + partitions * sizeof(int32_t) + bytes);
    int32_t *numbers = (int32_t *)(kept->topics + topics);
    char *texts = (char *)(numbers + partitions);
    kafka_span group_name = kafka_span_from("");

    kept->count = 0;
    group = NULL;
    for (const kafka_topic_row *topic = message->topics; topic; group = topic->group, topic = topic->next) {
        if (topic->group != group)
            group_name = copy_span(&texts, kafka_span_of(message, topic->group));
        if (!is_requested(topic))
            continue;

        requested_topic *copy = &kept->topics[kept->count++];
        *copy = (requested_topic){ copy_span(&texts, topic->name),
                                   group_name,
                                   NULL,
                                   numbers,
                                   0,
                                   acl_position(topic->first_role, topic->position) };
        if (topic->id)
            copy->id = (const uint8_t *)copy_bytes(&texts, topic->id, GUID_LEN);
        for (const kafka_partition_row *row = topic->partitions; row && row->topic == topic; row = row->next)
            numbers[copy->partition_count++] = row->partition;
        numbers += copy->partition_count;
    }
    for (const kafka_field *field = message->fields; field; field = field->next)
        if (is_resource_group(field))
            kept->topics[kept->count++] = (requested_topic){
                .group = copy_span(&texts, kafka_span_of(message, field)),
                .acl_position = acl_position(field->first_role, field->position),
            };
    return kept;
}

/* -------------------------------------------------------------------------------------------------------- responses */

typedef struct {
    const kafka_message_summary *message;
    const struct kafka_requested *requested; /* NULL: nothing */
    const char *group;                       /* of the whole request; NULL: none */
    wmem_allocator_t *pool;
    unsigned steps; /* see MAX_STEPS */
} search;

static const char *
topic_text(wmem_allocator_t *pool, kafka_span name, const uint8_t *id)
{
    if (name.length > 0)
        return kafka_span_text(pool, name);

    const char *known = id ? kafka_topic_name(id) : NULL;
    if (known || !id)
        return known;

    char *text = wmem_alloc(pool, KAFKA_UUID_TEXT);
    kafka_format_uuid(text, id);
    return text;
}

/* An entry without a topic or group is about the ACL at its position. Others, such as log directories, have no subject.
 */
static void
add_requested(search *s, wmem_array_t *subjects, const kafka_error_row *error, const char *group)
{
    kafka_span wanted = kafka_span_of(s->message, error->group), last = wanted;

    for (unsigned i = 0; i < s->requested->count && s->steps++ < MAX_STEPS; i++) {
        const requested_topic *topic = &s->requested->topics[i];
        if (error->group ? !kafka_spans_equal(topic->group, wanted)
                         : error->entry != 0 && topic->acl_position != error->position)
            continue;
        if (!error->group && topic->group.length > 0 && topic->group.bytes != last.bytes)
            group = kafka_span_text(s->pool, last = topic->group);

        kafka_error_subject subject = { topic_text(s->pool, topic->name, topic->id), group, KAFKA_ABSENT, topic->id };
        for (unsigned j = 0; j < MAX(topic->partition_count, 1); j++) {
            subject.partition = j < topic->partition_count ? topic->partitions[j] : KAFKA_ABSENT;
            wmem_array_append_one(subjects, subject);
        }
        s->steps += SUBJECT_STEPS * MAX(topic->partition_count, 1);
    }
}

static void
find_subjects(search *s, kafka_error_row *error)
{
    kafka_error_subject own = {
        .topic = error->topic ? topic_text(s->pool, error->topic->name, error->topic->id) : NULL,
        .group = error->group ? kafka_span_text(s->pool, kafka_span_of(s->message, error->group)) : s->group,
        .partition = error->partition ? error->partition->partition : KAFKA_ABSENT,
        .topic_id = error->topic ? error->topic->id : NULL,
    };

    if (s->requested && !error->topic) {
        wmem_array_t *subjects = wmem_array_new(s->pool, sizeof own);
        add_requested(s, subjects, error, own.group);
        error->subjects = wmem_array_get_raw(subjects);
        error->subject_count = wmem_array_get_count(subjects);
        if (error->subject_count > 0)
            return;
    }
    error->subjects = wmem_memdup(s->pool, &own, sizeof own);
    error->subject_count = own.topic || own.group ? 1 : 0;
}

static void
show_text(proto_tree *tree, int hf, const kafka_reader *r, const kafka_error_row *error, const char *text)
{
    if (kafka_is_referenced(tree, hf))
        proto_item_set_generated(proto_tree_add_string(tree, hf, r->tvb, (int)error->at, 0, text));
}

static const char *
partition_text(wmem_allocator_t *pool, const kafka_error_subject *subject)
{
    kafka_line line;

    kafka_begin_line(&line, subject->topic);
    kafka_append_number(&line, "-", subject->partition);
    return line.length < KAFKA_LONGEST_LINE ? kafka_copy_text(pool, line.text, line.length)
                                            : wmem_strdup_printf(pool, "%s-%d", subject->topic, subject->partition);
}

/* Only a visible tree has an item for each code. False if the tree has no room for all subjects. */
static bool
show_subjects(const kafka_reader *r, proto_tree *tree, const kafka_error_row *error)
{
    const kafka_error_subject *last = NULL;

    if (is_visible(tree) && error->item)
        tree = proto_item_get_subtree(error->item) ? error->item : tree;
    for (const kafka_error_subject *one = error->subjects; one < error->subjects + error->subject_count; last = one++) {
        if (kafka_tree_is_nearly_full(tree))
            return false;
        if (one->group && (!last || g_strcmp0(one->group, last->group) != 0))
            show_text(tree, hf_group, r, error, one->group);
        if (one->topic && (!last || g_strcmp0(one->topic, last->topic) != 0))
            show_text(tree, hf_topic, r, error, one->topic);
        if (one->topic && one->partition >= 0)
            show_text(tree, hf_partition, r, error, partition_text(r->pinfo->pool, one));
    }
    return true;
}

static G_GNUC_NO_INLINE void
end_errors(kafka_message_summary *message, const kafka_exchange *exchange, const kafka_reader *r, proto_tree *tree)
{
    search s = { .message = message, .pool = r->pinfo->pool };
    bool is_complete = true;

    s.requested = exchange ? exchange->requested : copy_requested(s.pool, message);
    if (exchange && !exchange->has_party_in_entry)
        s.group = kafka_parties_of(exchange)->group_id;
    for (kafka_error_row *error = message->errors; error; error = error->next) {
        find_subjects(&s, error);
        is_complete = is_complete && (!tree || show_subjects(r, tree, error));
    }
    if (!is_complete || s.steps > MAX_STEPS)
        kafka_add_loss(tree, r->pinfo, r->tvb, 0, "Not all error codes have their topics, partitions and groups");
}

void
kafka_end_error_subjects(kafka_message_summary *message, kafka_exchange *exchange, const kafka_reader *r,
                         proto_tree *tree)
{
    if (message->is_request) {
        if (exchange && !exchange->requested)
            exchange->requested = copy_requested(wmem_file_scope(), message);
        return;
    }
    if (message->errors)
        end_errors(message, exchange, r, kafka_wants_error_subjects(tree) ? tree : NULL);
}

void
kafka_forget_requested(kafka_exchange *exchange)
{
    wmem_free(wmem_file_scope(), exchange->requested);
    exchange->requested = NULL;
}

void
kafka_register_error_subjects(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
}
