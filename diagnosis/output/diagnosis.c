/* diagnosis.c
 * The statistics kafka,diagnosis, kafka,findings, kafka,outcomes, kafka,clients, kafka,brokers and kafka,fetches
 *
 * The internal statistic kafka,brokers lists the addresses and advertised names of the brokers that kafka,select
 * selects. The internal option of kafka,clients,libraries prints the client of each row with all its libraries, for
 * `kafkashark clients --versions`. The internal statistic kafka,fetches says which fetches of a client belong to which
 * of its groups, for `kafkashark records --group`.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "outputs.h"

#include <stdio.h>

#include <epan/packet.h>
#include <epan/tap.h>

#include "formats.h"
#include "diagnosis/analysis.h"
#include "diagnosis/harm/clients.h"
#include "diagnosis/judge/judge.h"
#include "selection.h"
#include "statistics/statistics.h"
#include "terminal.h"
#include "wireshark/passes.h"

typedef enum {
    PAGE,
    FINDINGS,
    OUTCOMES,
    CLIENTS,
    BROKERS,
    FETCHES,
    CLIENT_LINES,
    LIBRARIES
} output_kind;

typedef struct {
    output_kind output;
    uint32_t frames;
    int64_t start, end;
    bool has_printed;
} listener;

static GSList *listeners;

static void
print_output(const listener *self, const GPtrArray *findings)
{
    if (self->output == FINDINGS) {
        for (unsigned i = 0; i < findings->len; i++)
            kafka_print_finding(findings->pdata[i], NULL);
    } else if (self->output == PAGE || self->output == OUTCOMES) {
        GPtrArray *entries = kafka_group_findings(findings);
        kafka_capture_size size = { self->frames, self->end - self->start };
        if (self->output == PAGE)
            kafka_print_fitted(kafka_format_page(size, entries));
        else
            kafka_print_outcomes(entries);
        g_ptr_array_unref(entries);
    } else if (self->output == CLIENTS) {
        GPtrArray *rows = kafka_list_client_rows(0);
        if (rows->len > 0 || !kafka_statistic_needs(KAFKA_NEEDS_FACTS))
            kafka_print_fitted(kafka_format_clients(rows, NULL));
        g_ptr_array_unref(rows);
    } else if (self->output == BROKERS) {
        kafka_print_selected_brokers();
    } else if (self->output == FETCHES) {
        kafka_print_group_fetches();
    } else {
        kafka_print_clients(self->output == LIBRARIES);
    }
}

static tap_packet_status
count_frame(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped _U_, tap_flags_t flags _U_)
{
    listener *self = data;
    int64_t now = kafka_clock_time(pinfo->num, &pinfo->abs_ts);

    self->start = self->frames == 0 ? now : MIN(self->start, now);
    self->end = self->frames == 0 ? now : MAX(self->end, now);
    self->frames++;
    return TAP_PACKET_REDRAW;
}

static void
draw(void *data)
{
    listener *self = data;

    if (self->has_printed && self->frames == 0)
        return;
    kafka_end_analysis();

    GPtrArray *findings = kafka_judged_findings(kafka_is_only_pass ? UINT32_MAX : self->frames);
    kafka_resolve_selectors();
    kafka_select_findings(findings);
    kafka_check_selectors();
    print_output(self, findings);
    fflush(stdout);
    g_ptr_array_unref(findings);
    self->frames = 0;
    self->has_printed = true;
}

/* tshark -M discards all state several times, so each part of the capture gets its own diagnosis. */
static void
end_file(void)
{
    for (GSList *at = listeners; at; at = at->next)
        if (((listener *)at->data)->frames > 0)
            draw(at->data);
}

static void
start(output_kind output, const char *argument, const char *rest)
{
    if (strchr(rest, ','))
        kafka_refuse_statistic(argument, "it takes no filter, because its rules need whole connections");

    listener *self = g_new0(listener, 1);
    self->output = output;
    kafka_listen(argument, "", "frame", self, TL_REQUIRES_NOTHING, count_frame, draw);
    listeners = g_slist_append(listeners, self);
}

static void
start_page(const char *argument, const char *rest)
{
    start(PAGE, argument, rest);
}

static void
start_findings(const char *argument, const char *rest)
{
    start(FINDINGS, argument, rest);
}

static void
start_outcomes(const char *argument, const char *rest)
{
    start(OUTCOMES, argument, rest);
}

static void
start_brokers(const char *argument, const char *rest)
{
    start(BROKERS, argument, rest);
}

static void
start_fetches(const char *argument, const char *rest)
{
    start(FETCHES, argument, rest);
}

static void
start_clients(const char *argument, const char *rest)
{
    if (strcmp(rest, ",json") == 0)
        start(CLIENT_LINES, argument, "");
    else if (strcmp(rest, ",libraries") == 0)
        start(LIBRARIES, argument, "");
    else
        start(CLIENTS, argument, rest);
}

void
kafka_register_diagnosis_statistics(void)
{
    static const kafka_statistic statistics[] = {
        { .name = "kafka,diagnosis",
          .start = start_page,
          .reads_options = true,
          .needs = KAFKA_NEEDS_FINDINGS | KAFKA_NEEDS_CLIENT_COUNTS },
        { .name = "kafka,findings", .start = start_findings, .reads_options = true, .needs = KAFKA_NEEDS_FINDINGS },
        { .name = "kafka,outcomes",
          .start = start_outcomes,
          .reads_options = true,
          .needs = KAFKA_NEEDS_FINDINGS | KAFKA_NEEDS_CLIENT_COUNTS },
        { .name = "kafka,clients",
          .start = start_clients,
          .reads_options = true,
          .needs = KAFKA_NEEDS_FINDINGS | KAFKA_NEEDS_CLIENT_COUNTS },
        { .name = "kafka,brokers",
          .start = start_brokers,
          .reads_options = true,
          .needs = KAFKA_NEEDS_FINDINGS | KAFKA_NEEDS_CLIENT_COUNTS },
        { .name = "kafka,fetches",
          .start = start_fetches,
          .reads_options = true,
          .needs = KAFKA_NEEDS_FINDINGS | KAFKA_NEEDS_CLIENT_COUNTS | KAFKA_NEEDS_GROUP_FRAMES },
    };

    for (unsigned i = 0; i < array_length(statistics); i++)
        kafka_register_statistic(&statistics[i]);
    register_cleanup_routine(end_file);
}
