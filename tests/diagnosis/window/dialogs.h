/* dialogs.h
 * Wireshark's dialogs that the plugin fills through a tap
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef WINDOW_DIALOGS_H
#define WINDOW_DIALOGS_H

/* The names are srt, tree, flow, follow, objects and expert. Any other is the title of a text window. */

/** Opens a dialog, or fills it again. `filter` may be NULL. */
void dialog_open(const char *name, const char *filter);

/* These do nothing unless the dialog is open. */
void dialog_close(const char *name);
void dialog_print(const char *name);

#endif
