/* selection.h
 * -z kafka,select: which findings and clients are printed
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_SELECTION_H
#define KAFKA_DIAGNOSIS_OUTPUT_SELECTION_H

#include "diagnosis/core/findings.h"

/** Removes what is not selected from the result of kafka_judged_findings(). A cause and its symptoms stay together. */
void kafka_select_findings(GPtrArray *findings);

/** A sentence about what the last call has removed at the user's wish, to be freed with g_free(); NULL if nothing. */
char *kafka_describe_left_out(void);

/** Do the selectors of clients and of brokers match, as far as they are given? */
bool kafka_is_traffic_selected(const kafka_client *client, const kafka_broker *broker);

/** Is it selected, or are there no selectors of clients? `client` may be NULL. */
bool kafka_is_client_selected(const kafka_client *client);

/** Is the client selected, and has it used a selected group? It may be NULL. */
bool kafka_is_in_verdict(const kafka_client *client);

/** The same for a broker. */
bool kafka_is_broker_selected(const kafka_broker *broker);

/** Likewise for a client, a topic's label, ID and probable name, which may be NULL, and any of several groups. */
bool kafka_are_names_selected(const kafka_client *client, const char *const topic[3], const GPtrArray *groups);

/** Prints a JSON line for each address and each advertised name of the selected brokers. */
void kafka_print_selected_brokers(void);

/** Once the capture has ended: finds the given clients, and takes a pattern literally if the capture has that name. */
void kafka_resolve_selectors(void);

/**
 * Once selectors are resolved and findings are selected: ends tshark if a selector matches nothing in the capture.
 * Otherwise it prints the lines of unknown_listeners.h.
 */
void kafka_check_selectors(void);

#endif
