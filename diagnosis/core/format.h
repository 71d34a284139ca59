/* format.h
 * Formats text faster than the C library
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_FORMAT_H
#define KAFKA_DIAGNOSIS_CORE_FORMAT_H

#include <stdarg.h>

#include <epan/wmem_scopes.h>

/** The same as wmem_strdup_vprintf(), at a third of the cost if the format has only %s, %d and %u. */
char *kafka_format(wmem_allocator_t *scope, const char *format, va_list arguments) G_GNUC_PRINTF(2, 0);

#endif
