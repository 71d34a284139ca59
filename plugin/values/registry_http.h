/* registry_http.h
 * Listens to a registry's HTTP traffic
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_REGISTRY_HTTP_H
#define KAFKA_VALUES_REGISTRY_HTTP_H

#include <epan/packet.h>
#include <epan/prefs.h>

/** Has this TCP segment, or an earlier one of its connection, begun a request to a registry? First pass only. */
bool kafka_is_registry_segment(packet_info *pinfo, const char *payload, size_t length);

/** Makes TCP pass the connection of this packet to HTTP, whatever its ports are. */
void kafka_dissect_as_http(packet_info *pinfo);

/** Registers kafka.registry_traffic. */
void kafka_register_registry_preference(module_t *module);

/** Registers what happens when a capture is opened and closed. */
void kafka_register_registry_traffic(void);

/**
 * Has schemas learned from the bodies of HTTP. For that, while a capture is open, the plugin is called for JSON, and
 * then calls the dissector that HTTP would have called without it. Called once, at handoff.
 */
void kafka_handoff_registry_traffic(void);

#endif
