/* client_lag.c
 * The lag in the rows of the table of clients, and the partitions that it leaves out
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "client_lag.h"

#include "diagnosis/harm/flows.h"
#include "diagnosis/harm/members.h"
#include "diagnosis/harm/positions.h"
#include "diagnosis/harm/share_ledger.h"
#include "divided_topics.h"

bool
kafka_is_lag_partial(kafka_lag_sum lag)
{
    return lag.sum >= 0 && lag.unknown > 0;
}

bool
kafka_has_lag_value(kafka_lag_sum lag)
{
    return lag.sum > 0 || (lag.sum == 0 && lag.unknown == 0);
}

char *
kafka_format_lag(kafka_lag_sum lag)
{
    if (lag.sum < 0)
        return NULL;
    if (!kafka_has_lag_value(lag))
        return g_strdup("unknown");
    return g_strdup_printf("%" PRId64 "%s", lag.sum, kafka_is_lag_partial(lag) ? "+" : "");
}

/* --------------------------------------------------------------------------------------------- the row of a reading */

static char *
index_key(const void *client, const void *topic, const void *group)
{
    return g_strdup_printf("%p %p %p", client, topic, group);
}

GHashTable *
kafka_new_row_index(void)
{
    return g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, NULL);
}

void
kafka_index_row(GHashTable *index, kafka_client_row *row, const kafka_topic *topic)
{
    if (topic && row->sum.flow == KAFKA_FETCHED && !row->sum.is_follower)
        g_hash_table_insert(index, index_key(row->sum.client, topic, row->sum.group), row);
}

static kafka_client_row *
look_up_row(GHashTable *index, const kafka_client *client, const kafka_topic *topic, const char *group)
{
    const char *groups[] = { NULL, group };
    kafka_client_row *row = NULL;

    for (unsigned i = 0; !row && i < array_length(groups); i++) {
        char *key = index_key(client, topic, groups[i]);
        row = g_hash_table_lookup(index, key);
        g_free(key);
    }
    return row;
}

static kafka_client_row *
find_row(GHashTable *index, const kafka_client *client, const kafka_reading *reading)
{
    const kafka_subscription *subscription = reading->subscription;
    const kafka_topic *topics[] = { reading->source_topic, subscription->topic, subscription->probable_name };
    kafka_client_row *row = NULL;

    for (unsigned i = 0; !row && i < array_length(topics); i++)
        row = look_up_row(index, client, topics[i], subscription->account->group);
    return row;
}

/*
 * A partition belongs to its owner in the group, or else to the client that has last fetched it. It has two readings if
 * its group became known late. Returns false if that client has no row for the topic.
 */
static bool
assign_reading(GHashTable *index, kafka_reading *reading, const kafka_member *owner)
{
    const kafka_client *client = reading->source.connection.client;
    void *partition = GINT_TO_POINTER(reading->partition);

    if (owner && (owner->has_assignment || !client))
        client = owner->heartbeat.connection.client;

    kafka_client_row *row = find_row(index, client, reading);
    if (!row)
        return false;

    const kafka_reading *other = g_hash_table_lookup(row->readings, partition);
    if (!other || other->source.when.ns <= reading->source.when.ns)
        g_hash_table_insert(row->readings, partition, reading);
    return true;
}

/* ----------------------------------------------------------------------------------------- partitions without a row */

static const kafka_log *
log_of(const kafka_reading *reading)
{
    return kafka_find_log(reading->subscription->account->cluster, reading->subscription->topic, reading->partition);
}

/*
 * Gives the readings of a topic to their rows, and returns how many partitions are missing from all rows of the reader.
 * Those that members outside the capture may own are missing only if the capture shows no assignment.
 */
