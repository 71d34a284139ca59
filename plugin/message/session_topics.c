/* session_topics.c
 * The topics of its session, for an incremental Fetch that does not list them (KIP-227)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "session_topics.h"

#include "cluster/connections.h"
#include "messages.h"
#include "places.h"
#include "types/ascii.h"
#include "types/role_fields.h"
#include "types/text.h"
#include "wireshark/dependencies.h"
#include "wireshark/item_limit.h"
#include "wireshark/needs.h"
#include "wireshark/passes.h"

#define MIN_SWEEP    1024 /* sessions from which a single pass looks for those of closed connections */
#define MAX_CHAIN    100  /* changes that an export keeps; a busy consumer changes its session with each request */
#define MAX_OUTLINES 64   /* that a single pass keeps of a session, for the responses that are still to come */

typedef struct {
    char *name; /* NULL: it has an ID */
    uint8_t id[GUID_LEN];
    unsigned position;      /* in session.topics */
    GHashTable *partitions; /* a set: those in the session after the last request */
    GArray *changes;        /* unsigned: the numbers of the requests with which it entered and left, in turn */
    uint64_t listed_in;     /* see `dissections` */
} session_topic;

/* What the columns show of a session. It spares each message a walk over all topics. */
typedef struct {
    unsigned request; /* the number of the request from which it holds */
    unsigned count;   /* of the topics in the session */
    const session_topic *first[KAFKA_MAX_NAMED];
} session_outline;

/* A client has one session on a connection at a time. */
typedef struct {
    uint64_t connection;
    GPtrArray *topics;    /* session_topic, in the order of their appearance */
    GHashTable *by_key;   /* see key_of() */
    GPtrArray *metadata;  /* those among them that are KRaft's metadata log */
    GTree *members;       /* those in the session after the last request, in the same order, as keys */
    GArray *outlines;     /* session_outline, one for each request that has changed it */
    uint32_t last_change; /* the frame of the last request that changed the partitions; it needs the earlier ones */
    unsigned chain;       /* the number of those requests */
} session;

static GHashTable *sessions; /* by the connection's ID */
static unsigned next_sweep = MIN_SWEEP;
static uint64_t dissections; /* counts the calls of show_topics() */

/* Statistics and graphs look only at this one of the fields that are named kafka.topic_name. */
static int
topic_name_field(void)
{
    return kafka_fields_of_role(KAFKA_TOPIC_NAME)[0]->id;
}

static void
free_topic(void *data)
{
    session_topic *topic = data;

    g_hash_table_destroy(topic->partitions);
    g_array_unref(topic->changes);
    g_free(topic->name);
    g_free(topic);
}

static void
free_session(void *data)
{
    session *one = data;

    g_hash_table_destroy(one->by_key);
    g_tree_destroy(one->members);
    g_array_unref(one->outlines);
    g_ptr_array_unref(one->metadata);
    g_ptr_array_unref(one->topics);
    g_free(one);
}

static gboolean
is_closed(void *connection, void *one _U_, void *data _U_)
{
    return !kafka_open_connection((kafka_connection_ref){ .id = *(const uint64_t *)connection });
}

static int
compare_topics(const void *first, const void *second)
{
    const session_topic *a = first, *b = second;

    return (a->position > b->position) - (a->position < b->position);
}

/* NULL if only the ID is known. */
static const char *
name_of(const session_topic *topic)
{
    return topic->name ? topic->name : kafka_topic_name(topic->id);
}

static session *
new_session(uint64_t connection)
{
    session *one = g_new0(session, 1);

    if (kafka_is_only_pass && g_hash_table_size(sessions) >= next_sweep) {
        g_hash_table_foreach_remove(sessions, is_closed, NULL);
        next_sweep = MAX(2 * g_hash_table_size(sessions), MIN_SWEEP);
    }
    one->connection = connection;
    one->topics = g_ptr_array_new_with_free_func(free_topic);
    one->by_key = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, NULL);
    one->metadata = g_ptr_array_new();
    one->members = g_tree_new(compare_topics);
    one->outlines = g_array_new(false, false, sizeof(session_outline));
    g_hash_table_insert(sessions, &one->connection, one);
    return one;
}

/* In packet scope. */
static const char *
key_of(wmem_allocator_t *pool, const kafka_topic_row *row)
{
    return row->id ? bytes_to_str(pool, row->id, GUID_LEN) : kafka_span_text(pool, row->name);
}

static session_topic *
topic_of(session *one, wmem_allocator_t *pool, const kafka_topic_row *row)
{
    const char *key = key_of(pool, row);
    session_topic *topic = g_hash_table_lookup(one->by_key, key);

    if (topic || row->is_forgotten || row->name.length > KAFKA_LONGEST_TOPIC || !*key)
        return topic;
    topic = g_new0(session_topic, 1);
    if (row->id)
        memcpy(topic->id, row->id, GUID_LEN);
    else
        topic->name = g_strdup(key);
    topic->partitions = g_hash_table_new(NULL, NULL);
    topic->changes = g_array_new(false, false, sizeof(unsigned));
    g_hash_table_insert(one->by_key, g_strdup(key), topic);
    topic->position = one->topics->len;
    g_ptr_array_add(one->topics, topic);
    if (g_strcmp0(name_of(topic), KAFKA_METADATA_TOPIC) == 0)
        g_ptr_array_add(one->metadata, topic);
    return topic;
}

