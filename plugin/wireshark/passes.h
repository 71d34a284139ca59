/* passes.h
 * Whether frames will be dissected again
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_PASSES_H
#define KAFKA_WIRESHARK_PASSES_H

#include <epan/epan_dissect.h>

/*
 * Wireshark does not tell a dissector whether there will be another pass. But only tshark cannot read packets again on
 * request, and with -2 it runs tap listeners on its second pass alone. So the first frame shows the answer.
 */

/** Is this tshark's only pass? False until the first frame has been dissected. */
extern bool kafka_is_only_pass;

/** Is this Wireshark's GUI, rather than tshark or sharkd? */
bool kafka_has_gui(void);

/** Is this tshark, rather than the GUI or sharkd? */
bool kafka_is_tshark(void);

/** `on_only_pass` is called with the dissection of the first frame if there will be no other pass. Called once. */
void kafka_register_passes(void (*on_only_pass)(epan_dissect_t *first));

/** Removes the tap listener that looked at the first frame, once it has. Must not be called from a tap listener. */
void kafka_settle_passes(void);

#endif
