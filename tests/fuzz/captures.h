/* captures.h
 * Inputs that are damaged parts of a capture, each with its own settings
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_FUZZ_CAPTURES_H
#define KAFKA_FUZZ_CAPTURES_H

#include "session.h"

typedef struct fuzz_capture_input fuzz_capture_input;

/** Reads the list that seeds.py writes. Exits if that fails. */
void fuzz_read_captures(const char *path);

/** Makes the input that the state of the random numbers decides. */
fuzz_capture_input *fuzz_make_capture_input(uint64_t random);

void fuzz_free_capture_input(fuzz_capture_input *input);

/** Applies its settings and dissects it. The settings stay, so the process must end afterwards. */
const char *fuzz_run_capture_input(fuzz_capture_input *input);

const GArray *fuzz_frames_of(const fuzz_capture_input *input);

#endif
