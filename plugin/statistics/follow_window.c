/* follow_window.c
 * Tools -> Follow Kafka Stream, for Wireshark 4.0, whose Follow menu lists no plugins
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include "wireshark/compat.h"

#if KAFKA_WIRESHARK < 402

#include <epan/epan_dissect.h>
#include <epan/follow.h>
#include <epan/funnel.h>

#include "follow_stream.h"
#include "wireshark/open_file.h"

#define TITLE    "Follow Kafka Stream"
#define MAX_TEXT 1000000 /* bytes; Qt takes about a second to lay them out */

/* The text before the selected frame, and that from it on, each stop growing when they exceed MAX_TEXT. */
typedef struct {
    uint32_t selected_frame;
    unsigned messages;
    GString *text;
    size_t earlier_length; /* of the text before the selected frame */
} followed_stream;

static tap_packet_status
add_messages(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    followed_stream *stream = data;
    bool is_earlier = pinfo->num < stream->selected_frame;
    size_t end = (is_earlier ? 0 : stream->earlier_length) + MAX_TEXT + 1;

    for (const kafka_message_json *message = tapped; message; message = message->next) {
        stream->messages++;
        if (stream->text->len >= end || !message->text)
            continue;
        GString *text = kafka_followed_text(pinfo, message);
        g_string_append_len(stream->text, text->str, (gssize)MIN(text->len, end - stream->text->len));
        g_string_free(text, true);
    }
    if (is_earlier)
        stream->earlier_length = stream->text->len;
    return TAP_PACKET_DONT_REDRAW;
}

/* Keeps whole lines from the selected frame on. */
static void
cut_text(const followed_stream *stream)
{
    GString *text = g_string_erase(stream->text, 0, (gssize)stream->earlier_length);

    if (text->len > MAX_TEXT) {
        g_string_truncate(text, (size_t)(strrchr(text->str, '\n') + 1 - text->str));
        g_string_append(text, "[The rest is cut.]\n");
    }
}

/* Qt takes the text for HTML if its first line has a tag, so that line has nothing from the wire. */
static char *
read_stream(const capture_file *file, const char *filter, const funnel_ops_t *ui)
{
    followed_stream stream = { .selected_frame = file->edt->pi.num };
    GString *error =
        register_tap_listener(KAFKA_JSON_TAP, &stream, filter, TL_REQUIRES_NOTHING, NULL, add_messages, NULL, NULL);

    if (error)
        return g_string_free(error, false);
    stream.text = g_string_new("");
    ui->retap_packets(ui->ops_id);
    remove_tap_listener(&stream);

    GString *page = g_string_new("");
    g_string_printf(page, "%u Kafka message%s in %s\n", stream.messages, plurality(stream.messages, "", "s"), filter);
    if (file->stop_flag)
        g_string_append(page, "Reading was stopped, so later messages are missing.\n");
    if (stream.text->len > MAX_TEXT) {
        cut_text(&stream);
        g_string_append_printf(page,
                               "The text is cut to at most %d MB, from the selected frame %u on.\n"
                               "To see all of it: kafkashark messages FILE -Y '%s'\n",
                               MAX_TEXT / 1000000, stream.selected_frame, filter);
    }
    g_string_append_printf(page, "\n%s", stream.text->str);
    g_string_free(stream.text, true);
    return g_string_free(page, false);
}

/* The filter for the connection of the selected packet, to be freed; NULL if that is no Kafka packet. */
static char *
selected_connection(epan_dissect_t *selected)
{
    unsigned stream, substream;

    if (!selected || !proto_is_frame_protocol(selected->pi.layers, "kafka"))
        return NULL;
    return get_follow_conv_func(get_follow_by_name("Kafka"))(selected, &selected->pi, &stream, &substream);
}

static void
open_window(void *data _U_)
{
    const funnel_ops_t *ui = funnel_get_funnel_ops();
    const capture_file *file = kafka_open_file();
    char *filter = NULL, *text;

    if (file && file->read_lock)
        text = g_strdup("Wireshark is still reading packets. Try again when it has finished.");
    else if (file && (filter = selected_connection(file->edt)))
        text = read_stream(file, filter, ui);
    else
        text = g_strdup("No Kafka packet is selected.\n"
                        "Select a request or a response, and choose Tools > " TITLE " again.");
    if (ui->new_text_window) /* Wireshark clears `ui` if the user quits while it reads */
        ui->set_text(ui->new_text_window(ui->ops_id, TITLE), text);
    g_free(text);
    g_free(filter);
}

#endif

void
kafka_register_follow_window(void)
{
#if KAFKA_WIRESHARK < 402
    funnel_register_menu(TITLE, REGISTER_TOOLS_GROUP_UNSORTED, open_window, NULL, NULL, false);
#endif
}
