/* growing_lag.c
 * Says what the ledger shows of a consumer that falls behind or has stalled
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/harm/members.h"

static kafka_cause growing_lag = {
    .on_wire = "A consumer falls further and further behind. Or its group stops fetching or committing for 20 s. It is "
               "only a note if the group resumes within `max.poll.interval.ms`, or has shut down",
    .chart = KAFKA_CHART_LAG,
    .name = "growing_lag",
    .title = "Consumer lags or stops reading",
    .severity = KAFKA_WARNING,
    .advice =
        "Process faster, or add consumers, up to the number of partitions. If each Fetch response is full and the next "
        "request follows at once, raise max.partition.fetch.bytes and fetch.max.bytes.",
    .explains = KAFKA_IDLE,
    .is_by_outcome = true,
};

#define HANG_ADVICE                                                                                             \
    "Look in the consumer's log for a record that keeps failing, and take a thread dump. Heartbeats come from " \
    "another "                                                                                                  \
    "thread, so it keeps its partitions until max.poll.interval.ms has passed; Go clients keep them for good."
#define MAY_PAUSE " It probably hangs or fails on a record. A deliberate pause or a long batch looks the same."
#define NEW_PARTITIONS                                                                                                \
    "A group gets new partitions only after its leader has refreshed its metadata: lower metadata.max.age.ms "        \
    "(librdkafka: topic.metadata.refresh.interval.ms), or restart a member. With auto.offset.reset=latest, it would " \
    "then skip the records that wait, so set earliest first."

/* The summary is "WHO `verb` PARTITIONS for N s". */
static const struct {
    const char *verb, *reason, *advice;
} stalls[] = {
    [KAFKA_STOPPED_FETCHING] = { "has stopped reading", "It still sends heartbeats." MAY_PAUSE, HANG_ADVICE },
    [KAFKA_NOT_COMMITTING] = { "has stopped committing",
                               "It still fetches, and its earlier commits came much sooner." MAY_PAUSE, HANG_ADVICE },
    [KAFKA_FETCHING_NOTHING] = { "gets no records of",
                                 "It keeps fetching from a replica that has not got them, while another broker does.",
                                 "Find out why that broker has stopped replicating. Without client.rack, the consumer "
                                 "reads from the leader; a restart also makes it ask the leader again." },
    [KAFKA_AWAITING_REBALANCE] = { "cannot read", "It still waits for its group to finish a rebalance.",
                                   "Find the member that does not rejoin, because it is busy or hangs. The others wait "
                                   "for it for up to max.poll.interval.ms." },
    [KAFKA_LOSING_RESPONSES] = { "gets no whole Fetch response for",
                                 "Again and again, the connection ends in the middle of the response, and the consumer "
                                 "asks for the same offset.",
                                 "The response is probably too large for the consumer's timeout, for librdkafka's "
                                 "receive.message.max.bytes, or for a proxy. Raise that limit, or lower "
                                 "fetch.max.bytes. "
                                 "A broker always sends at least one whole batch." },
    [KAFKA_UNASSIGNED] = { "does not read", "The group's leader has assigned this partition to nobody.",
                           NEW_PARTITIONS },
    [KAFKA_SILENT_OWNER] = { "does not read",
                             "Its owner sends no more heartbeats, but the group has not rebalanced since.",
                             "The coordinator removes a silent member after its session timeout, and its partitions "
                             "wait until then. "
                             "A static member (group.instance.id) does not leave even when it is closed. To end the "
                             "wait sooner, start it again, or remove it "
                             "with Admin.removeMembersFromConsumerGroup()." },
    [KAFKA_UNCLAIMED] = { "does not read",
                          "The group sends heartbeats to this broker, but no member fetches or commits the partition.",
                          "Look up the partition's owner with kafka-consumer-groups.sh --bootstrap-server HOST:PORT "
                          "--group GROUP --describe. An owner has probably gone or hangs. Without one, the partition "
                          "is probably new. " NEW_PARTITIONS },
    [KAFKA_GONE] = { "no longer reads",
                     "None of its members sends heartbeats any more. It may have finished, moved out of the capture's "
                     "view, or died.",
                     "If the group should still run, read the log of its last member. In Kafka Connect, look at the "
                     "status of the connector's tasks." },
};

