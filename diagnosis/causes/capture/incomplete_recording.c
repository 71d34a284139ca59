/* incomplete_recording.c
 * A recording for which `kafkashark run` could not store all traffic
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

static kafka_cause incomplete_recording = {
    .on_wire = "`kafkashark run` could not store all traffic, and has marked the packets of its capture",
    .name = "incomplete_recording",
    .title = "The recording is incomplete",
    .severity = KAFKA_WARNING,
    .advice = "Record the program again. The comment of the capture file says why traffic is missing. Usually, the "
              "temporary folder (TMPDIR) or the folder of the capture was full.",
    .placement = KAFKA_ELSEWHERE,
    .limits_verdict = true,
};

/* The first frame of such a recording. Other captures have no entry. */
static kafka_table captures = KAFKA_TABLE_OF(kafka_moment, "captures", .lifetime = KAFKA_LASTING);

static void
on_retired(const kafka_event *event)
{
    if (!event->connection->is_partly_recorded)
        return;

    kafka_moment *first = kafka_table_get(&captures, (kafka_key){ 0 });
    if (first->frame == 0 || event->connection->first_seen.frame < first->frame)
        *first = event->connection->first_seen;
}

static void
on_capture_end(const kafka_event *event _U_)
{
    const kafka_moment *first = kafka_table_find(&captures, (kafka_key){ 0 });

    if (!first)
        return;

    kafka_occurrence found = { .cause = &incomplete_recording, .when = *first };
    found.when.ns = 0; /* The time of the loss is not known. */
    kafka_add_evidence(&found, "kafkashark run has marked the recording that begins in frame %u as incomplete.",
                       first->frame);
    kafka_report(&found, KAFKA_SAYS_NONE, "The recording lacks some of the program's traffic, so messages are missing");
}

const kafka_analyzer kafka_incomplete_recording_analyzer = {
    .causes = KAFKA_CAUSES(&incomplete_recording),
    .on_retired = on_retired,
    .on_capture_end = on_capture_end,
};
