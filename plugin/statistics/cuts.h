/* cuts.h
 * The frames at the start and end of a capture that another capture may continue
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_CUTS_H
#define KAFKA_STATISTICS_CUTS_H

#include "summary/message_summary.h"

/*
 * The files of a ring buffer cut messages, and separate requests from their responses. A broker answers the requests of
 * a connection in order, so only the frames up to its first finished exchange, and those after its last one, are
 * affected. TLS connections have no cuts: their frames would be copied without the handshake and the secrets.
 */
typedef struct kafka_cuts kafka_cuts;

/** The frames of one direction of a connection, at one end of the capture. */
typedef struct {
    uint32_t stream;
    const char *client, *server; /* addresses */
    uint16_t client_port, server_port;
    bool is_at_end;
    const uint32_t *frames; /* ascending */
    unsigned count;         /* at least 1 */
} kafka_cut;

/** Listens to TCP from now on. Never freed, as the listener stays. */
kafka_cuts *kafka_begin_cuts(void);

/** To be called for each message. */
void kafka_cuts_add_message(kafka_cuts *cuts, const kafka_message_summary *message);

/** Calls `report` for each cut, in the order of the TCP streams, and forgets them. */
void kafka_report_cuts(kafka_cuts *cuts, void (*report)(const kafka_cut *cut));

#endif
