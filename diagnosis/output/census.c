/* census.c
 * Which clients each line of the verdict names
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "census.h"

#include "diagnosis/core/node_clients.h"
#include "diagnosis/judge/entries.h"
#include "selection.h"

#define MIN_DELAY KAFKA_SECOND /* of a harmless episode that is worth a word */

/* A client may have several of these, but OTHER_CLIENT only if it has no other. The clients of a node count as one. */
enum {
    OTHER_CLIENT = 3,
    BROKER,
    QUORUM_NODE
};
static const struct {
    const char *name;
    unsigned activities;
} roles[KAFKA_CLIENT_ROLES] = {
    { "producer", KAFKA_PRODUCING },
    { "consumer", 1U << KAFKA_READ | 1U << KAFKA_JOIN }, /* admin clients commit too */
    { "follower", 1U << KAFKA_REPLICATE },
    [OTHER_CLIENT] = { "other client", 0 },
    [BROKER] = { "broker", 0 },
    [QUORUM_NODE] = { "KRaft node", 0 },
};

/* A reader has to find a client that has stopped among those with its ID. The active ones need no such care. */
static bool
needs_address(const kafka_census *all, const kafka_tally *clients, const kafka_client *client)
{
    return !client->id || kafka_dual_stack_namesake(client) ||
           (clients != &all->by_state[KAFKA_ACTIVE] && g_hash_table_contains(all->namesakes, client->id));
}

void
kafka_add_to_tally(const kafka_census *all, kafka_tally *clients, const kafka_client_standing *one)
{
    const kafka_sending_node *node = kafka_node_of_client(one->client);
    bool has_role = false;

    if (node) {
        unsigned role = node->is_broker ? BROKER : QUORUM_NODE;
        char name[sizeof "Broker -2147483648"];
        snprintf(name, sizeof name, "%s %d", kafka_kind_of_node(node), node->id);
        kafka_add_name(&clients->names[role], kafka_keep_text(name));
    }
    for (unsigned i = 0; !node && i <= OTHER_CLIENT; i++) {
        bool plays_role = i == OTHER_CLIENT ? !has_role : (one->attempted & roles[i].activities) != 0;
        if (plays_role) {
            kafka_add_name(&clients->names[i],
                           needs_address(all, clients, one->client) ? one->client->label : one->client->id);
            has_role = true;
        }
    }
    clients->total++;
    clients->last = MAX(clients->last, one->continuity.last);
    if (!one->worst)
        return;

    int64_t longest_delay = clients->worst ? clients->worst->failing : MIN_DELAY;
    bool is_worst = one->worst->failing >= longest_delay;
    if (one->standing == KAFKA_CLIENT_HARMED)
        is_worst = kafka_is_worse(one->worst, clients->worst);
    if (is_worst)
        clients->worst = one->worst;
}

char *
kafka_list_tally(const char *before, const kafka_tally *clients, const char *after)
{
    if (clients->total == 0)
        return NULL;

    GString *line = g_string_new(before);
    const char *separator = "";

    for (unsigned i = 0; i < array_length(roles); i++) {
        unsigned count = clients->names[i].count;
        char *names = kafka_join_names("", &clients->names[i]);
        if (!names)
            continue;
        g_string_append_printf(line, "%s%u %s%s (%s)", separator, count,
                               i == OTHER_CLIENT && !*separator ? "client" : roles[i].name, KAFKA_PLURAL(count), names);
        g_free(names);
        separator = ", ";
    }
    g_string_append(line, after);
    return g_string_free(line, false);
}

/*
 * Returns a table from each node to the kafka_client_standing of its worst client. That gets the continuity of the most
 * recently active one, because fetchers and channels to the controller are used only while they are needed.
 */
static GHashTable *
judge_nodes(GArray *clients)
{
    GHashTable *nodes = g_hash_table_new(NULL, NULL);

    for (unsigned i = 0; i < clients->len; i++) {
        kafka_client_standing *one = &g_array_index(clients, kafka_client_standing, i);
        const kafka_sending_node *node = kafka_node_of_client(one->client);
        kafka_client_standing *other = g_hash_table_lookup(nodes, node);
        if (!node || !kafka_is_in_verdict(one->client))
            continue;
        if (other && one->continuity.last > other->continuity.last)
            other->continuity = one->continuity;
        else if (other)
            one->continuity = other->continuity;
        if (!other || one->standing < other->standing ||
            (one->standing == other->standing && one->worst && kafka_is_worse(one->worst, other->worst)))
            g_hash_table_insert(nodes, (void *)node, one);
    }
    return nodes;
}

