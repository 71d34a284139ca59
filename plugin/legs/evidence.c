/* evidence.c
 * What proves that a connection is the second leg of another one, and what refutes that
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "evidence.h"

#include "cluster/brokers.h"
#include "conversation/bootstrap.h"
#include "conversation/connection_table.h"
#include "leg.h"
#include "routes.h"
#include "summary/acknowledgements.h"

static constexpr unsigned MIN_NESTED = 2;
static constexpr unsigned CERTAIN_NESTED = 16; /* After so many, a single contradiction rather shows a wrong twin. */

static kafka_leg *
leg_of(kafka_connection *connection)
{
    if (!connection->leg)
        connection->leg = g_new0(kafka_leg, 1);
    return connection->leg;
}

static void
add_partner(kafka_partners *partners, uint64_t id)
{
    if (kafka_has_partner(partners, id))
        return;
    memmove(partners->ids + 1, partners->ids, sizeof partners->ids - sizeof *partners->ids);
    partners->ids[0] = id;
}

/* ---------------------------------------------------------------------------------------------------------- requests
 */

/*
 * Without a producer ID, equal batches also come from an application that writes to two clusters, and from instances of
 * one application that write to the same broker.
 */
static bool
is_proof(const kafka_connection *second, const kafka_repetition *found, const kafka_record_counts *records)
{
    const kafka_connection *first = found->first;

    if (kafka_is_of_sidecar(first, second) || kafka_is_translated(found, second))
        return true;
    if (!records || records->batches == 0)
        return false;

    /* With other correlation IDs, it may also be a retry, or a write to another cluster. */
    bool was_nested = second->leg->partner == first->id && second->leg->nested > 0;
    if (found->likeness != KAFKA_IDENTICAL && !was_nested && !kafka_is_host_between(first, second))
        return false;
    if (records->producer.id >= 0)
        return true;
    return !kafka_have_same_client(first, second) &&
           (found->has_same_sequence || !kafka_have_same_server(first, second));
}

/* Two new clusters assign the same offsets. Only a common cluster ID tells a transparent proxy from such a client. */
static bool
may_write_to_both(const kafka_connection *first, const kafka_connection *second)
{
    if (!kafka_have_same_client(first, second) || kafka_is_adjacent(first, second))
        return false;

    const kafka_cluster *cluster = kafka_broker_of(first)->cluster;
    return !cluster || cluster != kafka_broker_of(second)->cluster;
}

/* Is a single twin enough to show a proxy? A client on the host of one broker may send the same request to another. */
static bool
is_relayed(const kafka_connection *first, const kafka_connection *second, bool is_working)
{
    if (kafka_is_known_route(kafka_route_of(first, second)))
        return true;
    if (kafka_is_adjacent(first, second) && second->opening->has_proxy_header && !first->opening->has_proxy_header)
        return true;
    return is_working && kafka_is_host_between(first, second);
}

bool
kafka_add_twin(kafka_connection *second, const kafka_message_summary *request, const kafka_repetition *found)
{
    kafka_connection *first = found->first;
    const kafka_record_counts *records = kafka_first_records(request);
    kafka_leg *leg = leg_of(second), *earlier = leg_of(first);
    bool is_renumbered = found->likeness != KAFKA_IDENTICAL;
    bool may_be_one_client = is_renumbered && kafka_have_same_client(first, second);
    bool is_working = is_renumbered ? kafka_is_for_one_broker(request) : !kafka_is_bootstrap_api(found->api_key);

    /* A member of a share group sends the same ShareFetch request to each of its brokers. */
    if ((records && may_write_to_both(first, second)) ||
        (may_be_one_client && kafka_is_of_share_session(request->exchange)))
        is_working = false;
    if (is_proof(second, found, records))
        leg->is_proven = true;
    if (leg->partner != first->id && !second->is_second_leg)
        leg->nested = 0;
    if (leg->lead == 0)
        leg->first = first->id;
    leg->lead = leg->first == first->id ? leg->lead + 1 : leg->lead - 1;
    leg->twins++;
    leg->last_twinned = found->own_number;
    leg->last_twin = found->number;
    if (is_working)
        leg->working++;
    leg->partner = first->id;
    leg->is_renumbered = is_renumbered;
    leg->addresses = kafka_addresses_between(first, second);
    leg->is_adjacent = kafka_is_adjacent(first, second) && !may_be_one_client;
    leg->is_relayed = found->is_passed_on || is_relayed(first, second, is_working);

    if (found->is_token)
        earlier->copier = second->id;
    if (kafka_repeats_connection(second, found->own_number - 1)) {
        earlier->repeater = second->id;
        earlier->repeated = MAX(earlier->repeated, found->number);
    }
    return is_working;
}

/* --------------------------------------------------------------------------------------------------------- responses
 */

