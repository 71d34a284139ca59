/* compile.h
 * Turns a message of the generator's model into steps and fields
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOADING_COMPILE_H
#define KAFKA_LOADING_COMPILE_H

#include "types/schema.h"

#include "model/model.h"
#include "names/names.h"

/** `m` is of an overlay, and has its names. The result does not refer to it, and lasts as long as the process. */
const kafka_message *kafka_compile_message(const message *m, const names *n);

#endif