/* Notes whether the topic enters or leaves the session with this request. */
static void
note_change(session *one, session_topic *topic, unsigned request)
{
    bool is_member = g_hash_table_size(topic->partitions) > 0;

    if (is_member == (topic->changes->len % 2 == 1))
        return;
    if (is_member)
        g_tree_insert(one->members, topic, NULL);
    else
        g_tree_remove(one->members, topic);
    if (kafka_is_only_pass && topic->changes->len > 3)
        g_array_remove_range(topic->changes, 0, 2);
    g_array_append_val(topic->changes, request);
}

/* The outline after a request; NULL if the session had no topics until then. `one` may be NULL. */
static const session_outline *
outline_at(const session *one, unsigned request)
{
    unsigned low = 0, high = one ? one->outlines->len : 0;

    while (low < high) {
        unsigned middle = low + (high - low) / 2;
        if (g_array_index(one->outlines, session_outline, middle).request <= request)
            low = middle + 1;
        else
            high = middle;
    }
    return low > 0 ? &g_array_index(one->outlines, session_outline, low - 1) : NULL;
}

static gboolean
add_to_outline(void *topic, void *value _U_, void *data)
{
    session_outline *outline = data;

    outline->first[outline->count++] = topic;
    return outline->count == KAFKA_MAX_NAMED;
}

static void
note_outline(session *one, unsigned request)
{
    const session_outline *last = outline_at(one, request);
    session_outline outline = { .request = request };

    g_tree_foreach(one->members, add_to_outline, &outline);
    outline.count = (unsigned)g_tree_nnodes(one->members);
    if (last && last->count == outline.count && memcmp(last->first, outline.first, sizeof outline.first) == 0)
        return;
    if (kafka_is_only_pass && one->outlines->len == MAX_OUTLINES)
        g_array_remove_index(one->outlines, 0);
    g_array_append_val(one->outlines, outline);
}

static gboolean
clear_member(void *data, void *value _U_, void *cleared)
{
    session_topic *topic = data;

    g_hash_table_remove_all(topic->partitions);
    *(GSList **)cleared = g_slist_prepend(*(GSList **)cleared, topic);
    return false;
}

/* A full request has the epoch 0 if it opens a session, and -1 if it wants none. */
static void
apply_request(session *one, const kafka_dissection *m, int64_t epoch)
{
    packet_info *pinfo = m->reader.pinfo;
    bool has_changed = epoch <= 0;
    GSList *cleared = NULL;

    if (epoch <= 0)
        g_tree_foreach(one->members, clear_member, &cleared);
    for (const kafka_topic_row *listed = epoch >= 0 ? m->builder.summary.topics : NULL; listed; listed = listed->next) {
        session_topic *topic = topic_of(one, pinfo->pool, listed);
        if (!topic)
            continue;
        for (const kafka_partition_row *row = listed->partitions; row && row->topic == listed; row = row->next) {
            if (listed->is_forgotten)
                has_changed |= g_hash_table_remove(topic->partitions, GINT_TO_POINTER(row->partition));
            else
                has_changed |= g_hash_table_add(topic->partitions, GINT_TO_POINTER(row->partition));
        }
        note_change(one, topic, m->exchange->number);
    }
    for (const GSList *former = cleared; former; former = former->next)
        note_change(one, former->data, m->exchange->number);
    g_slist_free(cleared);
    if (has_changed)
        note_outline(one, m->exchange->number);
    if (epoch <= 0 || (has_changed && one->chain == MAX_CHAIN))
        one->chain = 0; /* an export then knows only the topics that are listed from here on */
    else
        kafka_depend_on(pinfo, one->last_change);
    one->chain += has_changed;
    if (has_changed)
        one->last_change = pinfo->num;
}

static bool
is_in_session(const session_topic *topic, unsigned request)
{
    unsigned low = 0, high = topic->changes->len;

    while (low < high) {
        unsigned middle = low + (high - low) / 2;
        if (g_array_index(topic->changes, unsigned, middle) <= request)
            low = middle + 1;
        else
            high = middle;
    }
    return low % 2 == 1;
}

/*
 * The topics that may need a hidden item. A filter can be about any of them, and Wireshark does not tell which, so this
 * is the one cost of a message that grows with its session.
 */
static const GPtrArray *
wanted_topics(const session *one)
{
    if (kafka_is_named(topic_name_field()) || kafka_is_named(kafka_fields_of_role(KAFKA_TOPIC_ID)[0]->id))
        return one->topics;
    if (kafka_prints_only_named)
        return NULL;
    return kafka_statistic_needs(KAFKA_NEEDS_OWN_TOPICS) ? one->metadata : one->topics;
}

