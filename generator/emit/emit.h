/* emit.h
 * Writes the C code for a model
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_EMIT_H
#define KAFKA_GEN_EMIT_H

#include "overlay/overlay.h"

/**
 * Makes `folder` hold the generated files: writes those that differ, and removes those of messages that are gone. The
 * model must be without errors. False with `error` set if a file can't be read, written or removed.
 */
bool emit(const model *m, const baseline *b, const overlay *over, const names *n, const char *folder, GError **error);

#endif
