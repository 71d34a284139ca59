/* preference_changes.h
 * A callback for changes in a preferences module that the built-in dissector may own
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_PREFERENCE_CHANGES_H
#define KAFKA_WIRESHARK_PREFERENCE_CHANGES_H

#include <epan/packet.h>
#include <epan/prefs.h>

/** Has `callback` called after the preferences in Kafka's module have changed. Returns false without internals.h. */
bool kafka_call_when_applied(module_t *module, void (*callback)(void));

#endif