static void
show_topics(const session *one, const kafka_dissection *m)
{
    bool wants_names = kafka_wants_hidden(m->tree, topic_name_field());
    bool wants_ids = kafka_wants_hidden_field(m->tree, kafka_fields_of_role(KAFKA_TOPIC_ID)[0]);
    const GPtrArray *topics = wants_names || wants_ids ? wanted_topics(one) : NULL;

    if (!topics || topics->len == 0)
        return;
    dissections++;
    for (const kafka_topic_row *row = m->builder.summary.topics; row; row = row->next) {
        session_topic *topic = g_hash_table_lookup(one->by_key, key_of(m->reader.pinfo->pool, row));
        if (topic && !row->is_forgotten)
            topic->listed_in = dissections;
    }
    for (unsigned i = 0; i < topics->len && !kafka_tree_is_crowded(m->tree); i++) {
        const session_topic *topic = topics->pdata[i];
        if (topic->listed_in == dissections || !is_in_session(topic, m->exchange->number))
            continue;

        const char *name = name_of(topic);
        if (name && wants_names)
            proto_item_set_hidden(proto_tree_add_string(m->tree, topic_name_field(), m->reader.tvb, 0, 0, name));
        if (!topic->name)
            kafka_show_id_if_unnamed(m->tree, m->reader.tvb, topic->id);
    }
}

/* A capture that begins in the middle knows only the topics that have been listed since. */
static const char *
describe_session(const session *one, const kafka_dissection *m)
{
    wmem_allocator_t *pool = m->reader.pinfo->pool;
    const session_outline *outline = outline_at(one, m->exchange->number);
    unsigned count = outline ? outline->count : 0;
    kafka_line line;

    kafka_begin_line(&line, "continues session");
    for (unsigned i = 0; i < MIN(count, KAFKA_MAX_NAMED); i++) {
        const session_topic *topic = outline->first[i];
        const char *name = name_of(topic);
        const kafka_topic_row row = { .name = kafka_span_from(name ? name : ""), .id = topic->name ? NULL : topic->id };
        kafka_append(&line, i > 0 ? ", " : " with ");
        kafka_append_topic(&line, &row, pool);
    }
    if (count > KAFKA_MAX_NAMED)
        kafka_append_number(&line, " +", count - KAFKA_MAX_NAMED);
    return kafka_copy_text(pool, line.text, line.length);
}

void
kafka_end_session_topics(kafka_dissection *m)
{
    const kafka_message_summary *message = &m->builder.summary;
    uint64_t connection = kafka_connection_of(m->conversation)->id;
    session *one = g_hash_table_lookup(sessions, &connection);
    int64_t epoch = kafka_number_in(message, KAFKA_FETCH_SESSION_EPOCH, -1);

    if (m->is_request && message->is_first_pass && !message->is_malformed) {
        if (!one && epoch >= 0)
            one = new_session(connection);
        if (one)
            apply_request(one, m, epoch);
    }
    if (m->is_request && epoch != 0 && !message->topics && kafka_wants(m, KAFKA_FOR_INFO))
        m->info.without_places = epoch > 0                                             ? describe_session(one, m)
                                 : kafka_number_in(message, KAFKA_FETCH_SESSION_ID, 0) ? "closes session"
                                                                                       : NULL;
    if (one)
        show_topics(one, m);
}

const char *
kafka_first_session_topic(const kafka_message_summary *message)
{
    const session *one = g_hash_table_lookup(sessions, &kafka_connection_of(message->conversation)->id);
    const session_outline *outline = outline_at(one, message->exchange->number);

    for (unsigned i = 0; outline && i < MIN(outline->count, KAFKA_MAX_NAMED); i++) {
        const char *name = name_of(outline->first[i]);
        if (name)
            return name;
    }
    return NULL;
}

bool
kafka_next_session_topic(const kafka_connection *connection, const kafka_exchange *exchange, unsigned *next,
                         kafka_error_subject *topic)
{
    const session *one =
        exchange && exchange->api_key == KAFKA_API_FETCH ? g_hash_table_lookup(sessions, &connection->id) : NULL;

    while (one && *next < one->topics->len) {
        const session_topic *known = one->topics->pdata[(*next)++];
        if (is_in_session(known, exchange->number)) {
            *topic = (kafka_error_subject){ .topic = name_of(known),
                                            .topic_id = known->name ? NULL : known->id,
                                            .partition = KAFKA_ABSENT };
            return true;
        }
    }
    return false;
}

static void
end_file(void)
{
    g_hash_table_remove_all(sessions);
}

void
kafka_register_session_topics(void)
{
    sessions = g_hash_table_new_full(wmem_int64_hash, g_int64_equal, NULL, free_session);
    register_cleanup_routine(end_file);
}
