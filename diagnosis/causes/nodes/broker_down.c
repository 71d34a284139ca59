/* broker_down.c
 * A broker stops: it is killed, falls silent, or shuts down gracefully
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "broker_down.h"

#include "diagnosis/model/host_names.h"
#include "diagnosis/harm/harm.h"
#include "leaderless.h"

/*
 * In a controlled shutdown, the leaders move before the port closes, and TLS connections end with close_notify. A
 * broker that dies remains the leader until its session has expired: broker.session.timeout.ms is 9 s.
 */
#define METADATA_DELAY KAFKA_SECOND       /* until all brokers know of a new leader */
#define LAST_WORK      (2 * KAFKA_SECOND) /* it was a leader when it closed, if it served records this recently */
#define TEARDOWN       KAFKA_SECOND       /* the kernel may close a dead process's listening socket last */
#define MIN_SILENCE    (5 * KAFKA_SECOND)
#define MIN_TIMEOUTS   3
#define MIN_CLOSED     3            /* connections, if nothing else shows that it has stopped */
#define MAX_QUIET      KAFKA_MINUTE /* a close without a consequence for this long was that of an idle connection */
#define MAX_OUTAGES    100          /* that a Metadata response is compared with */

/* Why it has stopped */
#define UNKNOWN_REASON "To learn why it stopped, read the logs of that broker and its host. "
static const char crash[] = "Look for a crash or the OOM killer in the logs of that broker and its host, or for a "
                            "fault of its network. Stop brokers with SIGTERM, and give them time to hand over. ";
/* LogManager.handleLogDirFailure() and ReplicaManager.handleLogDirFailure() */
static const char disk[] = "Check the disks of that broker for free space and I/O errors, and read its log. A broker "
                           "halts when its last log directory, or that of the metadata log, has failed. ";

/* What follows from it */
#define ONLY_BROKER "It is the only broker, so nothing can be written or read until it is back."
#define FAILOVER    "Without a handover, its partitions, and writes with acks=all that it replicates, wait until "
static const char *const failover_by_mode[] = {
    [KAFKA_UNKNOWN_MODE] = FAILOVER "its session has expired and the controller elects new leaders.",
    [KAFKA_ZOOKEEPER] = FAILOVER "its ZooKeeper session expires after zookeeper.session.timeout.ms.",
    [KAFKA_KRAFT] = FAILOVER "the controller fences it after broker.session.timeout.ms.",
};
static const char no_failover[] = "The controller quorum probably has no leader (see controller_elections). Until it "
                                  "has one, no other broker can take over the partitions of this one.";
static const char only_known[] = "If it is the only broker, nothing can be written or read until it is back.";

kafka_cause kafka_broker_down = {
    .on_wire = "A broker refuses connections while it still leads partitions, or its host stops answering while other "
               "brokers work. The finding says when a new leader is first seen. In a capture at another broker, "
               "Metadata stops listing it, and writes with acks=all have waited until then",
    .chart = KAFKA_CHART_RESPONSES,
    .name = "broker_down",
    .title = "Broker is down",
    .severity = KAFKA_WARNING,
    .advice = UNKNOWN_REASON ONLY_BROKER,
    .explains = KAFKA_NO_RESPONSE | KAFKA_UNREACHABLE,
    .is_cluster_wide = true,
};

static kafka_cause broker_restart = {
    .on_wire = "A broker shuts down cleanly: it hands over its partitions first, or ends TLS with close_notify. It is "
               "only a note, unless Metadata shows that it is the only broker, and it refuses clients for 10 s",
    .chart = KAFKA_CHART_RESPONSES,
    .name = "broker_restart",
    .title = "Broker shuts down gracefully",
    .severity = KAFKA_NOTE,
    .advice = "This is normal in a rolling restart. Wait until no partition is under-replicated before you stop the "
              "next broker.",
    .is_cluster_wide = true,
};

/* From the first sign that an endpoint has stopped, until it works again. All of its frames are in one part of the
 * capture. */
