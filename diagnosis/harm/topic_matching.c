/* topic_matching.c
 * Which topic ID in the fetches of a group is which topic name in its commits
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "ledger_rules.h"

#include "harm.h"
#include "view.h"
#include "diagnosis/core/skipped_checks.h"

#define MAX_CANDIDATES 32 /* of each kind: each is compared with all of the other kind */
#define INTERVAL       KAFKA_SECOND
#define MIN_SINGLE     (10 * KAFKA_SECOND) /* in which a second topic of the group would have appeared */

typedef enum {
    NO_FIT,
    BEHIND,   /* the committed offsets advance, and none is beyond the fetched one */
    ASSIGNED, /* the partitions are assigned, and there are no committed offsets */
    CLOSE     /* all are among the offsets that the capture shows being fetched */
} fit;

typedef struct {
    kafka_subscription *all[MAX_CANDIDATES];
    unsigned count; /* may be more than `all` holds */
} candidates;

/* Returns the number of all topics. */
static unsigned
list_candidates(const kafka_account *account, candidates *nameless, candidates *named)
{
    unsigned count = nameless->count = named->count = 0;

    for (kafka_subscription *at = kafka_first_subscription(account); at; at = kafka_next_owned(at), count++) {
        bool has_name = at->topic->has_name;
        candidates *list = has_name ? named : nameless;
        bool lacks_fetches = has_name && !at->has_fetched;
        bool lacks_name = !has_name && at->has_fetched && !at->has_committed && !at->probable_name;
        if (!lacks_fetches && !lacks_name)
            continue;
        if (list->count < MAX_CANDIDATES)
            list->all[list->count] = at;
        list->count++;
    }
    return count;
}

static fit
compare(const kafka_subscription *nameless, const kafka_subscription *named)
{
    bool overlaps = false, is_close = false, is_early = false, advances = false;

    if (!kafka_may_be_topic(nameless->topic, named->topic))
        return NO_FIT;
    for (const kafka_reading *at = kafka_first_reading(named); at; at = kafka_next_owned(at)) {
        const kafka_reading *read = kafka_find_reading(nameless, at->partition);
        if (!read || read->fetched < 0)
            continue;
        if (at->committed > MAX(read->fetched, read->tenure.end))
            return NO_FIT;
        overlaps = true;
        if (at->last_commit.ns != 0)
            advances = true;
        if (at->committed > 0)
            is_close = true;

        int64_t first_read = read->tenure.last.when.frame != 0 ? read->tenure.start : read->fetched;
        if (at->committed >= 0 && at->committed < first_read)
            is_early = true;
    }
    if (overlaps && ((is_close && !is_early) || nameless->topic->successor))
        return CLOSE;
    if (overlaps && !is_early && named->is_assigned)
        return ASSIGNED;
    return advances ? BEHIND : NO_FIT;
}

void
kafka_match_topics(const kafka_connection *connection, kafka_account *account)
{
    candidates nameless, named;
    unsigned ids_of_name[MAX_CANDIDATES] = { 0 }, names_of_id[MAX_CANDIDATES] = { 0 }, chosen[MAX_CANDIDATES] = { 0 };

    if (account->nameless_fetch.ns == 0 || !account->group || kafka_now.ns - account->matched < INTERVAL)
        return;
    if (list_candidates(account, &nameless, &named) > MAX_CANDIDATES || (nameless.count > 0 && named.count > 0))
        account->matched = kafka_now.ns;

    /* A weaker fit will do if there is no other choice. A broker also sees commits of topics that are fetched
     * elsewhere. */
    bool is_single = nameless.count == 1 && named.count == 1;
    if (!is_single || account->single_since == 0)
        account->single_since = is_single ? kafka_now.ns : 0;
    bool is_settled = kafka_now.ns - account->single_since >= MIN_SINGLE &&
                      !kafka_may_be_out_of_view(connection->client, connection->broker, KAFKA_READ, KAFKA_NOT_SEEN);
    fit least = CLOSE;
    if (is_single)
        least = is_settled ? BEHIND : ASSIGNED;
    if (nameless.count > MAX_CANDIDATES || named.count > MAX_CANDIDATES)
        return;
    for (unsigned id = 0; id < nameless.count; id++) {
        for (unsigned name = 0; name < named.count; name++) {
            if (compare(nameless.all[id], named.all[name]) < least)
                continue;
            ids_of_name[name]++;
            names_of_id[id]++;
            chosen[id] = name;
        }
    }
    for (unsigned id = 0; id < nameless.count; id++)
        if (names_of_id[id] == 1 && ids_of_name[chosen[id]] == 1)
            kafka_join_topics(nameless.all[id], named.all[chosen[id]]->topic);
}

void
kafka_conclude_matching(const kafka_account *account)
{
    candidates nameless, named;

    list_candidates(account, &nameless, &named);
    if (account->group && account->has_committed && nameless.count > 0 && named.count > 0)
        kafka_skip_check("growing_lag", (kafka_subject){ .group = account->group }, KAFKA_LACKS_TOPIC_NAMES);
    else if (account->has_deferred_commit && !account->has_committed && account->progress.ns != 0 &&
             account->heartbeat.when.ns - account->blind.ns >= 2 * MIN_SINGLE) /* it may fetch ahead while it hangs */
        kafka_skip_check("growing_lag", (kafka_subject){ .group = account->group }, KAFKA_LACKS_COMMITS);
}
