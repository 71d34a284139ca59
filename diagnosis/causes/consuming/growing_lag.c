/* growing_lag.c
 * Says what the ledger shows of a consumer that falls behind or has stalled
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/harm/harm.h"
#include "diagnosis/harm/ledger.h"

static kafka_cause growing_lag = {
    .on_wire = "A consumer falls further and further behind. Or its group stops fetching, committing or acknowledging "
               "for 20 s. It is only a note if the group resumes within `max.poll.interval.ms`, or has shut down",
    .chart = KAFKA_CHART_LAG,
    .name = "growing_lag",
    .title = "Consumer lags or stops reading",
    .severity = KAFKA_WARNING,
    .advice =
        "Process faster, or add consumers, up to the number of partitions. If each Fetch response is full and the next "
        "request follows at once, raise max.partition.fetch.bytes and fetch.max.bytes.",
    .explains = KAFKA_IDLE,
    .is_by_outcome = true,
    .summarizes_harm = true,
};

#define HANG_ADVICE                                                                                                    \
    "If the member makes progress with other partitions, check that it subscribes to this topic and has not paused "   \
    "it. Otherwise it may be paused, shutting down, busy with a long batch, or hung, which a thread dump would show. " \
    "In either case, look in its log for a record that keeps failing. A member that does not poll keeps its "          \
    "partitions until max.poll.interval.ms has passed; Go clients keep them for good."
#define NEW_PARTITIONS                                                                                                \
    "With group.protocol=classic, a group gets new partitions only after its leader has refreshed its metadata: "     \
    "lower metadata.max.age.ms "                                                                                      \
    "(librdkafka: topic.metadata.refresh.interval.ms), or restart a member. With auto.offset.reset=latest, it would " \
    "then skip the records that wait, so set earliest first."
#define EXPIRED_LOCKS "Each lock that expires uses up a delivery, and a record is archived after its last one."

/* The summary is "WHO `verb` PARTITIONS for N s". */
static const struct {
    const char *verb, *reason, *advice;
} stalls[] = {
    [KAFKA_STOPPED_FETCHING] = { "did not read", "The member sent heartbeats meanwhile.", HANG_ADVICE },
    [KAFKA_NOT_COMMITTING] = { "committed no progress in", "Later records had been delivered.", HANG_ADVICE },
    [KAFKA_FETCHING_NOTHING] = { "got no records of",
                                 "The member kept fetching from a replica that lacked the records, while another "
                                 "broker had them.",
                                 "Find out why that replica is behind. Without client.rack, the consumer reads from "
                                 "the leader; a restart also makes it ask the leader again." },
    [KAFKA_AWAITING_REBALANCE] = { "could not read", "The member waited for its group to finish a rebalance.",
                                   "Look for a member that does not rejoin, because it is busy, hangs or has crashed. "
                                   "The others wait for it for up to max.poll.interval.ms. If all have rejoined, check "
                                   "the coordinator." },
    [KAFKA_LOSING_RESPONSES] = { "got no whole Fetch response for",
                                 "Again and again, the connection ends in the middle of the response, and the consumer "
                                 "asks for the same offset.",
                                 "The response is probably too large for the consumer's timeout, for librdkafka's "
                                 "receive.message.max.bytes, or for a proxy. Raise that limit, or lower "
                                 "fetch.max.bytes. A broker always sends at least one whole batch." },
    [KAFKA_HOLDING_RECORDS] = { "finished no record of", "It kept its share session, and let its locks expire.",
                                "Take a thread dump of the member, which may hang or be busy with another record. With "
                                "share.acknowledgement.mode=explicit, check that it acknowledges every record, even "
                                "after an exception. If it is only slow, lower Java's max.poll.records, or raise the "
                                "group's share.record.lock.duration.ms. " EXPIRED_LOCKS },
    [KAFKA_RENEWING_LOCKS] = { "finished no record of", "It kept renewing that lock.",
                               "Find out why the member does not finish that record, and limit how often it renews a "
                               "lock. Until the record is accepted or rejected, the broker delivers only as many later "
                               "ones as group.share.partition.max.record.locks allows. " EXPIRED_LOCKS },
    [KAFKA_UNASSIGNED] = { "did not read", "The group's leader has assigned this partition to nobody.",
                           "Unless the partition is new, check the assignor. " NEW_PARTITIONS },
    [KAFKA_SILENT_OWNER] = { "did not read", "Its owner's heartbeats had stopped.",
                             "The coordinator removes a silent member after its session timeout, and its partitions "
                             "wait until then. A static member (group.instance.id) does not leave even when it is "
                             "closed. To end the wait sooner, start it again, or remove it with "
                             "Admin.removeMembersFromConsumerGroup()." },
    [KAFKA_UNCLAIMED] = { "did not read", "The group sent heartbeats meanwhile.",
                          "Look up the partition's owner with kafka-consumer-groups.sh --bootstrap-server HOST:PORT "
                          "--group GROUP --describe. With group.protocol=streams, use kafka-streams-groups.sh "
                          "--bootstrap-server HOST:PORT --group GROUP --describe --members instead. "
                          "An owner has probably gone or hangs. Without one, the partition is probably "
                          "new. " NEW_PARTITIONS },
    [KAFKA_UNACQUIRED] = { "did not read", "The share group had members meanwhile, but none acquired these records.",
                           "Check that the members that have this partition still poll, and take a thread dump of "
                           "one that does not. "
                           "With share.isolation.level=read_committed, the group also waits for open transactions." },
    [KAFKA_GONE] = { "was not seen reading", "The capture shows no later successful heartbeat of any member.",
                     "The group may have been shut down, or have moved to a broker that is not in the capture. "
                     "If it should still run, read the log of its last member. In Kafka Connect, look at the "
                     "status of the connector's tasks." },
};