/* The last setback of an episode. Its habit is reset when the episode ends. */
typedef struct {
    kafka_failure last;
    bool is_of_commits;
} backlog;

typedef struct {
    unsigned partitions;
    int64_t records, unseen, longest;
} total;

static void report_open(void *entry);

static kafka_table backlogs = KAFKA_TABLE_OF(backlog, "consumed partitions", .conclude = report_open); /* by goal */
static kafka_table totals = KAFKA_TABLE_OF(total, "consumed topics"); /* by client or group, topic and habit */

static kafka_occurrence
occurrence_of(const kafka_failure *failure)
{
    kafka_occurrence found = { .cause = &growing_lag,
                               .subject = failure->subject,
                               .connection = failure->connection,
                               .when = failure->when,
                               .since = { failure->since, failure->connection } };

    if (failure->habit == KAFKA_FALLING_BEHIND)
        return found;
    if (kafka_is_of_group(failure) && failure->habit != KAFKA_SILENT_OWNER)
        found.subject.client = NULL;
    if (failure->series.first.frame != 0)
        kafka_add_example(&found, (kafka_sighting){ failure->series.first, failure->series.first_connection });
    found.subject.variant = found.advice = stalls[failure->habit].advice;
    return found;
}

/* If not, the partition or its reader may have moved out of the capture's view. */
static bool
is_current(const kafka_failure *last)
{
    return kafka_now.ns - last->when.ns <= KAFKA_MAX_HEARTBEAT_GAP;
}

static void
report_slowness(const kafka_failure *slow, bool is_of_commits)
{
    kafka_occurrence found = occurrence_of(slow);
    double seconds = kafka_seconds(slow->when.ns - slow->since.ns);
    double written = (double)slow->backlog.end - (double)slow->backlog.first_end;
    int decimals = written / seconds < 10;
    const char *ending = is_current(slow) ? "It had not caught up when the capture ended."
                                          : "The capture does not show it catching up afterwards.";

    found.weight = slow->backlog.lag - slow->backlog.first_lag;
    kafka_add_evidence(&found, "Over %.0f s, producers wrote %.*f records a second; the consumer %s %.*f a second. %s",
                       seconds, decimals, written / seconds, is_of_commits ? "committed" : "read", decimals,
                       MAX(written - (double)found.weight, 0) / seconds, ending);
    kafka_report(&found, "%s falls behind: its lag grew from %" PRId64 " to %" PRId64 " records in %s-%d",
                 slow->subject.client->label, slow->backlog.first_lag, slow->backlog.lag, slow->subject.topic->name,
                 slow->backlog.partition);
}

static void
add_offsets(kafka_occurrence *found, const kafka_failure *stall, const char *reason, const char *ending)
{
    char written[80] = "its end is not in the capture", fetched[160] = "", committed[64] = "";

    if (stall->series.first.frame != 0 && stall->backlog.fetched >= 0)
        snprintf(fetched, sizeof fetched, " Its last Fetch, in frame %u, had reached offset %" PRId64 ".",
                 stall->series.first.frame, stall->backlog.fetched);
    if (stall->backlog.end >= 0)
        snprintf(written, sizeof written, "%s up to offset %" PRId64,
                 stall->backlog.unseen > 0 ? "when it was last fetched, it was written" : "it was written",
                 stall->backlog.end);
    if (stall->backlog.committed >= 0)
        snprintf(committed, sizeof committed, " The committed offset is %" PRId64 ".", stall->backlog.committed);
    kafka_add_evidence(found, "Partition %s-%d: %s.%s%s %s%s", stall->subject.topic->name, stall->backlog.partition,
                       written, fetched, committed, reason, ending);
}

