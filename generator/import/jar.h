/* jar.h
 * Reads schema files out of a jar
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_JAR_H
#define KAFKA_GEN_JAR_H

#include "schema/source.h"

/**
 * The jar's members that are `exact` (a list of names, ends with NULL) or whose name ends in
 * .json below one of `folders` (ditto), in strcmp order. Otherwise like source_read_folder.
 */
GPtrArray *source_read_jar(const char *path, const char *const *folders, const char *const *exact, GError **error);

#endif
