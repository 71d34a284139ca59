/* dialogs.c
 * Wireshark's dialogs that the plugin fills through a tap
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "dialogs.h"

#include <wireshark.h>

#include <stdio.h>

#include <epan/expert.h>
#include <epan/export_object.h>
#include <epan/follow.h>
#include <epan/srt_table.h>
#include <epan/stats_tree_priv.h>

#include "main_window.h"
#include "text_windows.h"
#include "wireshark/sequence_analysis.h"

/* These are in epan/sequence_analysis.h, which is not installed. */
void *sequence_analysis_find_by_name(const char *name);
tap_packet_cb sequence_analysis_get_packet_func(void *analysis);
kafka_flow_graph *sequence_analysis_info_new(void);
void sequence_analysis_info_free(kafka_flow_graph *graph);

typedef struct {
    const char *name;
    void *(*open)(const char *filter); /* registers a listener, and returns its data */
    void (*print)(void *data);
    void (*free)(void *data);
    bool keeps_listening; /* the others listen only during their retap */
    void *data;           /* NULL: it is closed */
} dialog;

static void *
listen_to(const char *tap, void *data, const char *filter, unsigned flags, tap_reset_cb reset, tap_packet_cb add)
{
    GString *error = register_tap_listener(tap, data, filter, flags, reset, add, NULL, NULL);

    if (error)
        g_error("%s", error->str);
    return data;
}

/* -------------------------------------------------------------------------------------------- Service Response Time */

static void *
open_times(const char *filter)
{
    register_srt_t *kind = get_srt_table_by_name("kafka");
    srt_data_t *times = g_new0(srt_data_t, 1);

    times->srt_array = g_array_new(false, true, sizeof(srt_stat_table *));
    srt_table_dissector_init(kind, times->srt_array);
    return listen_to(get_srt_tap_listener_name(kind), times, filter, 0, NULL, get_srt_packet_func(kind));
}

static void
print_times(void *data)
{
    const GArray *tables = ((srt_data_t *)data)->srt_array;

    for (unsigned i = 0; i < tables->len; i++) {
        const srt_stat_table *table = g_array_index(tables, srt_stat_table *, i);
        for (const srt_procedure_t *row = table->procedures; row < table->procedures + table->num_procs; row++)
            if (row->stats.num > 0)
                printf("%s\t%s\t%u\n", table->name, row->procedure, row->stats.num);
    }
}

static void
free_times(void *data)
{
    srt_data_t *times = data;

    free_srt_table(get_srt_table_by_name("kafka"), times->srt_array);
    g_array_free(times->srt_array, true);
    g_free(times);
}

/* ----------------------------------------------------------------------------------------------- Statistics > Kafka */

static void
reset_counts(void *data)
{
    stats_tree *tree = data;

    tree->cfg->init(tree);
}

static void *
open_counts(const char *filter)
{
    stats_tree_cfg *kind = stats_tree_get_cfg_by_abbr("kafka");

    return listen_to(kind->tapname, stats_tree_new(kind, NULL, filter), filter, kind->flags, reset_counts,
                     stats_tree_packet);
}

static void
print_counts(void *data)
{
    GString *text = stats_tree_format_as_str(data, ST_FORMAT_CSV, 0, false);

    fputs(text->str, stdout);
    g_string_free(text, true);
}

static void
free_counts(void *data)
{
    stats_tree_free(data);
}

/* ------------------------------------------------------------------------------------------------------- Flow Graph */

static void *
open_graph(const char *filter)
{
    void *kind = sequence_analysis_find_by_name("kafka");

    return listen_to("kafka", sequence_analysis_info_new(), filter, TL_REQUIRES_COLUMNS, NULL,
                     kind ? sequence_analysis_get_packet_func(kind) : NULL);
}

static void
print_graph(void *data)
{
    for (const GList *at = ((kafka_flow_graph *)data)->arrows->head; at; at = at->next) {
        const kafka_flow_arrow *arrow = at->data;
        printf("%u\t%s\t%s\t%s\n", arrow->frame, (const char *)arrow->source.data, arrow->label, arrow->comment);
    }
}