typedef struct {
    const kafka_broker *endpoint;
    const void *variant; /* of its finding, which it shares with the same outage in another part of a joined file */
    kafka_sighting began, last, last_failure;
    kafka_sighting storage_error;                    /* shortly before it began */
    kafka_sighting still_leader, failover, unlisted; /* responses of other brokers */
    unsigned closed, refused;
    int64_t backoff;                 /* the longest time between two refusals */
    unsigned timeouts, syn_timeouts; /* while other brokers send */
    unsigned stalled;                /* connections with such timeouts that were in use until it began */
    bool has_referred;               /* clients elsewhere, before it began */
    bool was_serving, has_handed_over, has_close_notify, lacks_close_notify;
    bool is_back, is_reported;
    bool has_length; /* it is back in the same part, at `last` */
} outage;

typedef struct {
    bool ends_with_alert;
    bool has_stalled;
} connection_state;

static bool
is_in_earlier_part(const outage *stop)
{
    return kafka_clock_steps_between(stop->began.when.frame, kafka_now.frame);
}

static bool
is_silent(const outage *stop)
{
    bool has_only_timeouts = stop->closed + stop->refused == 0 && stop->timeouts >= MIN_TIMEOUTS;
    bool has_second_sign = stop->syn_timeouts > 0 || stop->stalled > 1 || stop->unlisted.when.frame != 0;

    return has_only_timeouts && has_second_sign && stop->last.when.ns - stop->began.when.ns >= MIN_SILENCE;
}

static bool
is_certain(const outage *stop)
{
    return stop->refused + stop->syn_timeouts > 0 && stop->closed + stop->refused > 0 &&
           stop->still_leader.when.frame != 0;
}

static bool
is_graceful(const outage *stop)
{
    bool is_unlisted = stop->unlisted.when.frame != 0;
    bool was_away = stop->has_handed_over && stop->closed >= MIN_CLOSED &&
                    stop->last.when.ns - stop->began.when.ns >= KAFKA_MIN_FAILOVER && stop->is_back;
    bool has_stopped = stop->refused > 0 || is_unlisted || was_away;
    bool is_unlisted_early = is_unlisted && stop->unlisted.when.ns - stop->began.when.ns < KAFKA_MIN_FAILOVER;
    bool was_prepared = stop->has_handed_over || stop->has_close_notify || is_unlisted_early;

    return stop->closed > 0 && has_stopped && was_prepared;
}

static bool
is_killed(const outage *stop)
{
    return stop->closed > 0 && stop->refused + stop->syn_timeouts > 0 &&
           (stop->was_serving || stop->lacks_close_notify) &&
           MAX(stop->last_failure.when.ns, stop->failover.when.ns) - stop->began.when.ns >= KAFKA_MIN_FAILOVER;
}

static kafka_occurrence
occurrence_of(const outage *stop, kafka_cause *cause)
{
    kafka_occurrence found = kafka_occurrence_between(cause, stop->began, stop->last);

    found.subject = (kafka_subject){ .broker = stop->endpoint, .variant = stop->variant };
    found.title_in_column = stop->has_length ? "Broker is back" : NULL;
    return found;
}

/* No response has described its cluster, as in TLS without keys. */
static bool
has_unknown_cluster(const kafka_broker *endpoint)
{
    return !endpoint->cluster && !endpoint->node;
}

static const char *
signs_of(const outage *stop)
{
    if (is_silent(stop))
        return "its host does not answer retransmissions, while other endpoints respond";
    if (stop->closed == 0)
        return "new connections fail";
    if (stop->refused == 0)
        return "it disconnects, and does not answer new connections";
    return "it disconnects, and refuses new connections";
}

/* Backoffs double, so the next attempt may have been due only after the end. */
static bool
refuses_until_end(const outage *stop)
{
    return stop->refused > 0 &&
           kafka_end_of_part(stop->began.when.frame).ns - stop->last_failure.when.ns <= 2 * stop->backoff;
}

