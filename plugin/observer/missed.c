/* missed.c
 * Whether Kafka traffic of a connection could not be read, and why
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "missed.h"

#include "broker_ports.h"
#include "conversation/gaps.h"
#include "conversation/sequence.h"
#include "conversation/tls_coverage.h"

const char *const kafka_missed_names[KAFKA_MISSED_KINDS] = {
    [KAFKA_MISSED_PACKETS] = "packets",   [KAFKA_MISSED_DIRECTION] = "direction",
    [KAFKA_MISSED_SKIPPED] = "skipped",   [KAFKA_MISSED_TLS] = "tls",
    [KAFKA_MISSED_SNAPLEN] = "snaplen",   [KAFKA_MISSED_MIRROR] = "mirror",
    [KAFKA_MISSED_VERSIONS] = "versions", [KAFKA_MISSED_OVERSIZED] = "oversized",
    [KAFKA_MISSED_TOPICS] = "topics",     [KAFKA_MISSED_FIRST_RESPONSES] = "first_responses",
    [KAFKA_MISSED_RECORDS] = "records",   [KAFKA_MISSED_ERRORS] = "errors",
    [KAFKA_MISSED_PORT] = "port",         [KAFKA_MISSED_RECORDING] = "recording",
    [KAFKA_MISSED_SCHEMAS] = "schemas",
};

static bool
is_kafka(const kafka_connection *connection)
{
    const kafka_opening *opening = connection->opening;

    if (connection->conversation.framing != KAFKA_FRAMING_UNKNOWN)
        return true;
    if (kafka_has_other_protocol(opening))
        return false;
    return connection->is_dissected ||
           kafka_may_be_tls_broker(opening->target_port != 0 ? opening->target_port
                                                             : kafka_likely_server_port(opening));
}

/* A broker with a lower limit closes the connection before the client can send the whole request. */
static bool
may_have_accepted_oversized(const kafka_connection *connection)
{
    bool is_closed = connection->closed_by != KAFKA_NOBODY && connection->from_broker->segments > 0;

    return !is_closed || kafka_bytes_sent(connection->from_client) >= connection->conversation.oversized_size;
}

static bool
lacks_bytes(const kafka_direction *sender)
{
    const kafka_connection *connection = sender->connection;

    if (kafka_lacks_all_payload(sender))
        return true;
    if (!connection->is_dissected && !connection->tls.is_used) /* Unanswered SYNs have only one direction too. */
        return false;
    if (sender->segments == 0)
        return kafka_lacks_direction(connection);
    return kafka_has_gap(sender);
}

/* Encrypted bytes are counted only if the port or a key has led to Kafka's dissector. */
static bool
stays_encrypted(const kafka_direction *sender)
{
    const kafka_connection *connection = sender->connection;

    if (sender->faults.undecrypted.bytes + sender->faults.passed_over.bytes > 0)
        return kafka_lacks_plaintext(connection);
    return connection->conversation.framing == KAFKA_FRAMING_UNKNOWN && sender->last_data.frame != 0 &&
           kafka_is_wholly_encrypted(connection);
}

unsigned
kafka_missed_of(const kafka_direction *sender)
{
    const kafka_connection *connection = sender->connection;
    const kafka_conversation *conversation = &connection->conversation;
    const kafka_capture_faults *faults = &sender->faults;
    unsigned kinds = 0;

    if (lacks_bytes(sender))
        kinds |= 1U << (sender->segments > 0 ? KAFKA_MISSED_PACKETS : KAFKA_MISSED_DIRECTION);
    if (faults->skipped.bytes > 0)
        kinds |= 1U << KAFKA_MISSED_SKIPPED;
    if (faults->truncated.bytes > 0)
        kinds |= 1U << KAFKA_MISSED_SNAPLEN;
    if (faults->cut_off.bytes > 0)
        kinds |= 1U << KAFKA_MISSED_MIRROR;
    if (stays_encrypted(sender))
        kinds |= 1U << KAFKA_MISSED_TLS;
    if (conversation->unread_frame != 0 && sender == connection->from_client)
        kinds |= 1U << KAFKA_MISSED_VERSIONS;
    if (conversation->oversized_frame != 0 && sender == connection->from_client &&
        may_have_accepted_oversized(connection))
        kinds |= 1U << KAFKA_MISSED_OVERSIZED;
    return kinds != 0 && is_kafka(connection) ? kinds : 0;
}

uint32_t
kafka_frame_of_missed(const kafka_direction *sender, kafka_missed kind)
{
    const kafka_connection *connection = sender->connection;
    const uint32_t frames[KAFKA_MISSED_KINDS] = {
        [KAFKA_MISSED_PACKETS] = sender->faults.missing.last_frame,
        [KAFKA_MISSED_SKIPPED] = sender->faults.skipped.last_frame,
        [KAFKA_MISSED_TLS] = kafka_encrypted_bytes(sender).last_frame,
        [KAFKA_MISSED_SNAPLEN] = sender->faults.truncated.last_frame,
        [KAFKA_MISSED_MIRROR] = sender->faults.cut_off.last_frame,
        [KAFKA_MISSED_VERSIONS] = connection->conversation.unread_frame,
        [KAFKA_MISSED_OVERSIZED] = connection->conversation.oversized_frame,
    };

    return frames[kind] != 0 ? frames[kind] : connection->last_seen.frame;
}