static int64_t
assign_readings(GHashTable *index, const kafka_divisions *divisions, const kafka_subscription *subscription)
{
    const kafka_account *account = subscription->account;
    int64_t covered = 0;
    int64_t without_row = 0;
    int64_t assigned = 0;

    for (kafka_reading *reading = kafka_first_reading(subscription); reading; reading = kafka_next_owned(reading)) {
        const kafka_member *owner = kafka_owner_of_reading(reading);
        bool is_adopted = account->adopted_in != 0 && reading->source.when.frame <= account->adopted_in;
        if (reading->assigned_in == account->assigned_in)
            assigned++;
        if (is_adopted || g_hash_table_contains(divisions->handed_over, reading) ||
            assign_reading(index, reading, owner) || kafka_is_given_up(reading) ||
            kafka_lag_from(reading, reading->committed) == 0)
            covered++;
        else
            without_row++;
    }
    if (account->assigned_in != 0 && subscription->assigned_in == account->assigned_in) {
        int64_t unassigned = kafka_partitions_in(subscription) - assigned;
        return MAX(without_row, unassigned);
    }
    if (subscription->is_assigned)
        return without_row;

    int64_t uncovered =
        kafka_partitions_in(subscription) - covered - kafka_partitions_of_others(divisions, subscription);
    return MAX(without_row, uncovered);
}

/* ------------------------------------------------------------------------------------------------------------- sums */

/* Has the client lost the partition's broker, while no later response shows the end of the partition? */
static bool
is_end_outdated(const kafka_client_row *row, const kafka_reading *reading)
{
    const kafka_log *log = log_of(reading);

    if (log && log->confirmed.ns - reading->source.when.ns > KAFKA_RETRY_PATIENCE)
        return false;
    return reading->is_redirected || (row->is_connected && !kafka_open_connection(reading->source.connection));
}

/* A partition that has never had a record has no lag, even without an offset. */
static void
add_lag(kafka_lag_sum *lag, const kafka_client_row *row, const kafka_reading *reading, kafka_position position)
{
    int64_t records = kafka_lag_from(reading, position.offset);
    bool is_empty = kafka_lag_from(reading, 0) == 0;

    lag->sum = kafka_add_lags(lag->sum, position.is_exact ? records : MAX(records, 0));
    if (!position.is_exact || (records < 0 && !is_empty) || row->may_mix_groups || is_end_outdated(row, reading))
        lag->unknown++;
}

void
kafka_add_commit_lag(kafka_lag_sum *lag, const kafka_client_row *row, const kafka_reading *reading)
{
    add_lag(lag, row, reading, kafka_committed_position(reading));
}

/* A reader that is stuck has to fetch the records again, unless a lost commit has ended its loop. */
static kafka_position
position_to_fetch_from(const kafka_reading *reading)
{
    if (!kafka_is_stuck(reading))
        return kafka_fetched_position(reading);
    if (kafka_committed_position(reading).is_exact)
        return (kafka_position){ reading->loop.offset, true };
    return (kafka_position){ kafka_fetched_position(reading).offset, false };
}

/* `missing` has the result of assign_readings() for each subscription. */
static void
add_lags(kafka_client_row *row, const GList *readings, GHashTable *missing)
{
    unsigned left_out = UINT_MAX; /* the least, because the readings of one account may be missing from another */

    for (const GList *at = readings; at; at = at->next) {
        const kafka_reading *reading = at->data;
        if (kafka_open_connection(reading->source.connection) != NULL)
            row->is_connected = true;
    }
    for (const GList *at = readings; at; at = at->next) {
        const kafka_reading *reading = at->data;
        unsigned of_reader = GPOINTER_TO_UINT(g_hash_table_lookup(missing, reading->subscription));
        left_out = MIN(left_out, of_reader);
        add_lag(&row->lag, row, reading, position_to_fetch_from(reading));
        kafka_add_commit_lag(&row->commit_lag, row, reading);
    }
    row->lag.unknown += left_out;
    row->commit_lag.unknown += left_out;
    if (row->is_refused)
        row->lag.sum = KAFKA_ABSENT;
}

