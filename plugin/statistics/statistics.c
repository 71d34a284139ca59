/* statistics.c
 * Registers and starts the statistics that print lines, or refuses their arguments
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <epan/stat_tap_ui.h>
#include <stdlib.h>
#include <wsutil/report_message.h>

#include "wireshark/compat.h"
#include "wireshark/passes.h"
#include "wireshark/tcp_preferences.h"

static kafka_statistic_result
start(const char *argument, void *data)
{
    const kafka_statistic *statistic = data;
    const char *rest = argument + strlen(statistic->name);
    bool has_options = *rest != '\0' && strcmp(rest, ",") != 0;

    if (has_options && !statistic->reads_options)
        kafka_refuse_statistic(argument, "it takes no filter");
    kafka_declared_needs |= statistic->needs | KAFKA_NEEDS_TLS_ON_ANY_PORT;
    if (!kafka_has_gui()) /* The window would save the changed preference. */
        kafka_try_tls_heuristics_first();
    statistic->start(argument, rest);
    return KAFKA_STATISTIC_BEGINS; /* NOLINT(readability-redundant-control-flow): empty before Wireshark 4.6 */
}

void
kafka_register_statistic(const kafka_statistic *statistic)
{
    stat_tap_ui *ui = wmem_new(wmem_epan_scope(), stat_tap_ui);

    *ui = (stat_tap_ui){ .group = REGISTER_STAT_GROUP_GENERIC, .cli_string = statistic->name, .tap_init_cb = start };
    register_stat_tap_ui(ui, (void *)statistic);
}

void
kafka_refuse_statistic(const char *argument, const char *reason)
{
    report_failure("Couldn't register the statistic %s: %s", argument, reason);
    exit(1);
}

void
kafka_listen(const char *argument, const char *rest, const char *tap, void *data, unsigned flags, tap_packet_cb packet,
             tap_draw_cb draw)
{
    const char *comma = strchr(rest, ',');
    GString *error = register_tap_listener(tap, data, comma ? comma + 1 : NULL, flags, NULL, packet, draw, NULL);

    if (error)
        kafka_refuse_statistic(argument, error->str);
}

tap_packet_status
kafka_note_match(void *matches, packet_info *pinfo _U_, epan_dissect_t *edt _U_, const void *tapped _U_,
                 tap_flags_t flags _U_)
{
    *(bool *)matches = true;
    return TAP_PACKET_DONT_REDRAW;
}

bool
kafka_take_prefix(const char **rest, const char *prefix)
{
    size_t length = strlen(prefix);

    if (strncmp(*rest, prefix, length) != 0)
        return false;
    *rest += length;
    return true;
}
