/* text_window.h
 * A text window of Wireshark that stays up to date while frames arrive
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_TEXT_WINDOW_H
#define KAFKA_DIAGNOSIS_OUTPUT_TEXT_WINDOW_H

#include <stdint.h>

#include <epan/funnel.h>

typedef struct {
    const char *label; /* only the labels give a window its width */
    void (*on_click)(int argument);
    int argument;
} kafka_window_button;

/** A window has static storage. Its owner sets the members before `handle`. */
typedef struct {
    const char *title;
    void (*refresh)(void);     /* calls kafka_set_window_text() with the current result */
    bool (*may_refresh)(void); /* asked while frames arrive, because a new text scrolls the window to its top */
    const kafka_window_button *buttons; /* up to 8, and one without a label; those of all windows follow them */

    funnel_text_window_t *handle; /* NULL: closed */
    funnel_bt_t update, copy, clicks[8];
    char *shown;
    int64_t next_update; /* on the monotonic clock */
} kafka_text_window;

/** Adds the window to the Statistics menu. */
void kafka_register_text_window(kafka_text_window *window);

/** Does nothing if the window is closed. */
void kafka_update_text_window(kafka_text_window *window);

/** Takes ownership of the text. Qt takes it for HTML if the first line has a tag, so that must have no wire text. */
void kafka_set_window_text(kafka_text_window *window, char *text);

#endif
