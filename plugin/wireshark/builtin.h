/* builtin.h
 * Replaces the Kafka dissector that is built into Wireshark
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_BUILTIN_H
#define KAFKA_WIRESHARK_BUILTIN_H

#include <epan/packet.h>
#include <epan/prefs.h>

/*
 * The plugin registers its fields under the protocol of the built-in dissector, so that `kafka` keeps its meaning in
 * display filters, in frame.protocols and in --disable-protocol. In tcp.port and tls.port, it replaces the built-in
 * dissector's handle by its own, and that handle then calls the plugin too. Plugins register, and hand off, after the
 * built-in dissectors.
 */

/** The built-in dissector's protocol `kafka`, or our own if Wireshark has none. */
extern int proto_kafka;

/**
 * The protocols of the fields of record batches, of records, and of what keys and values contain by the schemas of a
 * registry. A filter or column that refers to a field also refers to its protocol: this tells whether batches have to
 * be decoded and decompressed.
 */
extern int proto_kafka_batches;
extern int proto_kafka_records;
extern int proto_kafka_values;

/**
 * A protocol in name only, for what is kept with conversations and frames: the built-in dissector keeps its own
 * under proto_kafka.
 */
extern int proto_kafkashark;

/** The protocol of expert infos and their fields. */
extern int proto_kafka_expert;

/** The subtree of a message. */
extern int ett_kafka;

/** Finds or registers these protocols. Called once, before any fields are registered. */
void kafka_register_protocols(void);

/** The protocol's preferences module, which the built-in dissector may already have registered. */
module_t *kafka_builtin_preferences(void);

/**
 * Registers the dissectors: `in_tables` is the one in the port tables. It calls `dissector`, which has the protocol,
 * through kafka_call_protocol(). Called once, while plugins register.
 */
void kafka_register_dissector(dissector_t in_tables, dissector_t dissector);

/** Calls `dissector`: adds the protocol's layer, and does nothing if the protocol is disabled. */
int kafka_call_protocol(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data);

/** Finds the built-in dissector. Called once, at handoff. */
void kafka_handoff_dissector(void);

/** Selects the plugin or the built-in dissector. */
void kafka_choose_plugin(bool plugin);

/** Is the plugin selected? */
bool kafka_plugin_is_chosen(void);

/** The handle in the port tables; valid after kafka_register_dissector(). */
dissector_handle_t kafka_handle(void);

/** Is that handle at this port in the table tcp.port? */
bool kafka_has_port(uint32_t port);

/** Calls `dissector` directly, if the protocol's layer has already been added. */
int kafka_dissect_inner(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data);

#endif