/* Returns a table from the clients and groups that problems name to the worst harm that is described, or NULL. */
static GHashTable *
find_named_clients(const GPtrArray *entries)
{
    GHashTable *named = g_hash_table_new(NULL, NULL);

    for (unsigned i = 0; i < entries->len; i++) {
        const kafka_entry *entry = entries->pdata[i];
        for (unsigned j = 0; kafka_is_problem(entry) && j < entry->findings->len; j++) {
            const kafka_subject *subject = &((const kafka_finding *)entry->findings->pdata[j])->subject;
            void *key = subject->client ? (void *)subject->client : (void *)subject->group;
            if (key)
                g_hash_table_insert(named, key, g_hash_table_lookup(named, key));
        }

        const kafka_episode *harm = kafka_harm_of_victim(entry);
        if (kafka_is_problem(entry) && harm &&
            kafka_is_worse(harm, g_hash_table_lookup(named, harm->last.subject.client)))
            g_hash_table_insert(named, (void *)harm->last.subject.client, (void *)harm);
    }
    return named;
}

/* Connections that end before their first request count for the host, whose harm then covers that of its client. */
static bool
is_told_of_host(GHashTable *named, const kafka_client_standing *one)
{
    const kafka_episode *own = one->worst;

    if (!own || own->activity != KAFKA_CONNECT || !g_hash_table_contains(named, one->client))
        return false;

    const kafka_episode *dials = g_hash_table_lookup(named, kafka_client_of(one->client->host, NULL));
    return dials && dials->goal.kind == KAFKA_GOAL_DIALING && dials->last.subject.broker == own->last.subject.broker &&
           dials->outcome == own->outcome;
}

/* The page describes such harm already. */
static bool
covers_pause(const kafka_episode *harm, const kafka_continuity *work)
{
    return harm && (harm->severity != KAFKA_NOTE || kafka_is_stall(&harm->last)) &&
           kafka_overlap(harm->from.ns, harm->until.ns, work->resumed - work->pause, work->resumed) > work->pause / 2;
}

/* Does an unharmed client belong in the line that all clients with its state share? */
static bool
is_listed_by_state(const kafka_client_standing *one, bool has_own_line)
{
    if (kafka_node_of_client(one->client)) /* a node may go on serving after its own requests have ended */
        return one->continuity.state == KAFKA_ACTIVE;
    if (one->continuity.state == KAFKA_NO_WORK)
        return one->continuity.is_member;
    if (one->continuity.state == KAFKA_SETTLED)
        return !has_own_line;
    return one->continuity.state != KAFKA_ACTIVE || one->continuity.record_age < KAFKA_OLD_RECORDS;
}

/* What the problems of the page say about a client already. */
typedef struct {
    bool has_problems;
    bool is_named;             /* A problem names the client, or its group if it has done no work. */
    bool is_told_of_host;      /* see is_told_of_host() */
    const kafka_episode *harm; /* the worst that a problem describes; NULL: none */
} coverage;

/* Pauses in a capture without a problem are rarely faults. */
static bool
is_pause_news(const kafka_client_standing *one, const coverage *page)
{
    return page->has_problems && !covers_pause(page->harm, &one->continuity) &&
           !covers_pause(one->worst, &one->continuity);
}

/* That a client has stopped is said even if a problem names it, unless that is the problem. */
static bool
is_stop_told(const kafka_client_standing *one, const coverage *page)
{
    const kafka_episode *harm = page->harm;
    bool is_all_work_harmed = kafka_is_harmful(harm) && 1U << harm->activity & KAFKA_WORK && !harm->others_work;

    return one->continuity.state == KAFKA_STOPPED && is_all_work_harmed && (harm->lasts || harm->last.has_left) &&
           !one->continuity.keeps_returning;
}

/* A problem that names a client probably explains its restarts, its slowness or its old records, but not its end. */
static bool
needs_own_line(const kafka_client_standing *one, const coverage *page)
{
    const kafka_continuity *work = &one->continuity;

    if (work->state == KAFKA_STOPPED || work->pause > 0)
        return true;
    if (page->is_named)
        return work->keeps_returning && work->is_settled;
    return work->keeps_returning || work->state == KAFKA_SLOWED || work->record_age >= KAFKA_OLD_RECORDS;
}

