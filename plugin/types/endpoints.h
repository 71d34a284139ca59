/* endpoints.h
 * How a host is written with its port
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_ENDPOINTS_H
#define KAFKA_TYPES_ENDPOINTS_H

#include <stdint.h>
#include <wsutil/wmem/wmem.h>

/** Returns "host:port". An IPv6 address gets brackets, because the port would look like a part of it. */
char *kafka_endpoint_label(wmem_allocator_t *scope, const char *host, int64_t port);

#endif