static void
report_down(const outage *stop)
{
    kafka_occurrence found = occurrence_of(stop, &kafka_broker_down);
    char failover[80] = "", leader[100] = "", end[120] = "";
    const kafka_broker *successor = stop->is_back ? NULL : kafka_move_from(stop->endpoint).endpoint;
    char state[100], storage[100] = "";
    bool is_abrupt = is_certain(stop) || is_silent(stop) || stop->lacks_close_notify ||
                     stop->failover.when.ns - stop->began.when.ns >= KAFKA_MIN_FAILOVER;

    snprintf(state, sizeof state, stop->has_length ? "%s down%s for up to %.1f s" : "%s down%s",
             stop->is_back ? "was" : "is", is_silent(stop) ? " or cut off from the network" : "",
             kafka_seconds_of(&found));
    if (stop->failover.when.frame != 0)
        snprintf(failover, sizeof failover, "; a new leader is seen after %.1f s",
                 kafka_cite_duration(&found, stop->began, stop->failover));
    if (stop->still_leader.when.frame != 0)
        snprintf(leader, sizeof leader, " Metadata in frame %u still names it as a leader.",
                 stop->still_leader.when.frame);
    else if (stop->lacks_close_notify)
        g_strlcpy(leader, " Unlike in a graceful shutdown, it closes a connection without close_notify.",
                  sizeof leader);
    if (stop->storage_error.when.frame != 0)
        snprintf(storage, sizeof storage, "It returns KAFKA_STORAGE_ERROR in frame %u. ",
                 stop->storage_error.when.frame);
    if (successor)
        snprintf(end, sizeof end, " It is back at %s, the new address of its name.", successor->label);

    kafka_add_example(&found, stop->storage_error);
    kafka_add_example(&found, stop->last_failure);
    kafka_add_example(&found, stop->still_leader);
    if (!stop->is_back && !successor && kafka_is_only_broker(stop->endpoint) && refuses_until_end(stop))
        kafka_rate(&found, KAFKA_ERROR);

    /* Once it is fenced, it leads nothing and is in no ISR, however long clients go on dialing it. */
    kafka_moment fenced = stop->failover.when.frame != 0 ? stop->failover.when : stop->unlisted.when;
    found.settled = (kafka_moment){ fenced.frame, fenced.repeat, fenced.ns + KAFKA_MAX_AFTERMATH };
    const char *reason = is_abrupt ? crash : UNKNOWN_REASON;
    const char *on_failover;
    if (kafka_is_only_broker(stop->endpoint))
        on_failover = ONLY_BROKER;
    else if (!stop->is_back && fenced.frame == 0 && kafka_lacks_controller(kafka_cluster_of(stop->endpoint)))
        on_failover = no_failover;
    else if (has_unknown_cluster(stop->endpoint))
        on_failover = only_known;
    else
        on_failover = failover_by_mode[kafka_mode_at(stop->endpoint)];

    char *advice = g_strconcat(*storage ? disk : reason, on_failover, NULL);
    found.advice = kafka_keep_text(advice);
    g_free(advice);
    kafka_add_evidence(&found, "%sFrom frame %u on, %s.%s%s", storage, stop->began.when.frame, signs_of(stop), leader,
                       end);

    const char *manner = "";
    if (successor)
        manner = "stops answering at this address, and is back at another one";
    else if (*storage)
        manner = ", after one of its log directories has failed";
    else if (is_abrupt && !is_silent(stop))
        manner = is_certain(stop) ? ", without a controlled shutdown" : ", probably without a controlled shutdown";
    kafka_report(&found, KAFKA_SAYS_NONE, "Broker %s %s%s%s", kafka_broker_label(stop->endpoint).text,
                 successor ? "" : state, manner, failover);
}

