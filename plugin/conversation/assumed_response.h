/* assumed_response.h
 * The preference that names the API and version of responses whose request was not captured
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_ASSUMED_RESPONSE_H
#define KAFKA_CONVERSATION_ASSUMED_RESPONSE_H

#include <epan/prefs.h>
#include <stdint.h>

/** Registers kafka.assume_response. */
void kafka_register_assumed_response(module_t *module);

/** Sets the API and the version that the preference names. Returns false if it names none. */
bool kafka_assume_response(int16_t *api_key, int16_t *api_version);

#endif
