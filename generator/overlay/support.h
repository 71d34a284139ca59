/* support.h
 * The limits for the messages of an overlay
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_SUPPORT_H
#define KAFKA_GEN_SUPPORT_H

#include "model/model.h"

/** Notes too many fields or versions as errors, and returns whether there is none. Called before resolve(). */
bool support_check_size(const model *unit, diag *d);

/** Notes deep nesting, and additions to Kafka's format, as errors. Called for a valid model. */
void support_check_layout(const model *unit, diag *d);

#endif
