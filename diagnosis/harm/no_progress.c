/* no_progress.c
 * Harm that no cause explains
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

static kafka_cause no_progress = {
    .area = KAFKA_AREA_WAITING,
    .on_wire = "A client fails or stalls, and no other cause explains it",
    .name = "no_progress",
    .title = "Client makes no progress, for an unknown reason",
    .severity = KAFKA_WARNING,
    .advice = "Read the client's log from that time, and take a thread dump if it hangs. If the traffic is "
              "incomplete here, capture on the client's host, for all brokers and with DNS.",
    .is_unexplained_harm = true,
};

const char kafka_records_withheld[] = "has no whole batch, although the high watermark is beyond the fetch offset";
const char kafka_records_too_large[] =
    "has no whole batch, although the high watermark is beyond the fetch offset. Up to version 2, "
    "a Fetch never gets a record that exceeds its limit for the partition";

/* Where to look next depends on who has the ball. */
static const char *
advice_for(const kafka_failure *last)
{
    if (last->detail == kafka_records_withheld) /* DelayedRemoteFetch.onComplete() reports no error when it expires */
        return "The broker does not deliver records that it has, so read its log from that time. If the topic uses "
               "tiered storage, remote reads may take longer than the broker's remote.fetch.max.wait.ms (500 ms "
               "by default): check the remote storage, or raise that setting.";
    if (last->detail == kafka_records_too_large)
        return "Raise the consumer's max.partition.fetch.bytes (in older clients, fetch.message.max.bytes) above the "
               "topic's max.message.bytes, or upgrade the client so that it sends Fetch v3 or later (KIP-74).";
    switch (last->kind) {
    case KAFKA_UNDELIVERED:
    case KAFKA_UNREACHABLE:
        return "Capture at the client and at the broker at the same time: the packets that only one of them has show "
               "where the path, a firewall or a proxy loses them. If both have all, read the receiver's log.";
    case KAFKA_IDLE:
    case KAFKA_QUEUED:
        return no_progress.advice;
    default:
        return "Read the broker's log from that time. Capture at this broker, including its replication and controller "
               "ports: that shows whether the request arrives, and what the broker waits for.";
    }
}

void
kafka_report_no_progress(const kafka_episode *episode)
{
    const kafka_failure *last = &episode->last;
    kafka_occurrence found = {
        .cause = &no_progress,
        .subject = last->subject,
        .connection = last->connection,
        .when = last->when,
        .since = { episode->began, episode->first_connection },
        .weight = episode->total_failing,
        .advice = advice_for(last),
        .episode = episode,
    };
    found.subject.variant = kafka_activity_name(episode->activity);
    kafka_rate(&found, episode->severity);

    char *what = last->detail       ? g_strdup(last->detail)
                 : last->error_name ? g_strconcat("has the error ", last->error_name, NULL)
                                    : g_strdup("has an unknown error code");
    char *api = last->api_key == KAFKA_ABSENT ? g_strdup("") : g_strdup_printf(" (%s)", kafka_api_name(last->api_key));
    char *harm = kafka_describe_harm(NULL, episode);

    kafka_add_evidence(&found, "The problem is seen from frame %u on. On a connection to %s, frame %u%s %s.",
                       episode->from.frame, last->connection.broker->label, last->when.frame, api, what);
    kafka_report(&found, kafka_stated_in_harm(episode), "%s", harm);
    wmem_free(NULL, harm);
    g_free(api);
    g_free(what);
}

const kafka_analyzer kafka_no_progress_analyzer = { .causes = KAFKA_CAUSES(&no_progress) };
