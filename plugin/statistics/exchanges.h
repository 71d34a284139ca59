/* exchanges.h
 * A line for each request with its response: tshark -z kafka,exchanges
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_EXCHANGES_H
#define KAFKA_STATISTICS_EXCHANGES_H

/*
 * `-T fields` has a line for each frame, and does not tell which value is of which of its messages. This has the values
 * of a request and of its response side by side, separated by tabs, below a line with the names of the columns. Lines
 * are written as responses come; requests without one follow at the end.
 *
 * Elements of lists are separated by commas. Control characters, backslashes, and commas in lists are \xNN. An empty
 * text is \e; where there is none, there is nothing between the tabs.
 */

/** Ends tshark because of an invalid argument of -z, as its own statistics do. For all that print lines. */
void kafka_refuse_statistic(const char *argument, const char *reason);

/** Registers the statistic. */
void kafka_register_exchanges(void);

#endif
