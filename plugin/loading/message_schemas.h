/* message_schemas.h
 * The preference kafka.message_schemas, and tshark -z kafka,overlay
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOADING_MESSAGE_SCHEMAS_H
#define KAFKA_LOADING_MESSAGE_SCHEMAS_H

#include <epan/packet.h>
#include <epan/prefs.h>

void kafka_register_message_schemas(module_t *module);

/** Installs the generated overlay, if there is one. Called last, so that schemas are loaded before other init routines.
 */
void kafka_handoff_message_schemas(void);

#endif