typedef struct {
    unsigned partitions;
    int64_t lag;
    const kafka_episode *longest;
    bool is_uneven;
} total;

static kafka_table totals = KAFKA_TABLE_OF(total, "consumed topics"); /* by client or group, topic, habit and outcome */

static bool
holds_locks(const kafka_failure *stall)
{
    return stall->habit == KAFKA_HOLDING_RECORDS || stall->habit == KAFKA_RENEWING_LOCKS;
}

/* Its first frame may be another client's write, so only the evidence cites that. */
static kafka_occurrence
occurrence_of(const kafka_episode *episode)
{
    const kafka_failure *failure = &episode->last;
    kafka_occurrence found = { .cause = &growing_lag,
                               .subject = failure->subject,
                               .connection = failure->connection,
                               .when = failure->when,
                               .since.when = episode->from };

    if (failure->habit == KAFKA_FALLING_BEHIND)
        return found;
    if (kafka_has_only_witness(failure))
        found.subject.client = NULL;

    /* The last Fetch may be that of the partition's former owner. */
    bool is_own_fetch = !found.subject.client || found.subject.client == failure->series.first_connection.client;
    if (failure->series.first.frame != 0 && is_own_fetch)
        kafka_add_example(&found, (kafka_sighting){ failure->series.first, failure->series.first_connection });
    found.subject.variant = found.advice = stalls[failure->habit].advice;
    return found;
}

static void
report_slowness(const kafka_episode *episode)
{
    const kafka_failure *slow = &episode->last;
    kafka_occurrence found = occurrence_of(episode);
    double seconds = kafka_seconds(slow->until.ns - slow->since.ns);
    double written = (double)slow->backlog.end - (double)slow->backlog.first_end;
    int decimals = written / seconds < 10;
    bool is_of_commits = episode->goal.kind == KAFKA_GOAL_COMMIT_PACE;

    found.weight = slow->backlog.lag - slow->backlog.first_lag;
    kafka_add_evidence(
        &found,
        "From frame %u to frame %u, the partition grew by %.*f offsets a second; the consumer %s %.*f a second.",
        slow->since.frame, slow->until.frame, decimals, written / seconds, is_of_commits ? "committed" : "read",
        decimals, MAX(written - (double)found.weight, 0) / seconds);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC,
                 "%s falls behind: its %s grew from %" PRId64 " to %" PRId64 " in %s-%d within %.0f s%s",
                 slow->subject.client->label, is_of_commits ? "commit lag" : "lag", slow->backlog.first_lag,
                 slow->backlog.lag, kafka_mention_topic(slow->subject.topic), slow->backlog.partition, seconds,
                 kafka_ending_of(episode));
}

static void
add_offsets(kafka_occurrence *found, const kafka_episode *episode)
{
    const kafka_failure *stall = &episode->last;
    char written[80] = "", committed[64] = "", held[64] = "";

    if (stall->backlog.end > 0)
        snprintf(written, sizeof written, " It was written at least up to offset %" PRId64 ".", stall->backlog.end - 1);
    if (stall->backlog.committed >= 0)
        snprintf(committed, sizeof committed, " The committed offset was %" PRId64 ".", stall->backlog.committed);
    if (holds_locks(stall))
        snprintf(held, sizeof held, " The member had acquired offset %" PRId64 ".", stall->offset);
    kafka_add_evidence(found, "Partition %s-%d stalls at least from frame %u to frame %u.%s%s%s %s",
                       kafka_mention_topic(stall->subject.topic), stall->backlog.partition, episode->from.frame,
                       episode->until.frame, written, committed, held, stalls[stall->habit].reason);
}