/* Deliveries beyond an offset that the reader keeps returning to are no progress. */
static void
limit_progress(kafka_client_row *row, const GList *readings)
{
    kafka_moment advanced = { 0 };
    bool is_stuck = false;

    for (const GList *at = readings; at; at = at->next) {
        const kafka_reading *reading = at->data;
        kafka_moment last = reading->progress;
        if (kafka_is_stuck(reading)) {
            kafka_moment first_return = { .frame = reading->source.when.frame, .ns = reading->loop.first };
            last = reading->last_commit.frame != 0 ? reading->last_commit : first_return;
            is_stuck = true;
        }
        advanced = kafka_later(advanced, last);
    }
    if (is_stuck && !row->may_mix_groups && advanced.ns < row->sum.last_progress.ns)
        row->sum.last_progress = kafka_later(advanced, row->sum.first_progress);
}

/* Have later records been written to a partition that the reader no longer fetches? */
static bool
is_left_behind(const kafka_reading *reading)
{
    const kafka_log *log = log_of(reading);

    return log && log->grown.when.ns - reading->source.when.ns >= KAFKA_STOP_SILENCE;
}

static bool
has_read_to_end(const kafka_reading *reading)
{
    return reading->limit >= 0 && reading->limit <= reading->fetched && !kafka_is_stuck(reading) &&
           !reading->is_redirected;
}

/*
 * A reader that has followed the end of a partition may hang. If it goes on with others, it has dropped that one, as
 * Kafka Streams does when a standby task becomes active.
 */
static bool
has_loaded(const kafka_client_row *row, const GList *readings)
{
    bool has_later_records = false, has_followed = false, goes_on = false;

    for (const GList *at = readings; at; at = at->next) {
        const kafka_reading *reading = at->data;
        if (!has_read_to_end(reading))
            return false;
        if (is_left_behind(reading))
            has_later_records = true;
        if (kafka_follows_end(reading) || reading->is_held)
            has_followed = true;
        if (kafka_now.ns - reading->progress.ns < KAFKA_STOP_SILENCE)
            goes_on = true;
    }
    if (row->sum.group || row->may_mix_groups)
        return false;
    return has_later_records && row->lag.sum > 0 && (goes_on || !has_followed);
}

static gboolean
is_given_up(void *partition _U_, void *reading, void *data _U_)
{
    return kafka_is_given_up(reading);
}

/* Several members of a share group may read a partition. Its backlog is in the row of the last one. */
static void
add_backlogs(GHashTable *index)
{
    for (const kafka_queue *queue = kafka_first_queue(); queue; queue = kafka_table_next(queue)) {
        kafka_client_row *row =
            look_up_row(index, queue->source.connection.client, queue->topic, queue->account->group);
        if (!row || kafka_is_queue_replaced(queue))
            continue;

        kafka_backlog backlog = kafka_backlog_of(queue);
        row->lag.sum = kafka_add_lags(row->lag.sum, backlog.records);
        if (!backlog.is_complete)
            row->lag.unknown++;
    }
}

void
kafka_set_row_lags(const GPtrArray *rows, GHashTable *index)
{
    GHashTable *missing = g_hash_table_new(NULL, NULL);
    kafka_divisions divisions = kafka_find_divisions();

    for (const kafka_account *account = kafka_first_account(); account; account = kafka_table_next(account)) {
        for (kafka_subscription *topic = kafka_first_subscription(account); topic; topic = kafka_next_owned(topic)) {
            unsigned count = (unsigned)assign_readings(index, &divisions, topic);
            g_hash_table_insert(missing, topic, GUINT_TO_POINTER(count));
        }
    }
    for (unsigned i = 0; i < rows->len; i++) {
        kafka_client_row *row = rows->pdata[i];
        g_hash_table_foreach_remove(row->readings, is_given_up, NULL);

        GList *readings = g_hash_table_get_values(row->readings);
        if (!readings)
            continue;
        add_lags(row, readings, missing);
        limit_progress(row, readings);
        row->has_loaded = has_loaded(row, readings);
        g_list_free(readings);
    }
    add_backlogs(index);
    kafka_free_divisions(&divisions);
    g_hash_table_unref(missing);
}