static void
report_restart(const outage *stop)
{
    kafka_occurrence found = occurrence_of(stop, &broker_restart);
    bool is_lasting = stop->last_failure.when.ns - stop->began.when.ns >= KAFKA_RETRY_PATIENCE;
    /* A rolling restart looks the same at this broker, so that is no reason for a warning. */
    bool may_be_outage = is_lasting && has_unknown_cluster(stop->endpoint);

    if (kafka_is_only_broker(stop->endpoint)) {
        found.advice = "It is the only broker, so clients wait until it is back. A restart without an interruption "
                       "takes several brokers and replicated topics.";
        if (is_lasting)
            kafka_rate(&found, KAFKA_WARNING);
    } else if (may_be_outage) {
        found.advice = "The capture does not show whether other brokers have taken over. If they have, this is normal "
                       "in a rolling restart. If it is the only broker, clients wait until it is back.";
    }

    const char *before = "A response names a new leader, or no longer lists this broker, around the time when";
    if (stop->has_referred)
        before = "It turns away requests as no longer the leader or coordinator before";
    else if (stop->has_close_notify)
        before = "It sends close_notify when";
    kafka_add_evidence(&found, "%s it disconnects, from frame %u on.", before, stop->began.when.frame);
    if (stop->has_length)
        kafka_report(&found, KAFKA_SAYS_NONE, "Broker %s restarts gracefully, and is back within %.1f s",
                     kafka_broker_label(stop->endpoint).text, kafka_seconds_of(&found));
    else if (may_be_outage)
        kafka_report(
            &found, KAFKA_SAYS_NONE, "Broker %s shuts down gracefully, and clients still try it in vain %.1f s later",
            kafka_broker_label(stop->endpoint).text, kafka_cite_duration(&found, stop->began, stop->last_failure));
    else
        kafka_report(&found, KAFKA_SAYS_NONE, "Broker %s shuts down gracefully",
                     kafka_broker_label(stop->endpoint).text);
}

static void
judge(void *entry)
{
    const outage *stop = entry;

    if (is_certain(stop) || is_silent(stop) || (is_killed(stop) && !is_graceful(stop)))
        report_down(stop);
    else if (is_graceful(stop))
        report_restart(stop);
}

static kafka_table outages = KAFKA_TABLE_OF(outage, "stopped brokers", .conclude = judge); /* by endpoint */

bool
kafka_may_show_outage(const kafka_node *node)
{
    const outage *stop = kafka_table_first(&outages);

    for (unsigned i = 0; stop && i < MAX_OUTAGES; stop = kafka_table_next(stop), i++) {
        const kafka_broker *endpoint = stop->endpoint;
        bool may_be_node =
            endpoint->node ? endpoint->node == node : !endpoint->cluster || endpoint->cluster == node->cluster;
        if (may_be_node && stop->refused + stop->timeouts > 0 && !is_in_earlier_part(stop))
            return true;
    }
    return false;
}

const char *
kafka_advice_for_failover(const kafka_broker *survivor)
{
    char *advice = g_strconcat(UNKNOWN_REASON, failover_by_mode[kafka_mode_at(survivor)], NULL);
    const char *kept = kafka_keep_text(advice);

    g_free(advice);
    return kept;
}

/* A live capture learns of an outage while it lasts. */
static void
report_early(outage *stop)
{
    if (!stop->is_reported && (is_certain(stop) || is_silent(stop))) {
        stop->is_reported = true;
        report_down(stop);
    }
}

static void
end_outage(outage *stop, const kafka_event *event)
{
    stop->is_back = true;
    stop->has_length = !is_in_earlier_part(stop);
    if (stop->has_length)
        stop->last = kafka_sighting_at(event);
    judge(stop);
    kafka_table_remove(stop);
}

static bool
is_stale(const outage *stop, kafka_moment now)
{
    return stop->refused + stop->timeouts == 0 && stop->unlisted.when.frame == 0 &&
           now.ns - stop->last.when.ns > MAX_QUIET;
}

