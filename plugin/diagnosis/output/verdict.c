/* verdict.c
 * What worked, what did not, and what could not be judged
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "verdict.h"

#include "observer/sampling.h"
#include "diagnosis/core/analyzer.h"
#include "diagnosis/core/totals.h"
#include "selection.h"

#define MIN_DELAY KAFKA_SECOND /* of a harmless episode that is worth a word */

typedef struct {
    unsigned clients, succeeded; /* the latter without the harmed ones */
    unsigned harmed, unconfirmed;
    unsigned concerned;   /* by an alarm whose harm no episode measures, such as a growing lag */
    bool has_group_alarm; /* the same, without a client */
    const kafka_episode *worst, *longest;
} tally;

/* Connecting and other requests are mentioned only if they fail, or if nothing else was done. */
static const struct {
    const char *who, *did;
} words[] = {
    [KAFKA_CONNECT] = { "client", "connected" },      [KAFKA_WRITE] = { "producer", "wrote" },
    [KAFKA_READ] = { "consumer", "fetched" },         [KAFKA_JOIN] = { "group member", "took part" },
    [KAFKA_COMMIT] = { "consumer", "committed" },     [KAFKA_TRANSACT] = { "producer", "ended transactions" },
    [KAFKA_REPLICATE] = { "follower", "replicated" }, [KAFKA_ADMINISTER] = { "client", "completed other requests" },
};

/* By host: its client with an ID, or NULL if it has several. */
static GHashTable *
find_only_clients(void)
{
    GHashTable *only = g_hash_table_new(NULL, NULL);

    for (const kafka_progress *progress = kafka_first_progress(); progress; progress = kafka_table_next(progress)) {
        void *host = (void *)progress->client->host;
        if (progress->client->id)
            g_hash_table_insert(only, host, g_hash_table_contains(only, host) ? NULL : (void *)progress->client);
    }
    return only;
}

/* A set of clients, and of hosts where a finding has no client ID. Findings that are left out count too. */
static GHashTable *
find_concerned(tally tallies[KAFKA_ACTIVITIES])
{
    GHashTable *concerned = g_hash_table_new(NULL, NULL);

    for (const kafka_finding *finding = kafka_first_finding(); finding; finding = kafka_table_next(finding)) {
        const kafka_client *client = finding->subject.client;
        if (finding->severity == KAFKA_NOTE || finding->cause->limits_verdict ||
            (finding->harm && finding->harm->severity != KAFKA_NOTE))
            continue;
        if (client)
            g_hash_table_add(concerned, client->id ? (void *)client : (void *)client->host);
        else if (finding->subject.group)
            tallies[KAFKA_JOIN].has_group_alarm = tallies[KAFKA_READ].has_group_alarm = true;
    }
    return concerned;
}

static void
count_clients(tally tallies[KAFKA_ACTIVITIES])
{
    GHashTable *harmed = g_hash_table_new(NULL, NULL); /* client -> a bit for each activity */
    GHashTable *only_clients = find_only_clients(), *concerned = find_concerned(tallies);

    for (const kafka_episode *episode = kafka_first_episode(); episode; episode = kafka_table_next(episode)) {
        const kafka_client *client = episode->last.subject.client;
        if (!client->id && episode->last.kind == KAFKA_UNREACHABLE && g_hash_table_lookup(only_clients, client->host))
            client = g_hash_table_lookup(only_clients, client->host); /* a SYN has no client ID */
        if (!kafka_is_client_selected(client))
            continue;
        tally *counts = &tallies[episode->activity];
        if (kafka_is_worse(episode, counts->worst))
            counts->worst = episode;
        if (!counts->longest || episode->longest > counts->longest->longest)
            counts->longest = episode;
        if (episode->severity != KAFKA_NOTE)
            g_hash_table_insert(
                harmed, (void *)client,
                GUINT_TO_POINTER(GPOINTER_TO_UINT(g_hash_table_lookup(harmed, client)) | 1U << episode->activity));
    }
    for (const kafka_progress *progress = kafka_first_progress(); progress; progress = kafka_table_next(progress)) {
        if (!kafka_is_client_selected(progress->client))
            continue;
        unsigned harm = GPOINTER_TO_UINT(g_hash_table_lookup(harmed, progress->client));
        bool is_concerned = g_hash_table_contains(concerned, progress->client) ||
                            g_hash_table_contains(concerned, progress->client->host);
        for (unsigned i = 0; i < KAFKA_ACTIVITIES; i++) {
            tallies[i].clients += ((progress->client->id ? progress->attempted : progress->succeeded) | harm) >> i & 1;
            tallies[i].succeeded += (progress->succeeded & ~harm) >> i & 1;
            tallies[i].harmed += harm >> i & 1;
            tallies[i].concerned += is_concerned && (progress->succeeded >> i & 1);
        }
        tallies[KAFKA_WRITE].unconfirmed += progress->is_unconfirmed;
    }
    g_hash_table_unref(harmed);
    g_hash_table_unref(only_clients);
    g_hash_table_unref(concerned);
}

