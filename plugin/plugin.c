/* plugin.c
 * The entry points that Wireshark looks for in a plugin
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <wireshark.h>

#include <epan/proto.h>
#include <gmodule.h>

#include "packet-kafka.h"
#include "wireshark/compat.h"

#ifdef KAFKA_HAVE_PLUGIN_DESCRIBE
#include <wsutil/plugins.h>
#endif

G_MODULE_EXPORT const char plugin_version[] = KAFKASHARK_VERSION;
G_MODULE_EXPORT const int plugin_want_major = WIRESHARK_VERSION_MAJOR;
G_MODULE_EXPORT const int plugin_want_minor = WIRESHARK_VERSION_MINOR;

G_MODULE_EXPORT void plugin_register(void);

#ifdef KAFKA_HAVE_PLUGIN_DESCRIBE
G_MODULE_EXPORT uint32_t plugin_describe(void);

uint32_t
plugin_describe(void)
{
    return WS_PLUGIN_DESC_DISSECTOR;
}
#endif

void
plugin_register(void)
{
    static proto_plugin plugin = { proto_register_kafkashark, proto_reg_handoff_kafkashark };

    proto_register_plugin(&plugin);
}
