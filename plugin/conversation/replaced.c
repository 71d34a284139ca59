/* replaced.c
 * API keys and error codes of Apache's to which an overlay gives another meaning
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "replaced.h"

#include "messages.h"

kafka_replaced kafka_replaced_keys, kafka_replaced_codes;

const char *
kafka_name_of_error(int16_t code)
{
    return try_val_to_str_ext((uint32_t)kafka_as_sent(&kafka_replaced_codes, code), &kafka_error_values);
}
