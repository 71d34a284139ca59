/* short_names.h
 * Shortens the names in a column so that they still differ
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_SHORT_NAMES_H
#define KAFKA_DIAGNOSIS_OUTPUT_SHORT_NAMES_H

#include <glib.h>

/**
 * Returns how many columns precede the ellipsis in those `names` that are wider than `width`. Of the places that keep
 * the most names distinct, it is the nearest to the middle. A name may be NULL, and may occur several times.
 */
int kafka_choose_cut(const GPtrArray *names, int width);

/** Returns the name in at most `width` columns, to be freed with g_free(). `cut` is from kafka_choose_cut(). */
char *kafka_shorten_name(const char *name, int width, int cut);

#endif
