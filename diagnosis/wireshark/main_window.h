/* main_window.h
 * Requests to Wireshark's main window
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_WIRESHARK_MAIN_WINDOW_H
#define KAFKA_DIAGNOSIS_WIRESHARK_MAIN_WINDOW_H

#include <stdbool.h>
#include <stdint.h>

/** An empty filter shows all frames; NULL changes nothing. It is copied before anything is dissected. */
void kafka_apply_display_filter(const char *filter);

void kafka_go_to_frame(uint32_t frame);

/** Returns the last frame of the open file that reaches taps; 0 while a file is being opened or a capture runs. */
uint32_t kafka_last_tapped_frame(void);

/** False while a capture runs, and if the user has stopped a redissection before it had reached every frame. */
bool kafka_has_dissected_all_frames(void);

/** Is Wireshark dissecting all frames anew, for example after a change of preferences? */
bool kafka_is_redissecting(void);

#endif
