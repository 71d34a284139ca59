/* liveness.c
 * Whether a broker is alive, across all connections to one of its endpoints
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "liveness.h"

#include "cluster/error_codes.h"
#include "messages.h"

static kafka_table endpoints = KAFKA_TABLE_OF(kafka_liveness, "endpoints", .lifetime = KAFKA_LASTING);
static kafka_table captures = KAFKA_TABLE_OF(kafka_capture_liveness, "captures", .lifetime = KAFKA_LASTING);

const kafka_capture_liveness *
kafka_capture_activity(void)
{
    return kafka_table_get(&captures, (kafka_key){ 0 });
}

bool
kafka_was_handing_over(const kafka_broker *broker, int64_t when)
{
    int64_t last =
        MAX(broker->liveness ? broker->liveness->last_referral : 0, broker->node ? broker->node->replaced.ns : 0);

    return last != 0 && ABS(when - last) <= KAFKA_HANDOVER;
}

static void
note_segment(kafka_capture_liveness *capture)
{
    if (capture->last_segment.frame != 0 && kafka_now.ns - capture->last_segment.ns >= KAFKA_MIN_PAUSE) {
        capture->pause_began = capture->last_segment;
        capture->pause_ended = kafka_now;
    }
    capture->last_segment = kafka_now;
}

static kafka_liveness *
note_payload(const kafka_connection *connection)
{
    kafka_broker *endpoint = kafka_broker_of(connection);

    if (!endpoint->liveness) {
        endpoint->liveness = kafka_table_get(&endpoints, (kafka_key){ .first = endpoint });
        endpoint->liveness->capture = kafka_table_get(&captures, (kafka_key){ 0 });
    }

    kafka_liveness *life = endpoint->liveness;
    kafka_capture_liveness *capture = life->capture;
    int64_t began = life->current.began.when.ns, length = kafka_now.ns - began;
    note_segment(capture);
    if (life->current.began.when.frame != 0 && length >= KAFKA_MIN_SILENCE) {
        life->previous = life->current;
        life->previous.ended = kafka_now;
        life->previous.is_of_capture =
            capture->pause_ended.ns - MAX(capture->pause_began.ns, began) > length - length / 20;
    }
    life->current = (kafka_silence){ .began = kafka_sighting_of(connection, kafka_now) };
    capture->last_payload = kafka_now.ns;
    return life;
}

void
kafka_update_liveness(const kafka_direction *direction, const kafka_tcp_segment *segment, uint32_t new_bytes)
{
    const kafka_connection *connection = direction->connection;
    bool is_from_broker = !kafka_is_from_client(direction);

    if (connection->is_second_leg || connection->is_foreign)
        return;

    kafka_liveness *life =
        is_from_broker && new_bytes > 0 ? note_payload(connection) : kafka_broker_of(connection)->liveness;
    note_segment(life ? life->capture : kafka_table_get(&captures, (kafka_key){ 0 }));
    if (!life)
        return;

    bool is_repeated = direction->path.latest == KAFKA_TIMED_OUT_SEGMENT;
    life->current.has_retransmissions |= is_repeated;
    if (!connection->is_established && (is_repeated || is_from_broker))
        life->capture->last_failed_syn = kafka_now.ns;
    if (!is_from_broker)
        return;
    life->last_segment = kafka_sighting_of(connection, kafka_now);
    if (!(segment->flags & (TH_FIN | TH_RST)) &&
        (segment->flags & TH_SYN || direction->peer->last_acknowledgment == kafka_now.frame))
        life->current.last_acknowledged = kafka_now.ns;
}

void
kafka_note_response(const kafka_connection *connection, const kafka_message_summary *response, bool is_of_quorum)
{
    kafka_liveness *life = kafka_broker_of(connection)->liveness;
    int16_t api = response->exchange->api_key;

    if (!life || !response->incomplete) /* An incomplete one may be given up long after its last segment. */
        life = note_payload(connection);
    life->is_controller |= is_of_quorum || api == KAFKA_API_BROKER_HEARTBEAT || api == KAFKA_API_VOTE;
    if (!response->errors && (api == KAFKA_API_PRODUCE || api == KAFKA_API_FETCH || api == KAFKA_API_SHARE_FETCH))
        life->last_served = kafka_now.ns;
    for (const kafka_error_row *error = response->errors; error; error = error->next) {
        if (error->code == KAFKA_CODE_KAFKA_STORAGE_ERROR)
            life->storage_error = kafka_sighting_of(connection, kafka_now);
        if (error->code == KAFKA_CODE_NOT_LEADER_OR_FOLLOWER || error->code == KAFKA_CODE_FENCED_LEADER_EPOCH ||
            error->code == KAFKA_CODE_NOT_COORDINATOR) {
            life->referrals = kafka_now.ns - life->last_referral > KAFKA_HANDOVER ? 1 : life->referrals + 1;
            life->last_referral = kafka_now.ns;
            break;
        }
    }
}
