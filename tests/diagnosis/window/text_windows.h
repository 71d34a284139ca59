/* text_windows.h
 * The text windows and menu entries that Wireshark offers to plugins
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef WINDOW_TEXT_WINDOWS_H
#define WINDOW_TEXT_WINDOWS_H

/** From this call on, the plugin takes the program for Wireshark's window. */
void text_windows_connect_plugin(void);

/** Chooses the menu entry with this title, if there is one. */
void text_window_open(const char *title);

/* These do nothing unless a window with the title is open. */
void text_window_click(const char *title, const char *label);
void text_window_close(const char *title);
void text_window_print(const char *title);

#endif
