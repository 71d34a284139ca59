/* decisions.h
 * Fields that get a second role from the value of another field
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_DECISIONS_H
#define KAFKA_MESSAGE_DECISIONS_H

#include "types/reader.h"

/** A field that came before the one that decides its second role: zero if there is none. */
typedef struct {
    proto_tree *tree;
    kafka_value value;
    kafka_role role;                    /* KAFKA_NO_ROLE: no field waits */
} kafka_undecided;

/**
 * To be called for each field that decides or is decided, as kafka_decisions and kafka_decided_roles say. Reports the
 * second role of the latter as soon as it is known. Of several fields that wait for one behind them only the last gets
 * it.
 */
void kafka_decide_role(kafka_undecided *undecided, kafka_reader *r, proto_tree *tree, kafka_role role,
                       const kafka_value *value);

#endif
