/* negative_names.h
 * Warns of a filter in tshark's command line that has the name of a negative value
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_NEGATIVE_NAMES_H
#define KAFKA_WIRESHARK_NEGATIVE_NAMES_H

/*
 * Wireshark turns the name of a value into an unsigned number, so kafka.required_acks == "ALL" compares -1 with
 * 4294967295. A plugin does not see how a filter is compiled, and the names must stay for labels and columns.
 */

/** Logs a warning for each such comparison in `words`, which end with NULL. */
void kafka_warn_of_negative_names(char **words);

#endif
