/* line_statistics.c
 * Registers the statistics that print lines
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <epan/stat_tap_ui.h>

#include "wireshark/compat.h"

static struct statistic {
    const char *name;
    kafka_statistic_start *start;
    bool has_options; /* a filter counts as one */
    stat_tap_ui ui;
} statistics[] = {
    { .name = "kafka,ahead", .start = kafka_start_lookahead, .has_options = true },
    { .name = "kafka,connections", .start = kafka_start_connection_lines },
    { .name = "kafka,effects", .start = kafka_start_effect_lines },
    { .name = "kafka,items", .start = kafka_start_item_lines, .has_options = true },
    { .name = "kafka,list", .start = kafka_start_list_lines, .has_options = true },
    { .name = "kafka,messages", .start = kafka_start_message_lines, .has_options = true },
    { .name = "kafka,only", .start = kafka_start_selectors, .has_options = true },
    { .name = "kafka,outlines", .start = kafka_start_outline_lines },
    { .name = "kafka,records", .start = kafka_start_record_lines, .has_options = true },
    { .name = "kafka,transport", .start = kafka_start_transport_summary },
    { .name = "kafka,wire", .start = kafka_start_wire_lines, .has_options = true },
};

static kafka_statistic_result
start(const char *argument, void *data)
{
    const struct statistic *statistic = data;
    const char *rest = argument + strlen(statistic->name);

    if (!statistic->has_options && rest[*rest == ','])
        kafka_refuse_statistic(argument, "it takes no filter");
    statistic->start(argument, rest);
    return KAFKA_STATISTIC_BEGINS; /* NOLINT(readability-redundant-control-flow): empty before Wireshark 4.6 */
}

void
kafka_register_line_statistics(void)
{
    for (struct statistic *one = statistics; one < statistics + G_N_ELEMENTS(statistics); one++) {
        one->ui = (stat_tap_ui){ REGISTER_STAT_GROUP_GENERIC, NULL, one->name, start, 0, NULL };
        register_stat_tap_ui(&one->ui, one);
    }
}
