/* reference.h
 * The schemas as the pages of `kafkashark explain` show them, as JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_REFERENCE_H
#define KAFKA_GEN_REFERENCE_H

#include "model/writer.h"
#include "overlay/overlay.h"

/** The text of reference.json. */
writer *emit_reference(const model *m, const overlay *over, const names *n);

/** An array with the messages of an overlay. Of `m`, it needs the two headers and the record batch. */
void emit_reference_of_overlay(writer *w, const model *m, const overlay *over);

#endif
