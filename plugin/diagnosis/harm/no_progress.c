/* no_progress.c
 * Harm that no cause explains
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"
#include "diagnosis/judge/matching.h"

static kafka_cause no_progress = {
    .area = KAFKA_AREA_WAITING,
    .on_wire = "A client fails or stalls, and no other cause explains it",
    .name = "no_progress",
    .title = "Client makes no progress, for an unknown reason",
    .severity = KAFKA_WARNING,
    .advice = "Read the client's log from that time, and take a thread dump if it still hangs. If the traffic is "
              "incomplete here, capture on the client's host, for all brokers and with DNS.",
};

/* Where to look next depends on who has the ball. */
static const char *
advice_for(const kafka_failure *last)
{
    switch (last->kind) {
    case KAFKA_UNDELIVERED:
    case KAFKA_UNREACHABLE:
        return "Capture at the client and at the broker at the same time: the packets that only one of them has show "
               "where the path, a firewall or a proxy loses them. If both have all, read the receiver's log.";
    case KAFKA_IDLE:
        return no_progress.advice;
    default:
        return "Read the broker's log from that time. Capture at this broker, including its replication and controller "
               "ports: that shows whether the request arrives, and what the broker waits for.";
    }
}

static void
report(const kafka_episode *episode)
{
    const kafka_failure *last = &episode->last;

    if (episode->severity == KAFKA_NOTE)
        return;

    kafka_occurrence found = {
        .cause = &no_progress,
        .subject = last->subject,
        .connection = last->connection,
        .when = last->when,
        .since = episode->began,
        .first_connection = episode->first_connection,
        .weight = episode->severity * KAFKA_HOUR + MIN(episode->duration, KAFKA_HOUR - 1),
    };
    found.subject.variant = kafka_activity_name(episode->activity);

    char *harm = kafka_describe_harm(NULL, episode);
    kafka_finding *finding = kafka_report(&found, "%s", harm);
    wmem_free(NULL, harm);
    if (!finding)
        return;
    finding->severity = episode->severity;
    finding->harm = episode;
    finding->advice = advice_for(last);
    kafka_set_evidence(finding, "It begins at frame %u. The last event on the connection to %s: frame %u %s%s%s%s%s.",
                       episode->began.frame, last->connection.broker->label, last->when.frame,
                       last->api_key != KAFKA_ABSENT ? "(" : "",
                       last->api_key != KAFKA_ABSENT ? kafka_api_name(last->api_key) : "",
                       last->api_key != KAFKA_ABSENT ? ") " : "", last->detail ? last->detail : "has the error ",
                       last->detail       ? ""
                       : last->error_name ? last->error_name
                                          : "of an unknown code");
}

static void
on_verdict(const kafka_event *event _U_)
{
    kafka_explain_harm(report);
}

const kafka_analyzer kafka_no_progress_analyzer = {
    .causes = KAFKA_CAUSES(&no_progress),
    .is_no_explanation = true,
    .on_verdict = on_verdict,
};
