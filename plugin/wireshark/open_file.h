/* open_file.h
 * The capture file in Wireshark's main window
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_OPEN_FILE_H
#define KAFKA_WIRESHARK_OPEN_FILE_H

#include <epan/plugin_if.h>

static inline void *
kafka_pass_file(capture_file *file, void *data _U_)
{
    return file;
}

/** The struct lasts as long as the program, also when its file is closed. May be NULL without an open file. */
static inline const capture_file *
kafka_open_file(void)
{
    return plugin_if_get_capture_file(kafka_pass_file, NULL);
}

#endif
