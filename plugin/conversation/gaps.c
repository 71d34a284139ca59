/* gaps.c
 * What a capture has missed of a connection, as far as the first pass has come
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "gaps.h"

#include "sequence.h"

#define MIN_ONE_WAY_SEGMENTS 3 /* a connection at the very end of a capture may have fewer without an answer */
#define MAX_EMPTY_NUMBERS    2 /* a keep-alive and a FIN each shift the sequence numbers by one, without any payload */

kafka_fault
kafka_sum_faults(kafka_fault a, kafka_fault b)
{
    kafka_fault both = a.bytes > 0 ? a : b;

    both.bytes = a.bytes + b.bytes;
    both.last_frame = MAX(a.last_frame, b.last_frame);
    return both;
}

/* No better capture would have what the network has dropped, or what Wireshark's IPv6 dissector has skipped. */
kafka_fault
kafka_missing_in_capture(const kafka_direction *direction)
{
    kafka_fault missing = direction->faults.missing;

    if (missing.bytes == 0)
        return missing;

    uint64_t lost =
        kafka_is_repairing(direction) ? kafka_bytes_in_flight(direction) : kafka_bytes_lost_in_network(direction);
    missing.bytes -= MIN(missing.bytes, lost + direction->faults.skipped.bytes);
    return missing;
}

/* A hole counts as missing only when later bytes arrive. Until then, only the receiver's ACK shows it. */
bool
kafka_has_gap(const kafka_direction *direction)
{
    if (direction->segments == 0 || direction->peer->segments == 0)
        return false;

    uint64_t explained_end =
        MAX(direction->captured_end, direction->first_flight_end) + direction->faults.skipped.bytes + MAX_EMPTY_NUMBERS;

    if (direction->captured_end != 0 && direction->acknowledged > explained_end)
        return true;
    return kafka_missing_in_capture(direction).bytes > 0;
}

static uint32_t
last_frame_of(kafka_fault fault)
{
    return fault.bytes > 0 ? fault.last_frame : 0;
}

static uint32_t
last_loss(const kafka_direction *direction)
{
    const kafka_capture_faults *faults = &direction->faults;
    uint32_t unread = last_frame_of(kafka_sum_faults(faults->skipped, faults->passed_over));

    if (!kafka_has_gap(direction))
        return unread;
    /* Decryption may have stopped at the gap. */
    return MAX(MAX(unread, direction->last_unseen), last_frame_of(faults->undecrypted));
}

kafka_losses
kafka_losses_of(const kafka_connection *connection)
{
    const kafka_capture_faults *of_broker = &connection->from_broker->faults;
    kafka_losses losses = { last_loss(connection->from_client), last_loss(connection->from_broker) };

    losses.responses = MAX(losses.responses, connection->last_unread);
    losses.responses = MAX(losses.responses, last_frame_of(kafka_sum_faults(of_broker->truncated, of_broker->cut_off)));
    return losses;
}

bool
kafka_lacks_all_payload(const kafka_direction *direction)
{
    return direction->last_data.frame == 0 && kafka_bytes_sent(direction) > MAX_EMPTY_NUMBERS &&
           kafka_end_of_sent(direction) > direction->first_flight_end + MAX_EMPTY_NUMBERS;
}

bool
kafka_lacks_direction(const kafka_connection *connection)
{
    const kafka_direction *client = connection->from_client;
    const kafka_direction *broker = connection->from_broker;

    if (client->segments > 0 && broker->segments > 0)
        return false;
    if (client->segments + broker->segments - connection->copied_segments < MIN_ONE_WAY_SEGMENTS)
        return false;
    return MIN(kafka_bytes_sent(client), kafka_bytes_sent(broker)) > 0 || connection->opened.frame != 0;
}

bool
kafka_lacks_plaintext(const kafka_connection *connection)
{
    if (connection->from_client->faults.passed_over.bytes + connection->from_broker->faults.passed_over.bytes > 0)
        return true;
    if (connection->from_client->faults.undecrypted.bytes + connection->from_broker->faults.undecrypted.bytes == 0)
        return false;
    return kafka_is_past_tls_handshake(connection) || connection->tls.client.is_lost;
}

bool
kafka_is_undecrypted_since(const kafka_connection *connection, uint32_t frame)
{
    const kafka_fault *undecrypted = &connection->from_broker->faults.undecrypted;

    return undecrypted->bytes > 0 && undecrypted->last_frame >= frame;
}
