/* fixed_seed.c
 * Preloaded into tshark, so that its hash tables have the same collisions in every run with the same seed
 *
 * Wireshark seeds its hash functions from GLib's random numbers, which changes a count of instructions by up to 1%.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <glib.h>
#include <stdlib.h>

__attribute__((constructor)) static void
fix_seed(void)
{
    const char *seed = getenv("KAFKASHARK_BENCH_SEED");

    g_random_set_seed(seed ? (guint32)strtoul(seed, NULL, 10) : 1);
}
