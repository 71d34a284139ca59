/* commit_per_record.c
 * A consumer commits its offset after each record
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/harm/ledger_rules.h"
#include "auto_commit.h"

/* Automatic commits come every five seconds. A short burst, or a few commits a second, cost little. */
static const kafka_run_limit committing = { 50, KAFKA_SECOND / 5 };

/* A consumer that keeps up gets single records, and may commit once per poll. Each such record excuses one commit. */
#define MAX_EXCUSED 25

static kafka_cause commit_per_record = {
    .on_wire = "A consumer commits after every record, many times a second, although more records are waiting",
    .name = "commit_per_record",
    .title = "One offset commit per record",
    .severity = KAFKA_WARNING,
    .advice = "Each commit is a round trip and a replicated write. Commit processed records once per poll or on a "
              "timer; a crash then repeats more of them. " KAFKA_AUTO_COMMIT_ADVICE,
    .filter = "kafka.api_key == 8",
};

typedef struct {
    kafka_runs singles; /* commits that advance by one record */
    uint64_t excused;   /* how many commits of the current run are excused */
} committer;

static void
report(void *entry)
{
    const kafka_run *run = &((const committer *)entry)->singles.longest;
    const kafka_group_state *group = kafka_key_of(entry)->first;

    if (run->count == 0)
        return;

    kafka_occurrence found = kafka_occurrence_of_run(run, &commit_per_record);
    found.subject.group = group->name;
    kafka_add_evidence(&found,
                       "At least %" PRIu64
                       " OffsetCommit requests in %.1f s each advanced the group's offsets by exactly one.",
                       run->count, kafka_seconds_of(&found));
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s commits one record at a time: about %.0f commits a second",
                 found.subject.client->label, kafka_run_rate(run));
}

static kafka_table consumers =
    KAFKA_TABLE_OF(committer, "committing connections", .conclude = report); /* by group and connection */
static kafka_table excuses = KAFKA_TABLE_OF(unsigned, "clients");            /* by client: a number of commits */

static void
on_fetch(const kafka_event *event)
{
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        if (!row->records || kafka_delivered_records(row->records) != 1 || row->lag != 0)
            continue;
        unsigned *excused = kafka_table_get(&excuses, (kafka_key){ .first = event->connection->client });
        *excused = MIN(*excused + 1, MAX_EXCUSED);
    }
}

static void
on_commit(const kafka_event *event)
{
    if (kafka_advance_of_commit(event) != 1)
        return;

    unsigned *unused_excuses = kafka_table_get(&excuses, (kafka_key){ .first = event->connection->client });
    committer *known = kafka_table_get(&consumers, (kafka_key){ event->group, NULL, (int64_t)event->connection->id });
    kafka_run *run = &known->singles.current;
    if (run->count + 1 >= committing.count && known->excused * 2 > run->count) /* harmless so far: it starts over */
        *run = (kafka_run){ 0 };

    bool has_reached_limit = kafka_add_to_run(&known->singles, &committing, event);
    if (run->count == 1)
        known->excused = 0;
    if (*unused_excuses > 0) {
        (*unused_excuses)--;
        known->excused++;
    }
    if (has_reached_limit)
        report(known);
}

static void
on_response(const kafka_event *event)
{
    if (event->message->exchange->api_key == KAFKA_API_FETCH)
        on_fetch(event);
    else
        on_commit(event);
}

const kafka_analyzer kafka_commit_per_record_analyzer = {
    .causes = KAFKA_CAUSES(&commit_per_record),
    .apis = KAFKA_APIS(KAFKA_API_OFFSET_COMMIT, KAFKA_API_FETCH),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES),
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&consumers),
};
