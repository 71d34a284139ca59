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
#include "types/text.h"
#include "wireshark/dependencies.h"
#include "types/role_fields.h"
#include "wireshark/item_limit.h"
#include "wireshark/passes.h"

#define MIN_SWEEP 1024 /* sessions from which a single pass looks for those of closed connections */
#define MAX_CHAIN 100  /* changes that an export keeps; a busy consumer changes its session with each request */

typedef struct {
    char *name; /* NULL: it has an ID */
    uint8_t id[GUID_LEN];
    GHashTable *partitions; /* a set: those in the session after the last request */
    GArray *changes;        /* unsigned: the numbers of the requests with which it entered and left, in turn */
    uint64_t listed_in;     /* see `dissections` */
} session_topic;

/* A client has one session on a connection at a time. */
typedef struct {
    uint64_t connection;
    GPtrArray *topics;    /* session_topic, in the order of their appearance */
    GHashTable *by_key;   /* see key_of() */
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
    g_ptr_array_unref(one->topics);
    g_free(one);
}

static gboolean
is_closed(void *connection, void *one _U_, void *data _U_)
{
    return !kafka_open_connection((kafka_connection_ref){ .id = *(const uint64_t *)connection });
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

    if (topic || row->is_forgotten || row->name.length > KAFKA_LONGEST_TOPIC)
        return topic;
    topic = g_new0(session_topic, 1);
    if (row->id)
        memcpy(topic->id, row->id, GUID_LEN);
    else
        topic->name = g_strdup(key);
    topic->partitions = g_hash_table_new(NULL, NULL);
    topic->changes = g_array_new(false, false, sizeof(unsigned));
    g_hash_table_insert(one->by_key, g_strdup(key), topic);
    g_ptr_array_add(one->topics, topic);
    return topic;
}

/* Notes whether the topic enters or leaves the session with this request. */
static void
note_change(session_topic *topic, unsigned request)
{
    if ((g_hash_table_size(topic->partitions) > 0) == (topic->changes->len % 2 == 1))
        return;
    if (kafka_is_only_pass && topic->changes->len > 3)
        g_array_remove_range(topic->changes, 0, 2);
    g_array_append_val(topic->changes, request);
}

/* A full request has the epoch 0 if it opens a session, and -1 if it wants none. */
static void
apply_request(session *one, const kafka_dissection *m, int64_t epoch)
{
    packet_info *pinfo = m->reader.pinfo;
    bool has_changed = epoch <= 0;

    for (unsigned i = 0; epoch <= 0 && i < one->topics->len; i++)
        g_hash_table_remove_all(((session_topic *)one->topics->pdata[i])->partitions);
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
        if (epoch > 0)
            note_change(topic, m->exchange->number);
    }
    for (unsigned i = 0; epoch <= 0 && i < one->topics->len; i++)
        note_change(one->topics->pdata[i], m->exchange->number);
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

static void
show_topics(const session *one, const kafka_dissection *m)
{
    bool wants_names = kafka_wants_hidden(m->tree, topic_name_field());
    bool wants_ids = kafka_wants_hidden_field(m->tree, kafka_fields_of_role(KAFKA_TOPIC_ID)[0]);

    if (!wants_names && !wants_ids)
        return;
    dissections++;
    for (const kafka_topic_row *row = m->builder.summary.topics; row; row = row->next) {
        session_topic *topic = g_hash_table_lookup(one->by_key, key_of(m->reader.pinfo->pool, row));
        if (topic && !row->is_forgotten)
            topic->listed_in = dissections;
    }
    for (unsigned i = 0; i < one->topics->len && !kafka_tree_is_crowded(m->tree); i++) {
        const session_topic *topic = one->topics->pdata[i];
        if (topic->listed_in == dissections || !is_in_session(topic, m->exchange->number))
            continue;

        const char *name = topic->name ? topic->name : kafka_topic_name(topic->id);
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
    unsigned count = 0;
    kafka_line line;

    kafka_begin_line(&line, "continues session");
    for (unsigned i = 0; one && i < one->topics->len; i++) {
        const session_topic *topic = one->topics->pdata[i];
        if (!is_in_session(topic, m->exchange->number) || ++count > KAFKA_MAX_NAMED)
            continue;

        const char *name = topic->name ? topic->name : kafka_topic_name(topic->id);
        const kafka_topic_row row = { .name = kafka_span_from(name ? name : ""), .id = topic->name ? NULL : topic->id };
        kafka_append(&line, count > 1 ? ", " : " with ");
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

bool
kafka_next_session_topic(const kafka_connection *connection, const kafka_exchange *exchange, unsigned *next,
                         kafka_error_subject *topic)
{
    const session *one =
        exchange && exchange->api_key == KAFKA_API_FETCH ? g_hash_table_lookup(sessions, &connection->id) : NULL;

    while (one && *next < one->topics->len) {
        const session_topic *known = one->topics->pdata[(*next)++];
        if (is_in_session(known, exchange->number)) {
            *topic = (kafka_error_subject){ .topic = known->name ? known->name : kafka_topic_name(known->id),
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
