/* ledger.c
 * The ledger: how far each partition was written, fetched and committed, and by whom
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "ledger.h"

/* A replica that reports a lower end while the leader acknowledges writes is stale. Later, the log was truncated. */
#define MAX_STALENESS (10 * KAFKA_SECOND)

/* By cluster and topic. They own the logs, and have the topic ID that is probably the same topic, or NULL. */
static kafka_table topics = KAFKA_TABLE_OF(const kafka_topic *, "topics");
static kafka_table logs = KAFKA_TABLE_OF(kafka_log, "partitions", .has_owners = true);
static kafka_table accounts = KAFKA_TABLE_OF(kafka_account, "consumers"); /* by group name or client, and cluster */
static kafka_table subscriptions = KAFKA_TABLE_OF(kafka_subscription, "consumed topics", .has_owners = true);
static kafka_table readings = KAFKA_TABLE_OF(kafka_reading, "consumed partitions", .has_owners = true);
static kafka_table bindings = KAFKA_TABLE_OF(const char *, "fetching connections", .has_owners = true);  /* the group */
static kafka_table aliases = KAFKA_TABLE_OF(const kafka_topic *, "consumed topics", .has_owners = true); /* by name */

kafka_account *
kafka_account_of_group(const kafka_connection *connection, const char *group)
{
    const kafka_cluster *cluster = kafka_cluster_at(connection);
    kafka_account *account =
        kafka_table_get(&accounts, (kafka_key){ group ? (const void *)group : connection->client, cluster, 0 });

    account->group = group;
    account->cluster = cluster;
    return account;
}

void
kafka_keep_account(const kafka_account *account)
{
    kafka_table_find(&accounts, *kafka_key_of(account));
}

const char *
kafka_bound_group(const kafka_connection *connection)
{
    const char *const *group = kafka_table_find(&bindings, kafka_key_of_connection(connection));

    return group ? *group : NULL;
}

kafka_account *
kafka_account_of_client(const kafka_connection *connection)
{
    const kafka_client *client = connection->client;

    return kafka_account_of_group(connection,
                                  client->has_several_groups ? kafka_bound_group(connection) : client->group);
}

void
kafka_bind_fetches(const kafka_connection *connection, const char *group)
{
    *(const char **)kafka_table_get(&bindings, kafka_key_of_connection(connection)) = group;
}

kafka_account *
kafka_first_account(void)
{
    return kafka_table_first(&accounts);
}

/* The topic ID that was matched with a topic, unless it has turned out to be another one; else the topic itself. */
static const kafka_topic *
resolve(const kafka_topic *const *alias, const kafka_topic *topic)
{
    return alias && *alias && kafka_may_be_topic(*alias, topic) ? *alias : topic;
}

static kafka_subscription *
find_subscription(const kafka_account *account, const kafka_topic *topic)
{
    return kafka_table_find(&subscriptions, (kafka_key){ kafka_owner_of(account), topic, 0 });
}

kafka_subscription *
kafka_subscription_of(kafka_account *account, const kafka_topic *topic)
{
    kafka_subscription *earlier = topic->predecessor ? find_subscription(account, topic->predecessor) : NULL;

    if (earlier && earlier->probable_name != topic && !kafka_has_savepoint())
        kafka_join_topics(earlier, topic);
    if (topic->has_name && kafka_table_first(&aliases))
        topic = resolve(kafka_table_find(&aliases, (kafka_key){ kafka_owner_of(account), topic, 0 }), topic);

    kafka_subscription *subscription =
        kafka_table_get(&subscriptions, (kafka_key){ kafka_owner_of(account), topic, 0 });

    subscription->account = account;
    subscription->topic = topic;
    subscription->used = kafka_now.ns;
    return subscription;
}

kafka_subscription *
kafka_first_subscription(const kafka_account *account)
{
    return kafka_first_owned(&subscriptions, kafka_owner_of(account));
}

kafka_reading *
kafka_first_reading(const kafka_subscription *subscription)
{
    return kafka_first_owned(&readings, kafka_owner_of(subscription));
}

