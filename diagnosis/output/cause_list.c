/* cause_list.c
 * -z kafka,causes: the declarations of all causes, as JSON lines
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "outputs.h"

#include <stdio.h>

#include <epan/packet.h>
#include <epan/stat_tap_ui.h>
#include <wsutil/json_dumper.h>

#include "diagnosis/causes/analyzers.h"
#include "statistics/statistics.h"

#define NAME             "kafka,causes"
#define ADDRESS_OF(name) &kafka_##name##_analyzer,

static const char *const areas[] = {
    [KAFKA_AREA_CONNECTING] = "Connecting",
    [KAFKA_AREA_NETWORK] = "The network",
    [KAFKA_AREA_PRODUCING] = "Producing",
    [KAFKA_AREA_CONSUMING] = "Consuming",
    [KAFKA_AREA_WAITING] = "Waiting",
    [KAFKA_AREA_NODES] = "Nodes and partitions",
    [KAFKA_AREA_BROKERS] = "Brokers and error codes",
    [KAFKA_AREA_CAPTURE] = "The capture",
};

static const char *const charts[] = {
    [KAFKA_CHART_REQUESTS] = "requests",
    [KAFKA_CHART_LAG] = "lag",
    [KAFKA_CHART_REBALANCES] = "rebalances",
    [KAFKA_CHART_ERRORS] = "errors",
    [KAFKA_CHART_RESPONSES] = "responses",
    [KAFKA_CHART_WAITS] = "waits",
    [KAFKA_CHART_MEMBERS] = "members",
    [KAFKA_CHART_RECORDS] = "records",
    [KAFKA_CHART_LOAD] = "load",
};

static void
print_cause(const kafka_cause *cause)
{
    const char *const members[][2] = {
        { "cause", cause->name },          { "title", cause->title },
        { "area", areas[cause->area] },    { "on_wire", cause->on_wire },
        { "chart", charts[cause->chart] }, { "expert", cause->expert ? cause->expert->eiinfo.name : NULL },
    };
    json_dumper dumper = { .output_file = stdout };

    json_dumper_begin_object(&dumper);
    for (unsigned i = 0; i < array_length(members); i++) {
        json_dumper_set_member_name(&dumper, members[i][0]);
        json_dumper_value_string(&dumper, members[i][1]);
    }
    json_dumper_end_object(&dumper);
    json_dumper_finish(&dumper);
}

static kafka_statistic_result
start(const char *argument, void *data _U_)
{
    static const kafka_analyzer *const analyzers[] = { KAFKA_ANALYZERS(ADDRESS_OF) };

    if (strcmp(argument, NAME) != 0)
        kafka_refuse_statistic(argument, "it takes no arguments");
    for (unsigned i = 0; i < array_length(analyzers); i++)
        for (kafka_cause *const *cause = analyzers[i]->causes; cause && *cause; cause++)
            print_cause(*cause);
    return KAFKA_STATISTIC_BEGINS; /* NOLINT(readability-redundant-control-flow): a value from 4.6 on */
}

void
kafka_register_cause_list(void)
{
    static stat_tap_ui statistic = { REGISTER_STAT_GROUP_GENERIC, NULL, NAME, start, 0, NULL };

    register_stat_tap_ui(&statistic, NULL);
}
