/* sessions.c
 * The sessions in the key log and in the capture file
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "sessions.h"

#include "key_log.h"
#include "wireshark/embedded_secrets.h"
#include "wireshark/tcp_preferences.h"

/* What a side has after some number of KeyUpdates. */
typedef struct {
    kafka_tls_secret secret;
    bool has_key; /* It is derived when it is first needed. */
    kafka_tls_key gcm_key;
} generation;

static struct {
    bool has_begun;
    uint32_t first_frame;
    char *path; /* of the key log; NULL: none is set */
    kafka_key_log log;
    GHashTable *by_name; /* NULL: nothing has been read */
    GPtrArray *of_tls13;
    bool has_tls12;
} secrets;

static unsigned
hash_name(const void *name)
{
    return wmem_strong_hash(name, KAFKA_TLS_RANDOM_LENGTH);
}

static gboolean
are_same_name(const void *a, const void *b)
{
    return memcmp(a, b, KAFKA_TLS_RANDOM_LENGTH) == 0;
}

static void
free_session(void *data)
{
    kafka_tls_session *session = data;

    g_clear_pointer(&session->generations[0], g_array_unref);
    g_clear_pointer(&session->generations[1], g_array_unref);
    g_free(session->master);
    g_free(session);
}

/* As in Wireshark, the last line for a secret counts. */
static void
add_line(const kafka_key_line *line)
{
    kafka_tls_session *session = g_hash_table_lookup(secrets.by_name, line->name);

    if (!session) {
        session = g_new0(kafka_tls_session, 1);
        memcpy(session->name, line->name, sizeof session->name);
        g_hash_table_insert(secrets.by_name, session->name, session);
    }
    if (line->kind == KAFKA_MASTER_SECRET) {
        session->master = g_renew(kafka_tls_secret, session->master, 1);
        *session->master = line->secret;
        secrets.has_tls12 = true;
        return;
    }
    if (!session->generations[0] && !session->generations[1])
        g_ptr_array_add(secrets.of_tls13, session);

    GArray **generations = &session->generations[line->kind == KAFKA_CLIENT_SECRET];
    const generation first = { .secret = line->secret };
    g_clear_pointer(generations, g_array_unref);
    *generations = g_array_append_vals(g_array_new(false, false, sizeof first), &first, 1);
}

/* Both sources may grow during a live capture. */
static void
read_new_secrets(void)
{
    const char *text;
    size_t length;

    if (!secrets.by_name) {
        secrets.by_name = g_hash_table_new_full(hash_name, are_same_name, NULL, free_session);
        secrets.of_tls13 = g_ptr_array_new();
    }
    if (secrets.path)
        kafka_follow_key_log(&secrets.log, secrets.path, add_line);
    while (kafka_take_embedded_key_log(&text, &length))
        kafka_read_key_lines(text, length, add_line);
}

bool
kafka_may_have_tls_secrets(const packet_info *pinfo)
{
    if (G_UNLIKELY(!secrets.has_begun)) {
        const char *path = kafka_key_log_path();
        secrets.has_begun = true;
        secrets.path = path && *path ? g_strdup(path) : NULL;
        kafka_watch_embedded_secrets(pinfo);
    }
    if (secrets.first_frame == 0 && (secrets.path || kafka_has_embedded_secrets()))
        secrets.first_frame = pinfo->num;
    return secrets.first_frame != 0;
}

uint32_t
kafka_first_frame_with_tls_secrets(void)
{
    return secrets.first_frame;
}

bool
kafka_has_tls_secrets(void)
{
    read_new_secrets();
    return secrets.log.size > 0 || g_hash_table_size(secrets.by_name) > 0;
}

bool
kafka_has_tls12_sessions(void)
{
    return secrets.has_tls12;
}

const GPtrArray *
kafka_tls13_sessions(void)
{
    read_new_secrets();
    return secrets.of_tls13;
}

kafka_tls_session *
kafka_session_of(const kafka_hellos *hellos)
{
    read_new_secrets();

    kafka_tls_session *session = g_hash_table_lookup(secrets.by_name, hellos->client_random);
    return session || !hellos->has_server_hello ? session : g_hash_table_lookup(secrets.by_name, hellos->session_id);
}

bool
kafka_key_of_session(kafka_tls_session *session, bool is_from_client, unsigned updates, bool is_chacha,
                     kafka_tls_key *key)
{
    GArray *generations = session->generations[is_from_client];

    if (!generations)
        return false;
    while (generations->len <= updates) {
        const generation *last = &g_array_index(generations, generation, generations->len - 1);
        const generation next = { .secret = kafka_next_tls13_secret(&last->secret) };
        g_array_append_val(generations, next);
    }

    generation *wanted = &g_array_index(generations, generation, updates);
    if (is_chacha) {
        *key = kafka_tls13_key(&wanted->secret, true);
        return true;
    }
    if (!wanted->has_key)
        wanted->gcm_key = kafka_tls13_key(&wanted->secret, false);
    wanted->has_key = true;
    *key = wanted->gcm_key;
    return true;
}

void
kafka_forget_tls_sessions(void)
{
    g_free(secrets.path);
    g_clear_pointer(&secrets.of_tls13, g_ptr_array_unref);
    g_clear_pointer(&secrets.by_name, g_hash_table_unref);
    memset(&secrets, 0, sizeof secrets);
    kafka_forget_embedded_secrets();
}