kafka_reading *
kafka_reading_of(kafka_subscription *subscription, int32_t partition)
{
    kafka_reading *reading = kafka_table_get(&readings, (kafka_key){ kafka_owner_of(subscription), NULL, partition });

    if (!reading->subscription) {
        reading->subscription = subscription;
        reading->partition = partition;
        reading->goal_topic = subscription->topic;
        reading->fetched = reading->delivered = reading->committed = KAFKA_ABSENT;
        reading->limit = reading->first_end = KAFKA_ABSENT;
        reading->tenure.resumed_from = reading->tenure.accepted = reading->tenure.refused = KAFKA_ABSENT;
    }
    return reading;
}

const kafka_reading *
kafka_find_reading(const kafka_subscription *subscription, int32_t partition)
{
    return kafka_table_find(&readings, (kafka_key){ kafka_owner_of(subscription), NULL, partition });
}

kafka_reading *
kafka_find_reading_of(const void *reader, const kafka_cluster *cluster, const kafka_topic *topic, int32_t partition)
{
    const kafka_account *account = kafka_table_find(&accounts, (kafka_key){ reader, cluster, 0 });
    const kafka_subscription *subscription = account ? find_subscription(account, topic) : NULL;

    return subscription ? (kafka_reading *)kafka_find_reading(subscription, partition) : NULL;
}

kafka_reading *
kafka_reading_in(kafka_account *account, kafka_subscription **subscription, const kafka_partition_row *row)
{
    const kafka_topic *topic = kafka_topic_of(row->topic);

    if (!topic)
        return NULL;
    if (!*subscription || (*subscription)->topic != topic)
        *subscription = kafka_subscription_of(account, topic);
    return kafka_reading_of(*subscription, row->partition);
}

/* What the group has committed and claimed under the name of a topic, unless it has since done so under its ID. */
static void
join_readings(kafka_reading *to, const kafka_reading *from)
{
    if (from->committed >= 0 && from->committed_in >= to->committed_in) {
        to->committed = from->committed;
        to->advance = from->advance;
        to->committed_in = from->committed_in;
        to->commit_source = from->commit_source;
        to->awaited = from->awaited;
        to->last_commit = from->last_commit;
        to->waits = from->waits;
        to->tenure.accepted = from->tenure.accepted;
        to->due.from = to->committed >= to->delivered ? 0 : MAX(to->due.from, to->last_commit.ns);
    }
    if (!to->stall.client && !to->fetching.client && to->committing_pace.first.when.frame == 0) {
        to->stall = from->stall;
        to->committing_pace = from->committing_pace;
        to->goal_topic = from->goal_topic;
    }
    to->assigned_in = MAX(to->assigned_in, from->assigned_in);
    if (from->claimed > to->claimed) {
        to->owned_since = to->member == from->member ? to->owned_since : from->owned_since;
        to->member = from->member;
        to->is_member_guessed = from->is_member_guessed;
        to->claimed = from->claimed;
    }
}

void
kafka_join_topics(kafka_subscription *nameless, const kafka_topic *name)
{
    const kafka_account *account = nameless->account;
    kafka_subscription *named = find_subscription(account, name);

    nameless->probable_name = name;
    kafka_suggest_name(nameless->topic, name);
    *(const kafka_topic **)kafka_table_get(&aliases, (kafka_key){ kafka_owner_of(account), name, 0 }) =
        *(const kafka_topic **)kafka_table_get(&topics, (kafka_key){ account->cluster, name, 0 }) = nameless->topic;
    if (!named)
        return;
    for (const kafka_reading *from = kafka_first_reading(named); from; from = kafka_next_owned(from))
        join_readings(kafka_reading_of(nameless, from->partition), from);
    nameless->has_committed |= named->has_committed;
    nameless->assigned_in = MAX(nameless->assigned_in, named->assigned_in);
    kafka_table_remove(named);
}

