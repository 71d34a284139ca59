/* window.c
 * The diagnosis in Wireshark: Statistics → Kafka Diagnosis and Kafka Clients
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "outputs.h"

#include <epan/packet.h>

#include "formats.h"
#include "diagnosis/analysis.h"
#include "diagnosis/harm/clients.h"
#include "diagnosis/judge/judge.h"
#include "text_window.h"
#include "wireshark/builtin.h"
#include "diagnosis/wireshark/main_window.h"
#include "wireshark/passes.h"

/*
 * The diagnosis window shows either the page or one entry, and its buttons step through the entries. It keeps copies of
 * their texts, because the next frame of a live capture takes back the findings that they come from.
 */

typedef struct {
    char *text;
    char *filter;   /* NULL: it is about the whole capture */
    uint32_t frame; /* the first example */
    const kafka_cause *cause;
    uint32_t since; /* with the cause, this identifies the entry after an update */
} step;

static struct {
    char *page;
    GArray *steps;
    unsigned position; /* 0: the page; else the number of a step */
} window;

static kafka_text_window diagnosis_window, clients_window;

static bool is_capture_open;

static void
clear_step(void *data)
{
    g_free(((step *)data)->text);
    g_free(((step *)data)->filter);
}

/* NULL while the page is shown. */
static const step *
current_step(void)
{
    return window.position > 0 ? &g_array_index(window.steps, step, window.position - 1) : NULL;
}

static void
show_text(void)
{
    const step *current = current_step();
    char *text = current ? g_strdup_printf("Finding %u of %u. %s\n%s", window.position, window.steps->len,
                                           current->filter ? "The packet list shows its packets."
                                                           : "It concerns the whole capture.",
                                           current->text)
                         : g_strconcat(window.steps->len > 0 ? "Overview. The buttons lead to the packets.\n" : "",
                                       window.page, NULL);

    kafka_set_window_text(&diagnosis_window, text);
}

static void
add_step(const kafka_entry *entry)
{
    const kafka_finding *lead = entry->lead;
    step added = { .text = kafka_format_entry(entry, window.steps->len + 1),
                   .filter = lead->stream_count > 0 ? kafka_entry_filter(NULL, entry) : NULL,
                   .frame = lead->frame_count > 0 ? lead->frames[0].frame : 0,
                   .cause = lead->cause,
                   .since = entry->first.frame };

    g_array_append_val(window.steps, added);
}

/* Returns NULL, or why the capture cannot be judged. */
static const char *
judge_capture(void)
{
    if (!is_capture_open || kafka_now.frame == 0)
        return "No packets have been read. Open a capture, or start one.\n";
    if (!kafka_plugin_is_chosen())
        return "No diagnosis: the preference kafka.use_plugin selects Wireshark's built-in dissector.\n";
    kafka_try_end_of_analysis();
    return NULL;
}

/* Returns the page. */
static char *
diagnose(void)
{
    const char *obstacle = judge_capture();

    if (obstacle)
        return g_strdup(obstacle);

    GPtrArray *findings = kafka_judged_findings(UINT32_MAX);
    GPtrArray *entries = kafka_group_findings(findings);
    kafka_capture_size size = { kafka_now.frame, kafka_now.ns > 0 ? kafka_now.ns - kafka_clock_start : 0 };
    char *page = kafka_format_page(size, entries);

    kafka_visit_in_page_order(entries, add_step);
    g_ptr_array_unref(entries);
    g_ptr_array_unref(findings);
    return page;
}

static void
refresh_diagnosis(void)
{
    bool is_new_window = !diagnosis_window.shown;
    step before = current_step() && !is_new_window ? *current_step() : (step){ 0 };

    g_array_set_size(window.steps, 0);
    g_free(window.page);
    window.page = diagnose();
    window.position = 0;
    for (unsigned i = 0; i < window.steps->len && window.position == 0; i++) {
        const step *candidate = &g_array_index(window.steps, step, i);
        if (candidate->cause == before.cause && candidate->since == before.since)
            window.position = i + 1;
    }
    show_text();
}

static void
refresh_clients(void)
{
    const char *obstacle = judge_capture();

    kafka_set_window_text(&clients_window, obstacle ? g_strdup(obstacle) : kafka_format_clients());
}

/* ---------------------------------------------------------------------------------------------------------- buttons */

/* Applying a filter may end in refresh_diagnosis(), which replaces the steps. */
static void
go_to(unsigned position)
{
    bool was_filtered = current_step() && current_step()->filter;

    window.position = position;
    show_text();

    char *filter = current_step() ? g_strdup(current_step()->filter) : NULL;
    uint32_t frame = filter ? current_step()->frame : 0;
    if (filter || was_filtered || position == 0) /* a reload resets the position, but not the filter */
        kafka_apply_display_filter(filter ? filter : "");
    if (frame != 0)
        kafka_go_to_frame(frame);
    g_free(filter);
}

static kafka_button_result
on_overview(funnel_text_window_t *handle _U_, void *data _U_)
{
    go_to(0);
    return true;
}

static kafka_button_result
on_previous(funnel_text_window_t *handle _U_, void *data _U_)
{
    go_to(window.position > 0 ? window.position - 1 : window.steps->len);
    return true;
}

static kafka_button_result
on_next(funnel_text_window_t *handle _U_, void *data _U_)
{
    go_to(window.position < window.steps->len ? window.position + 1 : 0);
    return true;
}

/* --------------------------------------------------------------------------------------------------------- lifetime */

static void
begin_capture(void)
{
    is_capture_open = true;
    if (kafka_has_gui()) {
        kafka_findings_are_required = true;
        kafka_counts_clients = true;
    }
}

static void
update_windows(void)
{
    kafka_update_text_window(&diagnosis_window);
    kafka_update_text_window(&clients_window);
}

static void
end_capture(void)
{
    is_capture_open = false;
    update_windows();
}

void
kafka_register_window(void)
{
    static kafka_window_button buttons[] = {
        { "Next Finding and Its Packets", { .func = on_next } },
        { "Previous Finding and Its Packets", { .func = on_previous } },
        { "Verdict and All Packets", { .func = on_overview } },
        { 0 },
    };

    window.steps = g_array_new(false, false, sizeof(step));
    g_array_set_clear_func(window.steps, clear_step);
    diagnosis_window = (kafka_text_window){ "Kafka Diagnosis", refresh_diagnosis, .buttons = buttons };
    clients_window = (kafka_text_window){ "Kafka Clients", refresh_clients, .padding = 119 };
    kafka_register_text_window(&diagnosis_window);
    kafka_register_text_window(&clients_window);
    register_init_routine(begin_capture);
    register_postseq_cleanup_routine(update_windows);
    register_cleanup_routine(end_capture);
    kafka_register_redissection(update_windows);
}
