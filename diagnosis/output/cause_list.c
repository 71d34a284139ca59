/* cause_list.c
 * -z kafka,causes: the declarations of all causes, as JSON lines
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "outputs.h"

#include <epan/packet.h>

#include "diagnosis/annotations.h"
#include "statistics/statistics.h"
#include "types/json_line.h"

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
    wmem_strbuf_t *line = kafka_new_json_line();

    kafka_add_json_text(line, "cause", cause->name);
    kafka_add_json_text(line, "title", cause->title);
    kafka_add_json_text(line, "area", areas[cause->area]);
    kafka_add_json_text(line, "on_wire", cause->on_wire);
    kafka_add_json_text(line, "chart", charts[cause->chart]);
    kafka_add_json_text(line, "expert", cause->expert ? cause->expert->eiinfo.name : NULL);
    kafka_add_json_text(line, "advice", cause->advice);
    kafka_print_json_line(line);
}

static void
start(const char *argument, const char *rest)
{
    if (*rest)
        kafka_refuse_statistic(argument, "it takes no arguments");
    for (unsigned i = 0; i < kafka_causes->len; i++)
        print_cause(kafka_causes->pdata[i]);
}

void
kafka_register_cause_list(void)
{
    static const kafka_statistic statistic = { .name = "kafka,causes", .start = start, .reads_options = true };

    kafka_register_statistic(&statistic);
}