void
kafka_adopt_fetches(const kafka_client *client, kafka_account *account, bool has_joined)
{
    kafka_account *own = kafka_table_find(&accounts, (kafka_key){ client, account->cluster, 0 });

    if (!own || own->adopted_in != 0 || kafka_only_group(client) != account->group)
        return;
    own->adopted_in = kafka_now.frame;
    account->has_fetched |= own->has_fetched;
    account->has_rack |= own->has_rack;
    account->nameless_fetch = kafka_later(account->nameless_fetch, own->nameless_fetch);
    for (const kafka_subscription *topic = kafka_first_subscription(own); topic; topic = kafka_next_owned(topic))
        for (const kafka_reading *from = kafka_first_reading(topic); from; from = kafka_next_owned(from)) {
            if (has_joined && !kafka_open_connection(from->source.connection))
                continue;
            kafka_subscription *subscription = kafka_subscription_of(account, topic->topic);
            kafka_reading *to = kafka_reading_of(subscription, from->partition);
            subscription->has_fetched = true;
            if (to->source.when.frame != 0)
                continue;
            to->source = from->source;
            to->source_topic = from->source_topic;
            to->fetched = from->fetched;
            to->fetched_in = from->fetched_in;
            to->delivered = from->delivered;
            to->last_delivery = from->last_delivery;
            to->tenure.start = from->tenure.start;
            to->tenure.end = from->tenure.end;
            to->tenure.first_delivery = from->tenure.first_delivery;
            to->tenure.last = from->tenure.last;
            to->limit = from->limit;
            to->is_held = from->is_held;
            to->is_redirected = from->is_redirected;
        }
}

/* ------------------------------------------------------------------------------------------------------------- logs */

const kafka_log *
kafka_first_log(const kafka_cluster *cluster, const kafka_topic *topic)
{
    const void *owner = kafka_table_find(&topics, (kafka_key){ cluster, topic, 0 });

    return owner ? kafka_first_owned(&logs, kafka_owner_of(owner)) : NULL;
}

const kafka_log *
kafka_find_log(const kafka_cluster *cluster, const kafka_topic *topic, int32_t partition)
{
    const void *owner = kafka_table_find(&topics, (kafka_key){ cluster, topic, 0 });

    return owner ? kafka_table_find(&logs, (kafka_key){ kafka_owner_of(owner), NULL, partition }) : NULL;
}

int64_t
kafka_lag_from(const kafka_reading *reading, int64_t offset)
{
    const kafka_subscription *subscription = reading->subscription;
    const kafka_log *log = kafka_find_log(subscription->account->cluster, subscription->topic, reading->partition);
    int64_t end = kafka_end_for(reading, log);

    if (log && !reading->is_held)
        end = MAX(end, log->listed);
    return offset >= 0 && end >= 0 ? MAX(end - offset, 0) : KAFKA_ABSENT;
}

/* The latest response counts, so that the end falls when a log is truncated or its topic is created again. */
static kafka_log *
set_end(const kafka_event *event, const kafka_topic *topic, int32_t partition, int64_t end)
{
    const void *owner = kafka_table_get(&topics, (kafka_key){ kafka_cluster_at(event->connection), topic, 0 });
    kafka_log *log = kafka_table_get(&logs, (kafka_key){ kafka_owner_of(owner), NULL, partition });

    if (end < log->end && log->grown.connection.broker != kafka_broker_of(event->connection) &&
        event->now.ns - log->grown.when.ns < MAX_STALENESS)
        return log;
    if (end > log->end)
        log->grown = kafka_sighting_at(event);
    log->end = end;
    log->listed = 0;
    log->confirmed = event->now;
    return log;
}

/* The topic under which readers have the same partitions, because they know it only by its ID; NULL: none. */
static const kafka_topic *
twin_of(const kafka_cluster *cluster, const kafka_topic *topic)
{
    if (topic->predecessor)
        return topic->predecessor;
    if (!kafka_table_first(&aliases))
        return NULL;

    const kafka_topic *twin = resolve(kafka_table_find(&topics, (kafka_key){ cluster, topic, 0 }), topic);
    return twin != topic ? twin : NULL;
}

static void
raise_listed_end(const kafka_cluster *cluster, const kafka_topic *topic, int32_t partition, int64_t end)
{
    kafka_log *log = topic ? (kafka_log *)kafka_find_log(cluster, topic, partition) : NULL;

    if (log)
        log->listed = MAX(log->listed, end);
}

/*
 * The records of a transaction may never become readable, so they count only for the lag. A batch whose header is not
 * captured has at least one record.
 */
