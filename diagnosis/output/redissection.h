/* redissection.h
 * Judges the capture after Wireshark has dissected it anew
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_REDISSECTION_H
#define KAFKA_DIAGNOSIS_OUTPUT_REDISSECTION_H

/*
 * After a changed preference, Decode As or profile, Wireshark repeats the first pass. But not all versions call the
 * "postseq" routines after that, so the findings that need the end of the capture would be missing.
 */

/** `on_judged` is called after the last frame of such a pass. Called once. */
void kafka_register_redissection(void (*on_judged)(void));

#endif