/* The listeners of a broker close together, but only those with producers or consumers show its handover. */
static void
share_handover(outage *stop)
{
    const kafka_broker *own = stop->endpoint;
    outage *other = kafka_table_first(&outages);

    for (unsigned i = 0; other && i < MAX_OUTAGES; other = kafka_table_next(other), i++) {
        const kafka_broker *endpoint = other->endpoint;
        bool is_other_node = endpoint->node && own->node && endpoint->node != own->node;
        if (endpoint->host != own->host || is_other_node || ABS(other->began.when.ns - stop->began.when.ns) > TEARDOWN)
            continue;
        stop->has_handed_over = other->has_handed_over = stop->has_handed_over || other->has_handed_over;
        stop->has_referred = other->has_referred = stop->has_referred || other->has_referred;
    }
}

static outage *
outage_of(const kafka_event *event, kafka_sighting began)
{
    const kafka_broker *endpoint = kafka_broker_of(event->connection);
    const kafka_liveness *life = endpoint->liveness;
    outage *stop = kafka_table_get(&outages, (kafka_key){ .first = endpoint });
    const void *variant = kafka_variant_of(began);
    bool is_over = stop->endpoint && is_in_earlier_part(stop);

    if (is_over) {
        judge(stop);
        if (ABS(kafka_timestamp_of(began.when) - kafka_timestamp_of(stop->began.when)) <= MIN_SILENCE)
            variant = stop->variant;
    }
    if (!stop->endpoint || is_over || is_stale(stop, event->now)) {
        bool has_referred = life->referrals > 0 && began.when.ns - life->last_referral <= KAFKA_HANDOVER;
        const kafka_moment *replaced = endpoint->node ? &endpoint->node->replaced : NULL;
        bool was_replaced = replaced && replaced->frame != 0 && began.when.ns - replaced->ns <= KAFKA_HANDOVER;
        *stop = (outage){
            .endpoint = endpoint,
            .variant = variant,
            .began = began,
            .has_referred = has_referred,
            .was_serving = life->last_served != 0 && began.when.ns - life->last_served <= LAST_WORK,
            .has_handed_over = has_referred || was_replaced,
        };
        if (began.when.ns - life->storage_error.when.ns <= MIN_SILENCE)
            stop->storage_error = life->storage_error;
        share_handover(stop);
    }
    stop->last = kafka_sighting_at(event);
    return stop;
}

static void
on_timeout(const kafka_event *event, const kafka_liveness *life)
{
    connection_state *state = event->state;
    int64_t last_heard = life->last_segment.when.ns;

    if (life->last_segment.when.frame == 0 ||
        kafka_clock_steps_between(life->last_segment.when.frame, event->now.frame) ||
        life->capture->last_payload - last_heard < KAFKA_MIN_SILENCE)
        return;

    outage *stop = outage_of(event, life->last_segment);
    stop->last_failure = stop->last;
    stop->timeouts++;
    if (event->segment->flags & TH_SYN)
        stop->syn_timeouts++;
    else if (!state->has_stalled && event->connection->from_client->last_data.ns - last_heard < MIN_SILENCE)
        stop->stalled++;
    state->has_stalled = true;
    report_early(stop);
}

static void
on_close(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const connection_state *state = event->state;
    outage *stop = outage_of(event, kafka_sighting_at(event));

    if (!connection->is_established) {
        stop->refused++;
        if (stop->refused > 1)
            stop->backoff = MAX(stop->backoff, event->now.ns - stop->last_failure.when.ns);
        stop->last_failure = stop->last;
        report_early(stop);
        return;
    }
    stop->closed++;
    if (state->ends_with_alert)
        stop->has_close_notify = true;
    else if (kafka_is_opaque(connection) && !connection->is_reset &&
             connection->from_broker->last_data.frame > connection->last_gap)
        stop->lacks_close_notify = true;
}