void
kafka_book_writes(const kafka_event *event)
{
    if (!event->request || !kafka_first_account())
        return;

    const kafka_cluster *cluster = kafka_cluster_at(event->connection);
    bool is_transactional = kafka_parties_of(event->message->exchange)->transactional_id != NULL;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_sent_batch *sent = kafka_batch_in(event->request, row);
        int64_t count = sent ? sent->count : 1;
        const kafka_topic *topic = kafka_topic_of(row->topic);
        if (row->error != 0 || row->offset < 0 || row->offset > INT64_MAX - count || !topic)
            continue;

        const kafka_topic *names[] = { topic, twin_of(cluster, topic) };
        for (unsigned i = 0; i < array_length(names) && names[i]; i++) {
            if (is_transactional)
                raise_listed_end(cluster, names[i], row->partition, row->offset + count);
            else
                set_end(event, names[i], row->partition, row->offset + count);
        }
    }
}

/* Whichever offset was asked for, the partition reaches at least that far. */
void
kafka_book_listed_ends(const kafka_event *event)
{
    const kafka_cluster *cluster = kafka_cluster_at(event->connection);
    const kafka_account *own = kafka_table_find(&accounts, (kafka_key){ event->connection->client, cluster, 0 });

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_topic *topic = kafka_topic_of(row->topic);
        if (row->error != 0 || !topic)
            continue;
        raise_listed_end(cluster, topic, row->partition, row->offset);
        raise_listed_end(cluster, twin_of(cluster, topic), row->partition, row->offset);

        const kafka_subscription *subscription = own ? find_subscription(own, topic) : NULL;
        kafka_reading *reading =
            subscription
                ? kafka_table_find(&readings, (kafka_key){ kafka_owner_of(subscription), NULL, row->partition })
                : NULL;
        if (reading)
            reading->listed = MAX(reading->listed, row->offset);
    }
}

/* --------------------------------------------------------------------------------------------------------- readings */

static void
note_progress(const kafka_event *event, kafka_reading *reading)
{
    reading->progress = event->now;
    reading->waiting = (kafka_moment){ 0 };
    reading->cuts = 0;
    reading->subscription->account->progress = event->now;
}

static void
note_source(const kafka_event *event, kafka_reading *reading, const kafka_partition_row *row)
{
    kafka_account *account = reading->subscription->account;

    reading->source = kafka_sighting_at(event);
    reading->source_topic = kafka_topic_of(row->topic);
    account->has_fetched = reading->subscription->has_fetched = true;
    if (!reading->subscription->topic->has_name)
        account->nameless_fetch = event->now;
}

bool
kafka_book_fetch_request(const kafka_event *event, kafka_reading *reading, const kafka_partition_row *row)
{
    bool has_advanced = reading->fetched >= 0 && row->offset > reading->fetched;

    note_source(event, reading, row);
    reading->fetched = row->offset;
    reading->fetched_in = event->now.frame;
    reading->delivered = MIN(reading->delivered, row->offset);
    if (has_advanced)
        note_progress(event, reading);
    return has_advanced;
}

/* The application never sees markers, nor the records of aborted transactions, so it may not commit them. */
static void
add_due(const kafka_event *event, kafka_reading *reading, const kafka_record_counts *records)
{
    if (records->data_end < 0 || (event->message->exchange->is_read_committed &&
                                  kafka_find_field(event->message->fields, KAFKA_ABORTED_PRODUCER_ID)))
        return;
    reading->delivered = records->data_end;
    reading->last_delivery = event->now.ns;
    if (reading->due.from == 0) {
        reading->due.end = records->data_end;
        reading->due.from = reading->due.until = event->now.ns;
    }
}

static void
extend_tenure(kafka_reading *reading, const kafka_record_counts *records)
{
    kafka_tenure *tenure = &reading->tenure;

    if (records->first_offset < 0 || records->next_offset <= records->first_offset)
        return;
    if (tenure->last.when.frame == 0)
        tenure->start = records->first_offset;
    if (tenure->first_delivery.frame == 0)
        tenure->first_delivery = reading->source.when;
    if (reading->subscription->first_read == 0)
        reading->subscription->first_read = reading->source.when.ns;
    tenure->end = records->next_offset;
    tenure->last = reading->source;
}

