/* places.h
 * The table of a message's fields, in which the plugin tries the mistakes of encoders: see types/places.h there
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_PLACES_H
#define KAFKA_GEN_PLACES_H

#include "part.h"

/** The members are those of kafka_place. */
typedef struct {
    const char *name; /* null: the end of a struct */
    type_kind kind;
    unsigned size;
    bool is_array;
    int compact_from;
    unsigned below;
    versions plain, tagged, nullable;
    int tag;
} place_row;

/**
 * Of place_row, for the caller to unref. Null unless it is a request, a response or a header of Kafka 0.8 or later,
 * without the varints and the other forms of lengths that records have.
 */
GArray *message_places(const message *m);

/** Writes that table. False if the message has none. */
bool emit_places(writer *w, const message *m);

#endif
