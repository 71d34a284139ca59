/* network.h
 * What a network and a capture do to TCP segments
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_FUZZ_NETWORK_H
#define KAFKA_FUZZ_NETWORK_H

#include "input.h"

/** Sets the sequence numbers and flags of an intact connection. */
void fuzz_number_segments(fuzz_input *input);

/** Splits, drops, repeats, moves and truncates segments, changes their numbers, and opens or ends the connection. */
void fuzz_disturb_segments(fuzz_input *input);

#endif
