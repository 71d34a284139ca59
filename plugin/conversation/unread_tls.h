/* unread_tls.h
 * Why the TLS of a connection has not been read, or only in part
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_UNREAD_TLS_H
#define KAFKA_CONVERSATION_UNREAD_TLS_H

#include "connection.h"
#include "tls/obstacle.h"

/** For TLS that stays encrypted, as far as the first pass has come. `connection` is NULL if the opening has none. */
kafka_tls_obstacle kafka_tls_obstacle_of(const kafka_opening *opening, const kafka_connection *connection);

#endif
