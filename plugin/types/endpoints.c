/* endpoints.c
 * How a host is written with its port
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "endpoints.h"

#include <wsutil/str_util.h>

#include "line.h"

char *
kafka_endpoint_label(wmem_allocator_t *scope, const char *host, int64_t port)
{
    bool needs_brackets = strchr(host, ':') && host[0] != '[';
    kafka_line end;

    kafka_begin_line(&end, needs_brackets ? "]:" : ":");
    kafka_append_digits(&end, port);
    return wmem_strconcat(scope, needs_brackets ? "[" : "", host, kafka_line_text(&end), NULL);
}
