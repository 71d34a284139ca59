/* export_filter.h
 * The display filter with which tshark writes a capture in two passes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_EXPORT_FILTER_H
#define KAFKA_WIRESHARK_EXPORT_FILTER_H

/** These options have no argument, so they may share a word with another option. */
#define KAFKA_TSHARK_FLAGS "2gIlnpPqQVx"

/** Reads tshark's command line, whose `words` end with NULL and must last. `words` may be NULL. */
void kafka_find_export_filter(char **words);

/** Returns the argument of -Y if tshark also has -2 and -w, and otherwise NULL. */
const char *kafka_export_filter(void);

#endif
