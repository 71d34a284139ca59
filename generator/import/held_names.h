/* held_names.h
 * Keeps the names in schemas/ when a release of Kafka changes them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_HELD_NAMES_H
#define KAFKA_GEN_HELD_NAMES_H

#include "model/model.h"
#include "renames.h"

/**
 * Gives a merged message, its structs and its fields the names that they have in `held`, because filter names, keys of
 * JSON and golden texts come from them. Kafka's names stay beside them. `held` is NULL for a new message.
 *
 * Any doubt is an error in `d`. `news` gets a line for each new field and each renaming.
 */
void keep_held_names(diag *d, message *merged, const message *held, const renames *decided, GString *news);

#endif
