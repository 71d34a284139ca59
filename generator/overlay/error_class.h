/* error_class.h
 * Reads the error codes in Errors.class, because a jar has no source code
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_ERROR_CLASS_H
#define KAFKA_GEN_ERROR_CLASS_H

#include "schema/source.h"

/** Returns a line "NAME(CODE," for each constant, for the caller to free. A damaged file gives fewer lines or none. */
char *error_class_source(const source_file *file);

#endif