/* Without a problem, a broker that closes a connection has only sent its client elsewhere. */
static bool
is_cut_off(const kafka_client_standing *one, const coverage *page)
{
    return one->continuity.state == KAFKA_OUT_OF_VIEW && one->continuity.is_cut_off && page->has_problems;
}

/* A problem of its group names it only because it has seen that problem, while its own work goes on. */
static bool
is_active_witness(const kafka_client_standing *one, const coverage *page)
{
    return one->continuity.state == KAFKA_ACTIVE && page->harm && !page->harm->lasts && one->worst &&
           kafka_has_only_witness(&one->worst->last);
}

/* A client that was harmed is left out only if the page describes its harm. Of others, the name is enough. */
static bool
is_covered(const kafka_client_standing *one, const coverage *page)
{
    if (one->standing == KAFKA_CLIENT_HARMED)
        return page->harm || page->is_told_of_host;
    return page->is_named;
}

static void
place_client(kafka_census *all, kafka_client_standing *one, const coverage *page)
{
    kafka_continuity *work = &one->continuity;

    if (!is_pause_news(one, page))
        work->pause = 0;
    if (is_stop_told(one, page))
        return;

    bool has_line = needs_own_line(one, page);
    if (has_line)
        g_array_append_val(all->detailed, *one);
    if (is_cut_off(one, page)) {
        kafka_add_to_tally(all, &all->cut_off, one);
        if (!one->worst || one->worst->severity != KAFKA_ERROR)
            return;
    }
    if (is_active_witness(one, page) && !has_line)
        kafka_add_to_tally(all, &all->by_state[KAFKA_ACTIVE], one);
    if (is_covered(one, page))
        return;
    if (work->was_dropped && !page->has_problems)
        kafka_add_to_tally(all, &all->dropped, one);
    if (work->never_commits)
        kafka_add_to_tally(all, &all->uncommitted, one);
    if (one->standing != KAFKA_CLIENT_UNHARMED)
        kafka_add_to_tally(all, &all->by_standing[one->standing], one);
    else if (is_listed_by_state(one, has_line))
        kafka_add_to_tally(all, &all->by_state[work->state], one);
}

/* A client that writes and reads has two entries in a row. */
static GHashTable *
find_namesakes(const GArray *clients)
{
    GHashTable *ids = g_hash_table_new(NULL, NULL), *namesakes = g_hash_table_new(NULL, NULL);

    for (unsigned i = 0; i < clients->len; i++) {
        const kafka_client_standing *one = &g_array_index(clients, kafka_client_standing, i);
        if (!g_hash_table_add(ids, (void *)one->client->id) && one->client != one[-1].client)
            g_hash_table_add(namesakes, (void *)one->client->id);
    }
    g_hash_table_unref(ids);
    return namesakes;
}

kafka_census
kafka_take_census(const GPtrArray *entries, bool has_problems)
{
    GArray *clients = kafka_judge_clients();
    GHashTable *named = find_named_clients(entries), *nodes = judge_nodes(clients);
    kafka_census all = { .detailed = g_array_new(false, false, sizeof(kafka_client_standing)),
                         .namesakes = find_namesakes(clients) };

    for (unsigned i = 0; i < clients->len; i++) {
        kafka_client_standing *one = &g_array_index(clients, kafka_client_standing, i);
        if (!kafka_is_in_verdict(one->client)) {
            all.has_unselected = true;
            continue;
        }
        if ((one->succeeded & ~(1U << KAFKA_CONNECT)) != 0)
            all.has_progress = true;

        const kafka_sending_node *node = kafka_node_of_client(one->client);
        if (node && one != g_hash_table_lookup(nodes, node))
            continue;

        const coverage page = {
            .has_problems = has_problems,
            .is_named = g_hash_table_contains(named, one->client) ||
                        (one->continuity.state == KAFKA_NO_WORK && g_hash_table_contains(named, one->client->group)),
            .is_told_of_host = is_told_of_host(named, one),
            .harm = g_hash_table_lookup(named, one->client),
        };
        place_client(&all, one, &page);
    }
    g_hash_table_unref(nodes);
    g_hash_table_unref(named);
    g_array_unref(clients);
    return all;
}

void
kafka_free_census(kafka_census *all)
{
    g_array_unref(all->detailed);
    g_hash_table_unref(all->namesakes);
}
