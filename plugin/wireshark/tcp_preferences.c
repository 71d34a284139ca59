/* tcp_preferences.c
 * The preferences of Wireshark's TCP dissector that matter to its subdissectors
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tcp_preferences.h"

#include "preferences.h"

kafka_tcp_settings kafka_tcp_preferences;

static bool
is_on(const char *name)
{
    return kafka_preference_is_on("tcp", name);
}

void
kafka_read_tcp_preferences(void)
{
    kafka_tcp_preferences = (kafka_tcp_settings){
        .reassembles = is_on("desegment_tcp_streams"),
        .reassembles_out_of_order = is_on("reassemble_out_of_order"),
        .has_relative_numbers = is_on("analyze_sequence_numbers") && is_on("relative_sequence_numbers"),
        .ignores_tls_tags = kafka_preference_is_on("tls", "ignore_ssl_mac_failed"),
    };
}

const char *
kafka_key_log_path(void)
{
    static pref_t *preference;

    if (!preference)
        preference = prefs_find_preference(prefs_find_module("tls"), "keylog_file");
    return preference ? prefs_get_string_value(preference, pref_current) : NULL;
}

void
kafka_try_tls_heuristics_first(void)
{
    char setting[] = "tls.try_heuristic_first:1-65535";
    g_autofree char *error = NULL;

    if (prefs_find_preference(prefs_find_module("tls"), "try_heuristic_first"))
        prefs_set_pref(setting, &error);
}
