/* names_read.h
 * Reads names.json, aliases.json and glossary.json
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_NAMES_READ_H
#define KAFKA_GEN_NAMES_READ_H

#include "names.h"

/**
 * Reads the three files in the folder `schemas`; each of them may be missing. Errors in them are noted in `d`.
 * NULL with `error` set if a file can't be read.
 */
names *names_read(const char *schemas, diag *d, GError **error);

/** Reads the texts of names.json and aliases.json, which kafka-gen has accepted. */
names *names_of_texts(diag *d, const char *text, const char *aliases_text);

#endif
