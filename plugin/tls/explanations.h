/* explanations.h
 * The words for each reason why TLS stays encrypted, for the diagnosis and for the warnings of the commands
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_EXPLANATIONS_H
#define KAFKA_TLS_EXPLANATIONS_H

#include "obstacle.h"

/* These are also the general advice of their causes in the diagnosis. */
#define KAFKA_NAME_KEY_LOG                                                                                        \
    "If that is Kafka, pass the key log of its client or broker with --keys FILE, and name an unusual port with " \
    "--port."
#define KAFKA_KEY_LOG_ELSEWHERE \
    "tshark takes a key log with -o tls.keylog_file:FILE, and Wireshark in the preferences of TLS."
#define KAFKA_LOG_BEFOREHAND                                                                                         \
    "Turn key logging on beforehand, and capture whenever you like. Only TLS 1.2 and ChaCha20 need their handshake " \
    "in the capture. docs/tls.md explains how to get a key log."
#define KAFKA_REORDER_SEGMENTS                                                                                \
    "If the segments are only repeated, add: -- -o tcp.analyze_sequence_numbers:TRUE. Otherwise, add: -- -o " \
    "tcp.reassemble_out_of_order:TRUE."
#define KAFKA_PREFERENCE_ELSEWHERE "tshark takes such an option without --, and Wireshark has it in its preferences."

typedef struct {
    const char *name;         /* in JSON lines and in datasets */
    const char *outcome;      /* follows a subject such as "3 TLS connections to port 9093", and precedes the reason */
    const char *reason;       /* a clause */
    const char *remedy;       /* sentences for the user of a command */
    const char *elsewhere;    /* how to do that in tshark and Wireshark; NULL: in the same way */
    bool needs_earlier_start; /* of the key log, if no other one has the keys */
} kafka_tls_explanation;

extern const kafka_tls_explanation kafka_tls_explanations[KAFKA_TLS_OBSTACLES];

#endif
