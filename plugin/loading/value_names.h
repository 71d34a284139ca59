/* value_names.h
 * The names of API keys and error codes in an overlay
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOADING_VALUE_NAMES_H
#define KAFKA_LOADING_VALUE_NAMES_H

#include <epan/packet.h>

/** Makes kafka_api_values name the current APIs. */
void kafka_name_api_keys(void);

/** Makes kafka_error_values have Apache's names, except for the codes in `errors`, and notes the replaced ones. */
void kafka_name_error_codes(const value_string *errors);

#endif
