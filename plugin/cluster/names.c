/* names.c
 * Topics, clients and other names that outlive a message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "names.h"

#include <epan/to_str.h>

#include "types/labels.h"
#include "types/text.h"

#define MAX_NAME_LENGTH 400 /* bytes: a member ID is a client ID, which may be long, followed by a UUID */
#define RECENT_BITS     12
#define MAX_ID_IN_LABEL 100

static kafka_table topics = KAFKA_TABLE_OF(kafka_topic *, "topics", .lifetime = KAFKA_LASTING); /* by name, and by ID */
static kafka_table clients = KAFKA_TABLE_OF(kafka_client, "clients", .lifetime = KAFKA_LASTING);

typedef struct {
    const kafka_client *first[2]; /* over IPv4 and over IPv6 */
} namesakes;

static kafka_table client_ids = KAFKA_TABLE_OF(namesakes, "clients", .lifetime = KAFKA_LASTING);

/* Names that were used recently: comparing one costs far less than its strong hash. */
static kafka_span recent[1 << RECENT_BITS];
static bool has_recent;         /* Clearing them would otherwise touch all their pages at each end. */
static GHashTable *with_frames; /* the kept names that may look like the citation of a frame; NULL: none */
static unsigned nameless_topics;

void
kafka_forget_names(void)
{
    if (has_recent)
        memset(recent, 0, sizeof recent);
    has_recent = false;
    nameless_topics = 0;
    g_clear_pointer(&with_frames, g_hash_table_unref);
}

static kafka_span *
recent_slot(kafka_span name)
{
    uint64_t tail = name.length >= sizeof tail
                        ? pntoh64(name.bytes + name.length - sizeof tail)
                        : (uint64_t)(uint8_t)name.bytes[name.length - 1] << 8 | (uint8_t)name.bytes[0];

    return &recent[(tail + name.length) * UINT64_C(0x9e3779b97f4a7c15) >> (64 - RECENT_BITS)];
}

const char *
kafka_keep_name(kafka_span name)
{
    if (name.length == 0)
        return NULL;

    kafka_span *slot = recent_slot(name);
    if (kafka_spans_equal(*slot, name))
        return slot->bytes;

    char *label = kafka_span_label(NULL, name, MAX_NAME_LENGTH);
    const char *kept = kafka_keep_text(label);
    wmem_free(NULL, label);
    if (kafka_spans_equal(kafka_span_from(kept), name))
        *slot = kafka_span_from(kept);
    has_recent = true;
    if (strstr(kept, "rame ")) {
        if (!with_frames)
            with_frames = g_hash_table_new(NULL, NULL);
        g_hash_table_add(with_frames, (void *)kept);
    }
    return kept;
}

static gboolean
contains(void *name, void *value _U_, void *text)
{
    return strstr(name, text) != NULL;
}

bool
kafka_is_frame_in_name(const char *citation)
{
    return with_frames && g_hash_table_find(with_frames, contains, (void *)citation);
}

const char *
kafka_host_of(const kafka_direction *direction)
{
    const kafka_connection *connection = direction->connection;
    char text[MAX_NAME_LENGTH];

    if (connection->client && kafka_is_from_client(direction) && connection->broker_side == direction->peer)
        return connection->host;
    address_to_str_buf(&direction->source, text, sizeof text);
    return kafka_keep_text(text);
}

static const char *
keep_id(const uint8_t *id)
{
    char text[KAFKA_UUID_TEXT];

    kafka_format_uuid(text, id);
    return kafka_keep_text(text);
}

static void
tie(kafka_topic *nameless, kafka_topic *named, bool is_inferred)
{
    if (nameless->successor && nameless->successor->predecessor == nameless)
        ((kafka_topic *)nameless->successor)->predecessor = NULL;
    nameless->name = named ? named->name : nameless->id_text;
    nameless->successor = named;
    nameless->is_inferred = is_inferred;
    if (named)
        named->predecessor = nameless;
}

static bool
lacks_stated_name(const kafka_topic *topic)
{
    return !topic->has_name && (!topic->successor || topic->is_inferred);
}