/* A stall can change its habit: a consumer stops committing, and fetches on until its buffer is full. */
static const char *
verb_of(const kafka_episode *episode)
{
    kafka_habit habit = episode->last.habit;
    bool keeps_fetching =
        habit == KAFKA_NOT_COMMITTING || habit == KAFKA_FETCHING_NOTHING || habit == KAFKA_LOSING_RESPONSES;

    if (!keeps_fetching && !holds_locks(&episode->last) && episode->last.series.first.frame > episode->from.frame)
        return "stalled on";
    return stalls[habit].verb;
}

static void
report_stall(const total *sum)
{
    const kafka_episode *episode = sum->longest;
    const kafka_failure *stall = &episode->last;
    kafka_occurrence found = occurrence_of(episode);
    bool has_ended = episode->outcome == KAFKA_RECOVERED;
    char before[40] = "", after[16] = "", lag[80] = "";

    found.weight = kafka_duration_of(episode) + (has_ended ? INT64_MIN : 0);
    if (sum->partitions > 1)
        snprintf(before, sizeof before, "at least %u partitions of ", sum->partitions);
    else
        snprintf(after, sizeof after, "-%d", stall->backlog.partition);
    if (sum->lag > 0)
        snprintf(lag, sizeof lag, ", with a %s of at least %" PRId64,
                 stall->backlog.committed >= 0 ? "commit lag" : "lag", sum->lag);
    add_offsets(&found, episode);

    unsigned stated = KAFKA_SAYS_TOPIC;
    stated |= kafka_is_of_group(stall) ? KAFKA_SAYS_GROUP : KAFKA_SAYS_CLIENT;
    if (has_ended)
        stated |= KAFKA_SAYS_RECOVERY;
    /* The evidence for a stall may stop before the stall does. */
    bool may_be_longer = !has_ended || episode->recovered.ns > episode->until.ns;
    const char *bound = "";
    if (may_be_longer)
        bound = "at least ";
    else if (sum->is_uneven)
        bound = "up to ";
    kafka_report(&found, stated, "%s%s %s %s%s%s for %s%.0f s%s%s%s", kafka_is_of_group(stall) ? "Group " : "",
                 (const char *)kafka_key_of(sum)->first, verb_of(episode), before,
                 kafka_mention_topic(stall->subject.topic), after, bound, kafka_seconds(kafka_duration_of(episode)),
                 sum->is_uneven && may_be_longer ? " in the worst case" : "", lag, kafka_ending_of(episode));
}

/* Partitions share a sentence if their stalls overlap and have the same outcome. The longest one speaks for all. */
static void
add_stall(const kafka_episode *episode)
{
    const kafka_failure *stall = &episode->last;
    const char *who = kafka_is_of_group(stall) ? stall->subject.group : stall->subject.client->label;
    total *sum =
        kafka_table_get(&totals, (kafka_key){ who, stall->subject.topic, stall->habit << 8 | episode->outcome });

    if (sum->longest && (episode->from.ns >= sum->longest->until.ns || episode->until.ns <= sum->longest->from.ns)) {
        report_stall(sum);
        *sum = (total){ 0 };
    }
    sum->partitions++;
    if (sum->longest && ABS(kafka_duration_of(episode) - kafka_duration_of(sum->longest)) > KAFKA_SECOND)
        sum->is_uneven = true;
    sum->lag = kafka_add_lags(sum->lag, stall->backlog.lag);
    if (!sum->longest || kafka_duration_of(episode) > kafka_duration_of(sum->longest))
        sum->longest = episode;
}

static void
on_outcomes(const kafka_event *event _U_)
{
    for (const kafka_episode *episode = kafka_first_episode(); episode; episode = kafka_table_next(episode))
        if (kafka_is_stall(&episode->last))
            add_stall(episode);
        else if (episode->last.habit == KAFKA_FALLING_BEHIND && episode->outcome != KAFKA_RECOVERED)
            report_slowness(episode);
    for (const total *sum = kafka_table_first(&totals); sum; sum = kafka_table_next(sum))
        report_stall(sum);
}

const kafka_analyzer kafka_growing_lag_analyzer = {
    .causes = KAFKA_CAUSES(&growing_lag),
    .on_outcomes = on_outcomes,
};