static void
free_graph(void *data)
{
    sequence_analysis_info_free(data);
}

/* ---------------------------------------------------------------------------------------------------- Follow Stream */

static void *
open_stream(const char *filter)
{
    register_follow_t *kind = get_follow_by_name("Kafka");

    return listen_to(get_follow_tap_string(kind), g_new0(follow_info_t, 1), filter, 0, NULL,
                     get_follow_tap_handler(kind));
}

static void
print_stream(void *data)
{
    for (const GList *at = ((follow_info_t *)data)->payload; at; at = at->next) {
        const GByteArray *text = ((follow_record_t *)at->data)->data;
        fwrite(text->data, 1, text->len, stdout);
    }
}

static void
free_stream(void *data)
{
    follow_info_free(data);
}

/* ---------------------------------------------------------------------------- Export Objects and Expert Information */

typedef struct {
    export_object_list_t objects; /* the plugin takes the listener's data for this */
    GString *lines;
} line_list;

static void
add_object(void *lines, export_object_entry_t *entry)
{
    g_string_append_printf(lines, "%s\t%s\t%s\n", entry->filename, entry->hostname, entry->content_type);
    eo_free_entry(entry);
}

static tap_packet_status
add_expert_info(void *list, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    const expert_info_t *info = tapped;

    if (strcmp(info->protocol, "TCP") != 0)
        g_string_append_printf(((line_list *)list)->lines, "%u\t%x\t%s\n", pinfo->num, info->severity, info->summary);
    return TAP_PACKET_REDRAW;
}

static line_list *
new_list(void)
{
    line_list *list = g_new0(line_list, 1);

    list->lines = g_string_new("");
    list->objects = (export_object_list_t){ .add_entry = add_object, .gui_data = list->lines };
    return list;
}

static void
reset_list(void *list)
{
    g_string_truncate(((line_list *)list)->lines, 0);
}

static void
print_list(void *list)
{
    fputs(((line_list *)list)->lines->str, stdout);
}

static void
free_list(void *list)
{
    g_string_free(((line_list *)list)->lines, true);
    g_free(list);
}

static void *
open_objects(const char *filter _U_)
{
    register_eo_t *kind = get_eo_by_name("kafka");

    return listen_to(get_eo_tap_listener_name(kind), new_list(), NULL, 0, reset_list, get_eo_packet_func(kind));
}

static void *
open_expert_infos(const char *filter)
{
    return listen_to("expert", new_list(), filter, TL_REQUIRES_COLUMNS, reset_list, add_expert_info);
}

/* ------------------------------------------------------------------------------------------------------------------ */

static dialog *
find_dialog(const char *name)
{
    static dialog dialogs[] = {
        { "srt", open_times, print_times, free_times, .keeps_listening = false },
        { "tree", open_counts, print_counts, free_counts, .keeps_listening = false },
        { "flow", open_graph, print_graph, free_graph, .keeps_listening = false },
        { "follow", open_stream, print_stream, free_stream, .keeps_listening = false },
        { "objects", open_objects, print_list, free_list, .keeps_listening = true },
        { "expert", open_expert_infos, print_list, free_list, .keeps_listening = true },
    };

    for (unsigned i = 0; i < G_N_ELEMENTS(dialogs); i++)
        if (strcmp(dialogs[i].name, name) == 0)
            return &dialogs[i];
    return NULL;
}

void
dialog_open(const char *name, const char *filter)
{
    dialog *opened = find_dialog(name);

    if (!opened) {
        text_window_open(name);
        return;
    }
    dialog_close(name);
    opened->data = opened->open(filter);
    window_retap();
    if (!opened->keeps_listening)
        remove_tap_listener(opened->data);
}

void
dialog_close(const char *name)
{
    dialog *closed = find_dialog(name);

    if (!closed) {
        text_window_close(name);
    } else if (closed->data) {
        if (closed->keeps_listening)
            remove_tap_listener(closed->data);
        closed->free(g_steal_pointer(&closed->data));
    }
}

void
dialog_print(const char *name)
{
    const dialog *printed = find_dialog(name);

    if (!printed)
        text_window_print(name);
    else if (printed->data)
        printed->print(printed->data);
}