static void
on_segment(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_broker *endpoint = kafka_broker_of(connection);
    connection_state *state = event->state;
    uint16_t flags = event->segment->flags;

    if (!endpoint->liveness || endpoint->liveness->is_controller)
        return;

    /* After the broker's close_notify, the first FIN or RST may be the client's. */
    bool is_closed_by_broker = flags & (TH_FIN | TH_RST) && connection->closed_by == KAFKA_BROKER &&
                               connection->closed.frame == event->now.frame;
    if (event->is_from_client) {
        if (is_closed_by_broker)
            on_close(event);
        else if (connection->from_client->path.latest == KAFKA_TIMED_OUT_SEGMENT)
            on_timeout(event, endpoint->liveness);
        return;
    }
    if (event->new_bytes > 0)
        state->ends_with_alert =
            (connection->tls.is_used || kafka_is_opaque(connection)) && kafka_is_tls_alert(event->segment);

    outage *stop = kafka_table_first(&outages) ? kafka_table_find(&outages, (kafka_key){ .first = endpoint }) : NULL;
    /* Another part of a joined file may show the time before the outage. */
    if (stop && is_in_earlier_part(stop) &&
        kafka_timestamp_of(event->now) <= kafka_timestamp_of(stop->last.when) + TEARDOWN)
        stop = NULL;

    bool accepts = flags & TH_SYN && !(stop && stop->refused == 0 && event->now.ns - stop->began.when.ns < TEARDOWN);
    bool works = accepts || (event->new_bytes > 0 && !state->ends_with_alert);
    bool breaks_silence = stop && stop->closed + stop->refused == 0 && !(flags & TH_RST);
    if ((stop && works) || breaks_silence)
        end_outage(stop, event);
    if (is_closed_by_broker)
        on_close(event);
}

/* False if the node is back. */
static bool
compare_with_response(outage *stop, const kafka_node *node, const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    bool is_listed = node->listed.frame == kafka_now.frame;
    int64_t elapsed = event->now.ns - stop->began.when.ns;

    if (is_listed && stop->unlisted.when.frame != 0 && event->now.ns - stop->unlisted.when.ns >= KAFKA_MIN_FAILOVER)
        return false;

    bool is_named_late =
        node->named_leader.frame == kafka_now.frame && elapsed >= METADATA_DELAY && elapsed <= KAFKA_HANDOVER;
    bool is_unnoticed = stop->failover.when.frame == 0 && stop->unlisted.when.frame == 0;
    if (is_named_late && is_unnoticed && stop->closed + stop->timeouts > 0)
        stop->still_leader = kafka_sighting_at(event);
    if (node->replaced.frame == kafka_now.frame && stop->failover.when.frame == 0) {
        stop->last = stop->failover = kafka_sighting_at(event);
        if (elapsed < METADATA_DELAY)
            stop->has_handed_over = true;
    }

    bool lists_all = message->exchange->api_key == KAFKA_API_METADATA && message->brokers && !message->is_partial;
    if (lists_all && !is_listed && stop->unlisted.when.frame == 0)
        stop->last = stop->unlisted = kafka_sighting_at(event);
    report_early(stop);
    return true;
}

static void
on_response(const kafka_event *event)
{
    outage *stop = kafka_table_first(&outages), *next;

    if (!stop || (event->message->exchange->api_key != KAFKA_API_METADATA && !kafka_changed_partitions()))
        return;

    const kafka_broker *source = kafka_broker_of(event->connection);
    for (unsigned i = 0; stop && i < MAX_OUTAGES; stop = next, i++) {
        const kafka_node *node = stop->endpoint->node;
        next = kafka_table_next(stop);
        bool is_of_peer = node && node != source->node && node->cluster == kafka_cluster_of(source);
        if (!is_of_peer || is_stale(stop, event->now) || is_in_earlier_part(stop))
            continue;

        bool goes_on = compare_with_response(stop, node, event);
        if (!goes_on)
            end_outage(stop, event);
    }
}

const kafka_analyzer kafka_broker_down_analyzer = {
    .causes = KAFKA_CAUSES(&kafka_broker_down, &broker_restart),
    .apis = KAFKA_APIS(KAFKA_API_METADATA, KAFKA_API_PRODUCE, KAFKA_API_FETCH),
    .state_size = sizeof(connection_state),
    .on_response = on_response,
    .on_segment = on_segment,
    .concluded = KAFKA_TABLES(&outages),
};
