/* standing.c
 * How each client has fared
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "standing.h"

#include "diagnosis/harm/peers.h"
#include "judge.h"
#include "matching.h"

#define WORK (1U << KAFKA_WRITE | 1U << KAFKA_READ)

/* Whom the alarms concern. In doubt a client is among them: it is then not blamed, only not called fine. */
typedef struct {
    GHashTable *subjects; /* clients, hosts and groups */
    GHashTable *harmed;   /* clients */
    GHashTable *worst;    /* client -> episode */
    bool has_group, is_everyone;
} concerns;

/* A SYN has no client ID, so it may be of any client on its host. */
static void
add_client(concerns *found, const kafka_client *client)
{
    g_hash_table_add(found->subjects, client->id ? (void *)client : (void *)client->host);
}

/* A broker is known by its node too, because it may have several listeners. */
static void
add_hosts_of(concerns *found, GHashTable *brokers)
{
    GPtrArray *peers = kafka_list_peers();

    for (unsigned i = 0; i < peers->len; i++) {
        const kafka_peer *peer = peers->pdata[i];
        if (g_hash_table_contains(brokers, peer->broker) || g_hash_table_contains(brokers, peer->broker->alias) ||
            g_hash_table_contains(brokers, peer->broker->node))
            g_hash_table_add(found->subjects, (void *)peer->host);
    }
    g_ptr_array_unref(peers);
}

static bool
is_of_alarm(const kafka_finding *finding)
{
    while (finding->severity == KAFKA_NOTE && finding->symptom_of)
        finding = finding->symptom_of;
    return finding->severity != KAFKA_NOTE && !finding->cause->limits_verdict;
}

static void
add_alarms(concerns *found)
{
    GHashTable *brokers = g_hash_table_new(NULL, NULL);

    for (const kafka_finding *at = kafka_first_finding(); at; at = kafka_table_next(at)) {
        const kafka_finding *finding = kafka_as_judged(at);
        const kafka_subject *subject = &finding->subject;
        if (!is_of_alarm(finding))
            continue;
        if (finding->harm)
            add_client(found, finding->harm->last.subject.client);
        found->is_everyone |= finding->cause->is_cluster_wide;
        if (subject->client) {
            add_client(found, subject->client);
        } else if (subject->group) {
            g_hash_table_add(found->subjects, (void *)subject->group);
            found->has_group = true;
        } else if (subject->broker) {
            g_hash_table_add(brokers, (void *)subject->broker);
            if (subject->broker->node)
                g_hash_table_add(brokers, subject->broker->node);
        } else {
            found->is_everyone = true;
        }
    }
    add_hosts_of(found, brokers);
    g_hash_table_unref(brokers);
}

/* Among notes, many short delays are less than a long one. */
static bool
is_graver(const kafka_episode *a, const kafka_episode *b)
{
    return b && a->severity == KAFKA_NOTE && b->severity == KAFKA_NOTE ? a->longest > b->longest : kafka_is_worse(a, b);
}

static void
add_episodes(concerns *found)
{
    for (const kafka_episode *episode = kafka_first_episode(); episode; episode = kafka_table_next(episode)) {
        const kafka_client *client = episode->last.subject.client;
        if (episode->severity != KAFKA_NOTE) {
            add_client(found, client);
            g_hash_table_add(found->harmed, (void *)client);
        }
        /* A client that works with other brokers does not wait for the one that it cannot reach. */
        if ((episode->last.kind != KAFKA_UNREACHABLE || episode->severity != KAFKA_NOTE) &&
            is_graver(episode, g_hash_table_lookup(found->worst, client)))
            g_hash_table_insert(found->worst, (void *)client, (void *)episode);
    }
}

static bool
is_concerned(const concerns *found, const kafka_progress *progress)
{
    const kafka_client *client = progress->client;
    bool has_unknown_group =
        client->has_several_groups ||
        (!client->group && progress->attempted & (1U << KAFKA_READ | 1U << KAFKA_JOIN | 1U << KAFKA_COMMIT));

    return found->is_everyone || g_hash_table_contains(found->subjects, client) ||
           g_hash_table_contains(found->subjects, client->host) ||
           g_hash_table_contains(found->subjects, client->group) || (found->has_group && has_unknown_group);
}

static kafka_standing
standing_of(const concerns *found, const kafka_progress *progress, const kafka_episode *worst)
{
    if (g_hash_table_contains(found->harmed, progress->client))
        return KAFKA_CLIENT_HARMED;
    if (is_concerned(found, progress))
        return KAFKA_CLIENT_CONCERNED;
    if (progress->is_unconfirmed)
        return KAFKA_CLIENT_UNCONFIRMED;
    if (progress->succeeded == 0 || progress->attempted & ~progress->succeeded & WORK ||
        (worst && worst->outcome != KAFKA_RECOVERED && worst->longest >= KAFKA_SECOND))
        return KAFKA_CLIENT_UNDECIDED;
    return KAFKA_CLIENT_FINE;
}

GArray *
kafka_judge_clients(void)
{
    GArray *all = g_array_new(false, false, sizeof(kafka_client_standing));
    concerns found = { .subjects = g_hash_table_new(NULL, NULL),
                       .harmed = g_hash_table_new(NULL, NULL),
                       .worst = g_hash_table_new(NULL, NULL) };

    add_alarms(&found);
    add_episodes(&found);
    for (const kafka_progress *progress = kafka_first_progress(); progress; progress = kafka_table_next(progress)) {
        const kafka_episode *worst = g_hash_table_lookup(found.worst, progress->client);
        kafka_client_standing one = { progress->client, standing_of(&found, progress, worst), progress->attempted,
                                      progress->succeeded, worst };
        /* Without an ID and without any success, these are failed connections of a client that may be known too. */
        if (progress->client->id ? progress->attempted != 0 : progress->succeeded != 0)
            g_array_append_val(all, one);
    }
    g_hash_table_unref(found.subjects);
    g_hash_table_unref(found.harmed);
    g_hash_table_unref(found.worst);
    return all;
}
