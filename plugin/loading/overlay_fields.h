/* overlay_fields.h
 * Registers the fields of an overlay beside those that exist
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOADING_OVERLAY_FIELDS_H
#define KAFKA_LOADING_OVERLAY_FIELDS_H

#include "catalog.h"

/**
 * A filter cannot compare a name that has two types, so a field whose name is taken gets its type as a suffix. Fields
 * of earlier overlays stay registered; if one of them has taken a name, the user is told to restart.
 */
void kafka_register_overlay_fields(const kafka_layer *layers);

/** The generated message with this name; NULL if there is none. */
const kafka_message *kafka_generated_message(const char *name);

#endif
