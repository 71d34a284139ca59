/* install.h
 * Puts an overlay in place of the one before it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOADING_INSTALL_H
#define KAFKA_LOADING_INSTALL_H

#include "catalog.h"

/**
 * Registers the fields of the layers, and makes all lookups find their messages. The layers and the names in `errors`
 * must last as long as the process. Called before a capture is dissected from its beginning.
 */
void kafka_install_overlay(const kafka_layer *layers, const value_string *errors);

/** Opens the subtrees of the bodies, as for generated messages, once for each overlay. Called before each capture. */
void kafka_expand_overlay(void);

#endif
