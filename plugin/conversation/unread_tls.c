/* unread_tls.c
 * Why the TLS of a connection has not been read, or only in part
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "unread_tls.h"

kafka_tls_obstacle
kafka_tls_obstacle_of(const kafka_opening *opening _U_, const kafka_connection *connection)
{
    return connection ? connection->tls_obstacle : KAFKA_TLS_NO_KEYS;
}
