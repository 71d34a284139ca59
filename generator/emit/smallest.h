/* smallest.h
 * The smallest legal request and response of each version, as JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_SMALLEST_H
#define KAFKA_GEN_SMALLEST_H

#include "model/writer.h"
#include "overlay/overlay.h"

/** The text of smallest_messages.json; NULL unless the schemas have the headers of requests and responses. */
writer *emit_smallest(const model *m, const overlay *over, const names *n);

/** An array with the versions that an overlay reads. Of `m`, it needs the two headers and the record batch. */
void emit_smallest_of_overlay(writer *w, const model *m, const overlay *over);

#endif
