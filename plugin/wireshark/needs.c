/* needs.c
 * The optional work that the running statistics have asked for
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "needs.h"

unsigned kafka_declared_needs;