/*
 * Does the order of responses show a proxy? `has_twin` is about the connection's last request. Among many equal
 * clients, one is sooner or later answered first a few times in a row, so each refutation raises the threshold. It
 * is final if the endpoints do not look like those of a gateway.
 */
static bool
is_proxied(const kafka_leg *leg, unsigned nested, bool has_twin)
{
    if (nested < MIN_NESTED * (1 + leg->refutations) || kafka_has_partner(&leg->refuted, leg->partner))
        return false;
    if (leg->refutations > 0 && leg->addresses == 0)
        return false;
    if (leg->working >= MIN_NESTED || (leg->working > 0 && nested > MIN_NESTED && leg->addresses != 0))
        return true;
    return has_twin && (leg->is_adjacent || kafka_is_known_route(leg->addresses));
}

void
kafka_compare_order(kafka_connection *second, kafka_twins *twins, unsigned number)
{
    kafka_leg *leg = second->leg;
    const kafka_connection *first = kafka_connection_with_id(twins->first_id);

    if (!first || kafka_has_partner(&leg->strangers, first->id))
        return;
    if (first->conversation.answered < twins->first_number) {
        if (number != leg->last_twinned) /* Pipelined requests are answered together, so they count once. */
            return;
        leg->nested++;
        if ((twins->is_working || is_proxied(leg, leg->nested, true)) && kafka_repeats_connection(second, number - 1))
            kafka_set_route(first, second, true);
        return;
    }
    twins->is_void = !leg->is_proven;
    if (twins->is_ambiguous)
        return;
    if (leg->nested >= CERTAIN_NESTED) {
        leg->nested = CERTAIN_NESTED / 2;
        return;
    }
    leg->nested = 0;
    if (twins->is_working)
        leg->refutations++;
    add_partner(&leg->refuted, first->id);
    kafka_set_route(first, second, false);
}

/* Equal clients send equal requests, so a connection that repeats a stranger's may be another one's second leg. */
static void
add_stranger(kafka_connection *second, const kafka_connection *stranger)
{
    kafka_leg *leg = second->leg;

    add_partner(&leg->strangers, stranger->id);
    if (leg->first != stranger->id)
        return;
    kafka_set_route(stranger, second, false);
    leg->lead = leg->nested = leg->working = 0;
    leg->is_proven = leg->is_relayed = second->is_second_leg = false;
}

void
kafka_compare_origins(kafka_twins *twins)
{
    kafka_twin first = twins->first, second = twins->second;
    bool is_of_stranger = first.origin != 0 && second.origin != 0 && first.origin != second.origin;
    bool hides_error = second.has_error && !first.has_error; /* A proxy can do this only by a retry. */

    if (!is_of_stranger && !hides_error)
        return;
    twins->is_void = true;

    const kafka_connection *earlier = kafka_connection_with_id(twins->first_id);
    kafka_connection *later = kafka_connection_with_id(twins->second_id);
    if (!earlier || !later || twins->is_ambiguous)
        return;
    if (is_of_stranger)
        add_stranger(later, earlier);
    else
        later->leg->nested = 0;
}

/* A proxy cannot answer a token before the broker has. The other broker may never answer, if it refuses the login. */
void
kafka_compare_server_token(const kafka_connection *first)
{
    kafka_connection *second = first->leg ? kafka_connection_with_id(first->leg->copier) : nullptr;

    if (!second || second->leg->is_proven)
        return;
    if (!second->conversation.sasl.unanswered || g_queue_is_empty(second->conversation.sasl.unanswered))
        return;
    add_partner(&second->leg->refuted, first->id);
    second->is_second_leg = false;
}

/* ----------------------------------------------------------------------------------------------------------- results
 */

bool
kafka_repeats_connection(const kafka_connection *connection, unsigned requests)
{
    const kafka_leg *leg = connection->leg;

    if (!leg || leg->twins <= requests / 2)
        return false;
    if (leg->is_proven)
        return true;

    bool has_twin = leg->last_twinned >= connection->conversation.requests;
    if (has_twin && leg->is_relayed && !kafka_has_partner(&leg->refuted, leg->partner))
        return true;

    /*
     * The response will be judged like its request, so on a possible route it is expected to be nested as well.
     * But a client begins its connections to all brokers with the same requests.
     */
    bool is_pending =
        has_twin && connection->conversation.answered < leg->last_twinned && leg->addresses != 0 && leg->working > 0;
    return is_proxied(leg, is_pending ? leg->nested + 1 : leg->nested, has_twin);
}

uint64_t
kafka_first_leg_of(const kafka_connection *second)
{
    return second->leg->first;
}

const kafka_connection *
kafka_second_leg_of(const kafka_connection *first)
{
    const kafka_connection *second = first->leg ? kafka_connection_with_id(first->leg->repeater) : nullptr;

    return second && second->is_second_leg && second->leg->first == first->id ? second : nullptr;
}