static char *
describe_activity(kafka_activity activity, const tally *counts)
{
    GString *line = g_string_new(NULL);
    const kafka_episode *longest = counts->longest;
    unsigned unknown = counts->clients - counts->succeeded - counts->harmed;

    if (counts->succeeded < counts->clients)
        g_string_append_printf(line, "%u of ", counts->succeeded);
    g_string_append_printf(line, "%u %s%s %s", counts->clients, words[activity].who, KAFKA_PLURAL(counts->clients),
                           words[activity].did);
    if (counts->harmed > 0) {
        char *harm = kafka_describe_harm(NULL, counts->worst);
        g_string_append_printf(line, counts->harmed > 1 ? " unharmed; worst of %u: " : " unharmed; ", counts->harmed);
        g_string_append(line, harm);
        wmem_free(NULL, harm);
    } else if (longest && longest->longest >= MIN_DELAY) {
        g_string_append_printf(line, ", with delays of %s %.1f s",
                               longest->outcome == KAFKA_RECOVERED ? "up to" : "at least",
                               kafka_seconds(longest->longest));
    } else if (counts->succeeded > counts->unconfirmed && counts->concerned == 0 && !counts->has_group_alarm) {
        g_string_append(line, " without delay");
    }
    if (counts->harmed == 0 && counts->concerned > 0 && counts->clients == 1)
        g_string_append(line, "; a finding concerns it");
    else if (counts->harmed == 0 && counts->concerned > 0)
        g_string_append_printf(line, "; a finding concerns %u of them", counts->concerned);
    g_string_append_c(line, '.');
    if (counts->unconfirmed > 0)
        g_string_append_printf(line, " No response confirms the records of %u with acks=0.", counts->unconfirmed);
    if (unknown > 0)
        g_string_append_printf(line, " The capture does not show whether %u succeeded.", unknown);
    return g_string_free(line, false);
}

static char *
headline(const GPtrArray *entries, bool has_progress, bool is_selection)
{
    unsigned counts[KAFKA_ERROR + 1] = { 0 };

    for (unsigned i = 0; i < entries->len; i++)
        counts[((const kafka_entry *)entries->pdata[i])->lead->severity]++;
    if (counts[KAFKA_ERROR] + counts[KAFKA_WARNING] > 0)
        return g_strdup_printf("%u error%s, %u warning%s, %u note%s", counts[KAFKA_ERROR],
                               KAFKA_PLURAL(counts[KAFKA_ERROR]), counts[KAFKA_WARNING],
                               KAFKA_PLURAL(counts[KAFKA_WARNING]), counts[KAFKA_NOTE],
                               KAFKA_PLURAL(counts[KAFKA_NOTE]));
    if (kafka_capture_totals().messages == 0)
        return g_strdup("No verdict: no Kafka message could be read.");
    if (has_progress && is_selection)
        return g_strdup("No problem among the selected findings.");
    return g_strdup(has_progress ? "No problem found."
                                 : "No verdict: no client was seen to write, read or complete any other work.");
}

GPtrArray *
kafka_verdict(const GPtrArray *entries)
{
    GPtrArray *lines = g_ptr_array_new_with_free_func(g_free);
    tally tallies[KAFKA_ACTIVITIES] = { { 0 } };
    char *left_out = kafka_describe_left_out();
    bool has_work = false, has_progress = false;

    count_clients(tallies);
    for (unsigned i = KAFKA_CONNECT + 1; i < KAFKA_ACTIVITIES; i++) {
        has_work |= i != KAFKA_ADMINISTER && tallies[i].clients > 0;
        has_progress |= tallies[i].succeeded > 0;
    }
    g_ptr_array_add(lines, headline(entries, has_progress, left_out != NULL));
    if (left_out)
        g_ptr_array_add(lines, left_out);
    for (unsigned i = 0; i < KAFKA_ACTIVITIES; i++)
        if (tallies[i].harmed > 0 ||
            (tallies[i].clients > 0 && !(has_work && (i == KAFKA_CONNECT || i == KAFKA_ADMINISTER))))
            g_ptr_array_add(lines, describe_activity((kafka_activity)i, &tallies[i]));
    for (unsigned i = 0; i < entries->len; i++) {
        const kafka_finding *finding = ((const kafka_entry *)entries->pdata[i])->lead;
        if (finding->cause->limits_verdict)
            g_ptr_array_add(lines, g_strdup_printf("Not judged in full: %s.", finding->summary));
    }

    char *unchecked = kafka_describe_unchecked();
    if (unchecked)
        g_ptr_array_add(lines, unchecked);
    return lines;
}