void
kafka_set_inferred_name(const kafka_topic *nameless, const kafka_topic *named)
{
    if (lacks_stated_name(nameless))
        tie((kafka_topic *)nameless, (kafka_topic *)named, named != NULL);
}

void
kafka_suggest_name(const kafka_topic *nameless, const kafka_topic *named)
{
    ((kafka_topic *)nameless)->suggested = !nameless->suggested || nameless->suggested == named ? named : nameless;
}

const char *
kafka_probable_name(const kafka_topic *topic)
{
    bool has_one = topic && !kafka_topic_is_named(topic) && topic->suggested != topic;

    return has_one && kafka_may_be_topic(topic, topic->suggested) ? topic->suggested->name : NULL;
}

/* A topic that was first seen by its ID remains the same object when its name becomes known. */
static const kafka_topic *
find_topic(const kafka_topic_row *row)
{
    bool has_name = row->name.length > 0 && !row->is_inferred;
    const char *name = has_name ? kafka_keep_name(row->name) : keep_id(row->id);
    kafka_topic **entry = (kafka_topic **)kafka_table_get(&topics, (kafka_key){ name, NULL, has_name });
    bool may_name_id = has_name && row->id && nameless_topics > 0 && (!*entry || row->name.at != 0);
    kafka_topic **by_id = may_name_id ? kafka_table_find(&topics, (kafka_key){ keep_id(row->id), NULL, false }) : NULL;
    kafka_topic *unnamed = by_id && lacks_stated_name(*by_id) ? *by_id : NULL;

    nameless_topics += (!*entry && !has_name) - (unnamed != NULL);
    if (unnamed)
        tie(unnamed, *entry, false);
    if (*entry)
        return *entry;
    *entry = unnamed ? unnamed : wmem_new0(wmem_file_scope(), kafka_topic);
    (*entry)->name = name;
    (*entry)->has_name = has_name;
    if (!has_name) {
        (*entry)->id_text = name;
        memcpy((*entry)->id, row->id, GUID_LEN);
    }
    return *entry;
}

const kafka_topic *
kafka_topic_of(const kafka_topic_row *row)
{
    if (!row->model && (row->name.length > 0 || row->id))
        ((kafka_topic_row *)row)->model = find_topic(row);
    return (const kafka_topic *)row->model;
}

/* A client of "localhost" picks one of the two loopback addresses for each connection. */
static kafka_client *
find_at_other_loopback(const char *host, const char *client_id)
{
    static const char *const loopback[] = { "127.0.0.1", "::1" };
    bool is_ipv6 = kafka_is_ipv6(host);

    if (strcmp(host, loopback[is_ipv6]) != 0)
        return NULL;
    return kafka_table_find(&clients, (kafka_key){ kafka_keep_text(loopback[!is_ipv6]), client_id, 0 });
}

static void
add_namesake(kafka_client *client)
{
    namesakes *known = kafka_table_get(&client_ids, (kafka_key){ .first = client->id });
    bool is_ipv6 = kafka_is_ipv6(client->host);

    client->namesakes = known->first;
    if (!known->first[is_ipv6])
        known->first[is_ipv6] = client;
}

kafka_client *
kafka_client_of(const char *host, const char *client_id)
{
    if (client_id && !*client_id)
        client_id = NULL;

    kafka_client *client = client_id ? find_at_other_loopback(host, client_id) : NULL;
    if (client) {
        client->other_host = host;
        return client;
    }

    client = (kafka_client *)kafka_table_get(&clients, (kafka_key){ host, client_id, 0 });
    if (client->host)
        return client;
    client->host = client->label = host;
    if (client_id) {
        char *short_id = kafka_span_label(NULL, kafka_span_from(client_id), MAX_ID_IN_LABEL);
        client->id = kafka_keep_string(client_id);
        client->label = wmem_strconcat(wmem_file_scope(), short_id, " (", host, ")", NULL);
        wmem_free(NULL, short_id);
        add_namesake(client);
    }
    return client;
}

const kafka_client *
kafka_first_client(void)
{
    return kafka_table_first(&clients);
}
