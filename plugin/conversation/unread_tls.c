/* unread_tls.c
 * Why the TLS of a connection has not been read, or only in part
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "unread_tls.h"

#include "tls/reader.h"
#include "tls/sessions.h"
#include "tls_coverage.h"

static bool
is_cut(const kafka_direction *direction)
{
    return direction->faults.truncated.bytes + direction->faults.cut_off.bytes > 0;
}

static bool
is_intact(const kafka_direction *direction)
{
    const kafka_capture_faults *faults = &direction->faults;

    return faults->missing.bytes + faults->late.bytes + faults->duplicated.bytes == 0 && !is_cut(direction);
}

/* Wireshark's dissector has keys for the connection, which is why it has failed only if it has missed a record. */
static kafka_tls_obstacle
obstacle_of_wireshark(const kafka_connection *connection)
{
    return is_intact(connection->from_client) && is_intact(connection->from_broker) ? KAFKA_TLS_WRONG_KEYS
                                                                                    : KAFKA_TLS_NEEDS_ORDER;
}

static kafka_tls_obstacle
obstacle_without_reader(const kafka_opening *opening, bool has_connection)
{
    if (!kafka_has_tls_secrets())
        return KAFKA_TLS_NO_KEYS;
    if (opening->hellos && !kafka_session_of(opening->hellos))
        return kafka_obstacle_without_session(opening->hellos);
    if (has_connection) /* The file has had no secrets before the connection's last record. */
        return opening->hellos ? KAFKA_TLS_LATE_KEYS : KAFKA_TLS_NO_KEY_FITS;
    return opening->hellos ? KAFKA_TLS_NO_REQUEST : KAFKA_TLS_OTHER_PORT;
}

static kafka_tls_obstacle
obstacle_of_connection(const kafka_opening *opening, const kafka_connection *connection)
{
    const kafka_tls_reader *reader = connection->tls_reader;
    bool has_own_key = reader && (kafka_has_tls_key(reader, true) || kafka_has_tls_key(reader, false));
    if (connection->messages > 0 && !has_own_key)
        return obstacle_of_wireshark(connection);
    if (!reader)
        return obstacle_without_reader(opening, true);
    if (connection->early_text)
        return is_cut(connection->from_client) ? KAFKA_TLS_BROKEN_RECORDS : KAFKA_TLS_NO_REQUEST;

    kafka_tls_obstacle obstacle = kafka_obstacle_of_reader(reader);
    return obstacle == KAFKA_TLS_NEEDS_ORDER && connection->is_dissected ? obstacle_of_wireshark(connection) : obstacle;
}

kafka_tls_obstacle
kafka_tls_obstacle_of(const kafka_opening *opening, const kafka_connection *connection)
{
    if (!connection)
        return obstacle_without_reader(opening, false);

    kafka_tls_obstacle obstacle = obstacle_of_connection(opening, connection);
    return obstacle == KAFKA_TLS_NEEDS_ORDER && kafka_has_all_bytes(connection) ? KAFKA_TLS_LATE_SEGMENTS : obstacle;
}
