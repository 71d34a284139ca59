/* settings.h
 * Applies the options of an input, and damages the files that they name
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_FUZZ_SETTINGS_H
#define KAFKA_FUZZ_SETTINGS_H

#include <glib.h>
#include <stdint.h>

/**
 * Applies -o, -d and -z as tshark does. In an option that ends with {PATH}, that file or folder is replaced by a copy
 * in the current folder, which may be damaged. With `is_only_pass`, the plugin may free its state as in tshark without
 * -2.
 */
void fuzz_apply_settings(const GPtrArray *options, bool is_only_pass, uint64_t *random);

#endif