static void
describe_total(char *text, size_t size, const total *sum, bool is_now)
{
    static const char *const verbs[][2] = { { "s were", " was" }, { "s are", " is" } };
    int length = sum->records > 0 ? snprintf(text, size, ": %s%" PRId64 " record%s waiting after %.0f s",
                                             sum->unseen > 0 ? "at least " : "", sum->records,
                                             verbs[is_now][sum->records == 1], kafka_seconds(sum->longest))
                                  : snprintf(text, size, " for %.0f s", kafka_seconds(sum->longest));

    if (sum->unseen > MAX(sum->records, (int64_t)sum->partitions))
        snprintf(text + length, size - (size_t)length,
                 "; if writes went on as before, it is about %" PRId64 " records behind",
                 kafka_add_lags(sum->records, sum->unseen));
}

/* Each partition adds to the total of its topic, and the last one represents them all. */
static void
report_stall(const kafka_failure *stall)
{
    const kafka_subject *subject = &stall->subject;
    kafka_occurrence found = occurrence_of(stall);
    const char *who = kafka_is_of_group(stall) ? subject->group : subject->client->label;
    total *sum = kafka_table_get(&totals, (kafka_key){ who, subject->topic, stall->habit });
    char before[40] = "", after[16] = "", waiting[200];

    sum->records = kafka_add_lags(sum->records, stall->backlog.lag);
    sum->unseen = kafka_add_lags(sum->unseen, stall->backlog.unseen);
    sum->longest = MAX(sum->longest, stall->when.ns - stall->since.ns);
    found.weight = ++sum->partitions;
    if (sum->partitions > 1)
        snprintf(before, sizeof before, "%u partitions of ", sum->partitions);
    else
        snprintf(after, sizeof after, "-%d", stall->backlog.partition);
    describe_total(waiting, sizeof waiting, sum, is_current(stall));
    add_offsets(&found, stall, stalls[stall->habit].reason,
                is_current(stall) ? "" : " The capture does not show how that ended.");
    kafka_report(&found, "%s%s %s %s%s%s%s", kafka_is_of_group(stall) ? "Group " : "", who, stalls[stall->habit].verb,
                 before, subject->topic->name, after, waiting);
}

static void
report_open(void *entry)
{
    const backlog *open = entry;

    if (open->last.habit == KAFKA_FALLING_BEHIND)
        report_slowness(&open->last, open->is_of_commits);
    else if (open->last.habit != KAFKA_OTHER_HABIT)
        report_stall(&open->last);
}

static void
on_setback(const kafka_event *event)
{
    if (kafka_has_backlog(event->setback))
        *(backlog *)kafka_table_get(&backlogs, kafka_key_of_goal(event->episode->goal)) =
            (backlog){ *event->setback, event->episode->goal.kind == KAFKA_GOAL_COMMIT_PACE };
}

static void
on_recovery(const kafka_event *event)
{
    backlog *ended = kafka_table_find(&backlogs, kafka_key_of_goal(event->episode->goal));

    if (!ended || ended->last.habit == KAFKA_OTHER_HABIT)
        return;

    const kafka_failure *stall = &ended->last;
    if (stall->habit != KAFKA_FALLING_BEHIND) {
        kafka_occurrence found = occurrence_of(stall);
        found.weight = INT64_MIN + (event->now.ns - stall->since.ns); /* less than that of any open one */
        add_offsets(&found, stall, "Reading went on afterwards.", "");
        kafka_report(&found, "%s%s left records of %s-%d waiting for %.0f s, then went on",
                     kafka_is_of_group(stall) ? "Group " : "",
                     kafka_is_of_group(stall) ? stall->subject.group : stall->subject.client->label,
                     stall->subject.topic->name, stall->backlog.partition, kafka_seconds(event->episode->duration));
    }
    ended->last.habit = KAFKA_OTHER_HABIT;
}

const kafka_analyzer kafka_growing_lag_analyzer = {
    .causes = KAFKA_CAUSES(&growing_lag),
    .on_setback = on_setback,
    .on_recovery = on_recovery,
    .concluded = KAFKA_TABLES(&backlogs),
};
