/* dfilter-loc.h
 * Stands in for a header that Wireshark 4.2 does not install, although its epan/dfilter/dfilter.h includes it
 *
 * Debian's package has the real one from 4.2.4 on, which then takes precedence. Ubuntu 24.04 has 4.2.2.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DFILTER_LOC_H
#define KAFKA_DFILTER_LOC_H

#include <stddef.h>

/* The position of an error in a display filter. The plugin never reads it. */
typedef struct {
    long column;
    size_t length;
} df_loc_t;

#endif
