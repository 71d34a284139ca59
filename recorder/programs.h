/* programs.h
 * Notes the programs and libraries that a process uses, so that the command can explain an empty capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDER_PROGRAMS_H
#define KAFKA_RECORDER_PROGRAMS_H

/** To be called when a library has been loaded during a recording. Notes it if its socket calls bypass the wrappers. */
void kafka_note_library(const char *path);

#endif
