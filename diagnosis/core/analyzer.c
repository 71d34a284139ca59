/* analyzer.c
 * The settings that all analyzers share
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analyzer.h"

unsigned kafka_slow_ms = 500;
bool kafka_is_interim;
