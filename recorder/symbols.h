/* symbols.h
 * Finds functions that a loaded library does not export, in the symbol table of its file
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDER_SYMBOLS_H
#define KAFKA_RECORDER_SYMBOLS_H

#include <link.h>
#include <stddef.h>

/**
 * Sets found[i] to the address of the function names[i], and leaves the others as they are. `file` may be damaged, or
 * not be the one that was loaded: a function counts only if its code in the file equals that in the loaded object.
 */
void kafka_find_functions(const void *file, size_t size, const struct dl_phdr_info *loaded, const char *const *names,
                          size_t count, void **found);

#endif
