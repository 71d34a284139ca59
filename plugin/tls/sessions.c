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

/* A search may derive millions, so only the first ones of a capture are kept. Later ones follow from each other. */
#define MAX_KEPT_GENERATIONS 400000

struct kafka_generations {
    GArray *kept;           /* generation, from the first on */
    generation latest;      /* the last one that was needed beyond them */
    unsigned latest_number; /* 0: there is none */
};

static struct {
    bool has_begun;
    uint32_t first_frame;
    char *path; /* of the key log; NULL: none is set */
    kafka_key_log log;
    GHashTable *by_name; /* NULL: nothing has been read */
    GPtrArray *of_tls13;
    GPtrArray *by_id;
    bool has_tls12;
    unsigned kept_generations; /* beyond the first of each side */
    uint64_t derivations;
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
free_generations(kafka_generations *side)
{
    g_array_unref(side->kept);
    g_free(side);
}

static void
free_session(void *data)
{
    kafka_tls_session *session = data;

    g_clear_pointer(&session->generations[0], free_generations);
    g_clear_pointer(&session->generations[1], free_generations);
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
        if (line->has_session_id && !session->master)
            g_ptr_array_add(secrets.by_id, session);
        session->master = g_renew(kafka_tls_secret, session->master, 1);
        *session->master = line->secret;
        secrets.has_tls12 = true;
        return;
    }
    if (!session->generations[0] && !session->generations[1])
        g_ptr_array_add(secrets.of_tls13, session);

    kafka_generations **side = &session->generations[line->kind == KAFKA_CLIENT_SECRET];
    const generation first = { .secret = line->secret };
    g_clear_pointer(side, free_generations);
    *side = g_new0(kafka_generations, 1);
    (*side)->kept = g_array_append_vals(g_array_new(false, false, sizeof first), &first, 1);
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
        secrets.by_id = g_ptr_array_new();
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

const GPtrArray *
kafka_sessions_by_id(void)
{
    read_new_secrets();
    return secrets.by_id;
}

kafka_tls_session *
kafka_session_of(const kafka_hellos *hellos)
{
    read_new_secrets();

    kafka_tls_session *session = g_hash_table_lookup(secrets.by_name, hellos->client_random);
    if (!session && hellos->has_session_id)
        session = g_hash_table_lookup(secrets.by_name, hellos->session_id);
    return session ? session : hellos->found_session;
}

static generation
next_generation(const generation *last)
{
    secrets.derivations++;
    return (generation){ .secret = kafka_next_tls13_secret(&last->secret) };
}

static generation *
generation_after(kafka_generations *side, unsigned updates)
{
    GArray *kept = side->kept;

    for (; kept->len <= updates && secrets.kept_generations < MAX_KEPT_GENERATIONS; secrets.kept_generations++) {
        const generation next = next_generation(&g_array_index(kept, generation, kept->len - 1));
        g_array_append_val(kept, next);
    }
    if (updates < kept->len)
        return &g_array_index(kept, generation, updates);
    if (side->latest_number == 0 || side->latest_number > updates) {
        side->latest_number = kept->len - 1;
        side->latest = g_array_index(kept, generation, kept->len - 1);
    }
    for (; side->latest_number < updates; side->latest_number++)
        side->latest = next_generation(&side->latest);
    return &side->latest;
}

bool
kafka_key_of_session(kafka_tls_session *session, bool is_from_client, unsigned updates, bool is_chacha,
                     kafka_tls_key *key)
{
    if (!session->generations[is_from_client])
        return false;

    generation *wanted = generation_after(session->generations[is_from_client], updates);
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

uint64_t
kafka_derivations(void)
{
    return secrets.derivations;
}

void
kafka_forget_tls_sessions(void)
{
    g_free(secrets.path);
    g_clear_pointer(&secrets.of_tls13, g_ptr_array_unref);
    g_clear_pointer(&secrets.by_id, g_ptr_array_unref);
    g_clear_pointer(&secrets.by_name, g_hash_table_unref);
    memset(&secrets, 0, sizeof secrets);
    kafka_forget_embedded_secrets();
}
