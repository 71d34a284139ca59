/* main_window.c
 * Requests to Wireshark's main window
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "main_window.h"

#include <epan/packet.h>
#if __has_include(<epan/plugin_if.h>)
#include <epan/plugin_if.h>
#elif __has_include(<uiqt/plugin_if.h>) /* after 4.6, as installed */
#include <uiqt/plugin_if.h>
#else /* after 4.6, in Wireshark's source tree */
#include <ui/plugins/include/plugin_if.h>
#endif

void
kafka_apply_display_filter(const char *filter)
{
    if (filter)
        plugin_if_apply_filter(filter, false);
}

void
kafka_go_to_frame(uint32_t frame)
{
    plugin_if_goto_frame(frame);
}

/* Frames that the user ignores reach no tap. */
static void *
find_last_tapped_frame(capture_file *file, void *data _U_)
{
    uint32_t number = file && file->state == FILE_READ_DONE ? file->count : 0;

    while (number > 0 && frame_data_sequence_find(file->provider.frames, number)->ignored)
        number--;
    return GUINT_TO_POINTER(number);
}

uint32_t
kafka_last_tapped_frame(void)
{
    return GPOINTER_TO_UINT(plugin_if_get_capture_file(find_last_tapped_frame, NULL));
}

static void *
ask_if_all_dissected(capture_file *file, void *data _U_)
{
    if (!file || file->state != FILE_READ_DONE)
        return NULL;
    for (uint32_t number = 1; number <= file->count; number++)
        if (!frame_data_sequence_find(file->provider.frames, number)->visited)
            return NULL;
    return file;
}

bool
kafka_has_dissected_all_frames(void)
{
    return plugin_if_get_capture_file(ask_if_all_dissected, NULL) != NULL;
}

static void *
ask_if_redissecting(capture_file *file, void *data _U_)
{
    return GINT_TO_POINTER(file && file->redissecting);
}

bool
kafka_is_redissecting(void)
{
    return plugin_if_get_capture_file(ask_if_redissecting, NULL) != NULL;
}