const kafka_log *
kafka_book_delivery(const kafka_event *event, kafka_reading *reading, const kafka_partition_row *row)
{
    bool has_stable_end = row->last_stable_offset >= 0 && row->last_stable_offset < row->high_watermark;
    int64_t stable_end = has_stable_end ? row->last_stable_offset : row->high_watermark;

    note_source(event, reading, row);
    reading->is_redirected = row->error != 0 || row->is_redirected;
    if (reading->is_redirected || stable_end < 0)
        return NULL;
    reading->is_held = has_stable_end && event->message->exchange->is_read_committed;

    int64_t limit = reading->is_held ? stable_end : row->high_watermark;
    if (reading->limit >= 0 && limit > reading->limit)
        reading->rises++;
    reading->limit = limit;

    kafka_log *log = set_end(event, reading->subscription->topic, row->partition, stable_end);
    if (!row->records || row->records->next_offset < 0)
        return NULL;
    if (!kafka_only_group(event->connection->client))
        log->read_by_others = event->now;
    reading->fetched = row->records->next_offset;
    reading->fetched_in = event->now.frame;
    extend_tenure(reading, row->records);
    add_due(event, reading, row->records);
    note_progress(event, reading);
    return log;
}

bool
kafka_book_commit(const kafka_event *event, kafka_reading *reading, int64_t offset)
{
    kafka_account *account = reading->subscription->account;
    bool has_advanced = offset > reading->committed && (reading->committed >= 0 || reading->due.from != 0);

    /* A name is refuted, and those of the group's other topics may have followed from it. */
    if (reading->fetched >= 0 && offset > MAX(reading->fetched, reading->tenure.end) &&
        kafka_probable_name(reading->subscription->topic))
        for (const kafka_subscription *at = kafka_first_subscription(account); at; at = kafka_next_owned(at))
            kafka_suggest_name(at->topic, at->topic);
    reading->advance = reading->committed >= 0 ? offset - reading->committed : KAFKA_ABSENT;
    reading->committed = offset;
    reading->committed_in = event->now.frame;
    reading->tenure.accepted = offset;
    reading->tenure.refused = KAFKA_ABSENT;
    /* The fetches of a topic may be booked under its ID. Then the time between two commits stands for the wait. */
    bool may_fetch_by_id = account->nameless_fetch.ns != 0 && !reading->subscription->has_fetched;
    bool has_waited = reading->due.from != 0 || (may_fetch_by_id && reading->last_commit.ns != 0);
    if (has_advanced && has_waited) {
        account->longest_wait =
            MAX(account->longest_wait, event->now.ns - MAX(reading->due.from, reading->last_commit.ns));
        reading->waits++;
    }
    if (offset >= reading->delivered) {
        reading->due.from = 0;
    } else if (offset >= reading->due.end) {
        reading->due.end = reading->delivered;
        reading->due.from = reading->due.until;
        reading->due.until = reading->last_delivery;
    }
    if (has_advanced) {
        reading->last_commit = event->now;
        note_progress(event, reading);
    }
    return has_advanced;
}

void
kafka_book_unconfirmed_commit(const kafka_event *event, kafka_reading *reading, bool has_advanced)
{
    reading->committed = KAFKA_ABSENT;
    reading->advance = has_advanced ? KAFKA_ABSENT : 0;
    reading->committed_in = event->now.frame;
    reading->due.from = 0;
    if (has_advanced)
        note_progress(event, reading);
}

kafka_failure
kafka_failure_of_reading(const kafka_reading *reading, kafka_habit habit, kafka_sighting sighting)
{
    return (kafka_failure){
        .kind = KAFKA_IDLE,
        .habit = habit,
        .subject = { .client = sighting.connection.client,
                     .topic = reading->subscription->topic,
                     .group = reading->subscription->account->group },
        .connection = sighting.connection,
        .when = sighting.when,
        .api_key = KAFKA_ABSENT,
        .patience = INT64_MAX,
        .is_by_outcome = true,
        .backlog = { .partition = reading->partition, .fetched = reading->fetched, .committed = reading->committed },
    };
}
