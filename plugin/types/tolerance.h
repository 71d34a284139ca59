/* tolerance.h
 * Reads on after the flaws that Kafka tolerates
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_TOLERANCE_H
#define KAFKA_TYPES_TOLERANCE_H

#include "reader.h"

/**
 * For a flaw that Kafka tolerates: does the whole message decode to its last byte if it is read as Kafka reads it? Then
 * the flaw is noted. Otherwise it is more likely the first sign of a misreading. Always false for another reader than
 * checks.main_reader. The first call reads the message in a trial.
 */
bool kafka_tolerates(kafka_reader *r, kafka_flaw flaw);

/**
 * Adds the note about a tolerated flaw at r->offset, unless the reader is quiet. The filters of `otherwise`, which is
 * the expert info of the same flaw in a message that Kafka cannot read, match it too.
 */
void kafka_show_tolerated(const kafka_reader *r, proto_tree *tree, kafka_expert otherwise, const char *format, ...)
    G_GNUC_PRINTF(4, 5);

#endif
