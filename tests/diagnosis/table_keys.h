/* table_keys.h
 * Checks that no key in a table has the address of an entry that may end before the key does
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TESTS_TABLE_KEYS_H
#define KAFKA_TESTS_TABLE_KEYS_H

/*
 * Once such an entry has ended, a new one may get its address, and then inherits what was stored under the key. Whether
 * it does is up to the allocator, so the results would differ from run to run.
 */

/** Returns the `content` of a table that has such a key, or NULL if there is none. */
const char *find_table_with_unsafe_key(void);

#endif
