/* late_dependencies.c
 * Adds to an export the frames that turn out to be needed after the first pass
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "late_dependencies.h"

#include <epan/tap.h>
#include <wsutil/wslog.h>

#include "compat.h"
#include "dependencies.h"
#include "export_filter.h"
#include "item_limit.h"
#include "passes.h"

#define MAX_LIST_LENGTH 2000 /* bytes of the frame numbers in the warning */

/* ------------------------------------------------------------------------------------------------------- the window */

/* By the number of a needed frame, the frame_data of an earlier one that needs it; a displayed one if there is any. */
static wmem_map_t *dependents;

/* A filter is applied in the order of frames, so only earlier frames already have its result. */
static bool
has_displayed_dependent(uint32_t frame, const packet_info *pinfo)
{
    const frame_data *dependent = wmem_map_lookup(dependents, GUINT_TO_POINTER(frame));

    return dependent && dependent->num <= pinfo->num && dependent->passed_dfilter;
}

static void
keep_in_window(packet_info *pinfo)
{
    if (has_displayed_dependent(pinfo->num, pinfo))
        pinfo->fd->dependent_of_displayed = true;

    wmem_array_t *needed = kafka_list_needed_frames(pinfo);
    for (unsigned i = 0; i < wmem_array_get_count(needed); i++) {
        uint32_t frame = *(uint32_t *)wmem_array_index(needed, i);
        if (frame < pinfo->num)
            kafka_depend_on_frame(pinfo, frame);
        else if (frame > pinfo->num && !has_displayed_dependent(frame, pinfo))
            wmem_map_insert(dependents, GUINT_TO_POINTER(frame), pinfo->fd);
    }
}

/* ----------------------------------------------------------------------------------------------------------- tshark */

typedef enum {
    SKIPPED,
    WRITTEN, /* also a later frame that will be written */
    MISSING
} export_state;

static bool has_kafka;
static GArray *states; /* a byte with the export_state of each frame; NULL unless the second pass writes a file */

static uint8_t *
state_of(uint32_t frame)
{
    if (frame >= states->len)
        g_array_set_size(states, frame + 1);
    return &g_array_index(states, uint8_t, frame);
}

static void
keep_in_tshark(packet_info *pinfo)
{
    uint8_t *state = state_of(pinfo->num);

    if (*state == WRITTEN)
        pinfo->fd->dependent_of_displayed = true;
    else if (pinfo->fd->dependent_of_displayed)
        *state = WRITTEN;
}

static tap_packet_status
note_match(void *data _U_, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped _U_, tap_flags_t flags _U_)
{
    *state_of(pinfo->num) = WRITTEN;
    if (!proto_is_frame_protocol(pinfo->layers, "kafka"))
        return TAP_PACKET_DONT_REDRAW;

    wmem_array_t *needed = kafka_take_needed_frames(pinfo);
    for (unsigned i = 0; i < wmem_array_get_count(needed); i++) {
        uint32_t frame = *(uint32_t *)wmem_array_index(needed, i);
        uint8_t *state = state_of(frame);
        if (*state == SKIPPED)
            *state = frame > pinfo->num ? WRITTEN : MISSING;
    }
    return TAP_PACKET_DONT_REDRAW;
}

/* Writes the missing frames as the members of a filter's set, and returns their number. */
static unsigned
list_missing_frames(GString *list)
{
    unsigned count = 0;

    for (uint32_t frame = 1; frame < states->len; frame++) {
        if (*state_of(frame) != MISSING)
            continue;
        count++;
        if (*state_of(frame - 1) != MISSING)
            g_string_append_printf(list, "%s%u", list->len > 0 ? "," : "", frame);
        else if (*state_of(frame + 1) != MISSING)
            g_string_append_printf(list, "..%u", frame);
    }
    return count;
}

static void
warn_of_missing_frames(void *data _U_)
{
    GString *list = g_string_new("");
    unsigned count = list_missing_frames(list);
    char *advice;

    if (list->len <= MAX_LIST_LENGTH)
        advice = g_strdup_printf("Export again with this at the end of the filter: || frame.number in {%s}", list->str);
    else
        advice = g_strdup("Export by frame numbers or by connections; see \"Exports\" in kafkashark(7).");
    if (count > 0)
        ws_log(KAFKA_LOG_DOMAIN, LOG_LEVEL_WARNING,
               "The export lacks %u frame%s that its Kafka messages need, because tshark chooses such frames before it "
               "has read the whole capture. %s",
               count, count == 1 ? "" : "s", advice);
    g_free(advice);
    g_string_free(list, true);
}

/* tshark does not record which frames pass its filter, so a tap listener applies the same filter. */
static void
listen_to_second_pass(void)
{
    if (states || !has_kafka || !kafka_export_filter())
        return;

    GString *error = register_tap_listener("frame", &states, kafka_export_filter(), TL_IS_DISSECTOR_HELPER, NULL,
                                           note_match, warn_of_missing_frames, NULL);
    if (error)
        g_string_free(error, true);
    else
        states = g_array_new(false, true, sizeof(uint8_t));
}

/* ------------------------------------------------------------------------------------------------------------------ */

void
kafka_keep_late_dependencies(packet_info *pinfo, const proto_tree *tree)
{
    has_kafka = true;
    if (!tree || !PINFO_FD_VISITED(pinfo))
        return;
    if (states)
        keep_in_tshark(pinfo);
    else if (kafka_has_late_needs() && kafka_has_gui())
        keep_in_window(pinfo);
}

void
kafka_register_late_dependencies(void)
{
    dependents = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), g_direct_hash, g_direct_equal);
    register_postseq_cleanup_routine(listen_to_second_pass);
}
