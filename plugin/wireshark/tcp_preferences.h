/* tcp_preferences.h
 * The preferences of Wireshark's TCP dissector that matter to its subdissectors
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_TCP_PREFERENCES_H
#define KAFKA_WIRESHARK_TCP_PREFERENCES_H

typedef struct {
    bool reassembles;
    bool reassembles_out_of_order;
    bool has_relative_numbers; /* in struct tcpinfo */
    bool ignores_tls_tags;     /* tls.ignore_ssl_mac_failed */
} kafka_tcp_settings;

/** As they take effect: some depend on others. The plugin never changes them. */
extern kafka_tcp_settings kafka_tcp_preferences;

/** The preference tls.keylog_file; NULL or empty if it is not set. */
const char *kafka_key_log_path(void);

/**
 * Since Wireshark 4.6, the protocol of a port gets decrypted TLS before any heuristic dissector does. This restores the
 * earlier order. It is only for statistics of the command line, because it changes a preference of TLS.
 */
void kafka_try_tls_heuristics_first(void);

/** Reads them. Called before each capture is dissected. */
void kafka_read_tcp_preferences(void);

#endif
